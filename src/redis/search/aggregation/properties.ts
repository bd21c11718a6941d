/**
 * The properties (columns) of FT.AGGREGATE results, up to the next GROUPBY. Each property has a slot, which is its
 * index in `Result.values`. Replies list properties in slot order.
 */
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

  /** @throws CommandError if the property exists. */
  add(name: string): number {
    if (this.#slots.has(name)) throw searchError(`Property \`${name}\` specified more than once`);
    this.#slots.set(name, this.names.length);
    return this.names.push(name) - 1;
  }
}
