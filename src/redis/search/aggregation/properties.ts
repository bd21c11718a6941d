/** The properties that results have, up to the next GROUPBY. Each has a slot in `Result.values`, and replies show them in that order. */
import { KeyMap } from '../../../common/util/key-map.ts';
import { searchError } from '../errors.ts';

export class Properties {
  readonly names: string[] = [];
  /** The slots that APPLY fills. */
  readonly applied = new Set<number>();
  readonly #slots = new KeyMap<number, string>();

  slotOf(name: string): number | undefined {
    return this.#slots.get(name);
  }

  /** @throws Refusal if the property exists. */
  add(name: string): number {
    if (this.#slots.has(name)) throw searchError(`Property \`${name}\` specified more than once`);
    this.#slots.set(name, this.names.length);
    return this.names.push(name) - 1;
  }
}
