/**
 * The indexes that a slave of a ring has heard of (protocol, Q21). Gateways pass on what they have read in partition 0.
 * Their messages may come in any order, so each has the log position of that read, and the latest holds.
 */
import type { IndexManager } from '../../../redis/search/index/index-manager.ts';
import type { Catalog, Definition } from '../../../redis/search/ring/messages.ts';

type Position = Pick<Catalog, 'epoch' | 'seq'>;

const isAfter = (one: Position, other: Position): boolean =>
  (one.epoch - other.epoch || one.seq - other.seq) > 0;

export class Definitions {
  readonly #manager: IndexManager;
  /** The position of the latest whole catalog. */
  #whole: Position = { epoch: -1, seq: -1 };
  /** The positions of the definitions that are later than that. */
  readonly #later = new Map<string, Position>();
  readonly #serials = new Map<string, number>();

  constructor(manager: IndexManager) {
    this.#manager = manager;
  }

  /** Whether the whole catalog has come since the start. */
  get isComplete(): boolean {
    return this.#whole.seq >= 0;
  }

  /** Takes the definition that a query uses. Returns false if a later one indexes other values. */
  takeOne(definition: Definition, { epoch, seq }: Position): boolean {
    const { name, record } = definition;
    const position = { epoch, seq };
    if (this.#isNews(name, position)) {
      this.#define(definition);
      this.#later.set(name, position);
    }
    return this.#manager.byName.get(name)?.serves(record) === true;
  }

  takeAll({ epoch, seq, definitions }: Catalog): void {
    const position = { epoch, seq };
    if (!isAfter(position, this.#whole)) return;
    for (const [name, later] of this.#later) if (!isAfter(later, position)) this.#later.delete(name);
    const names = new Set(definitions.map(({ name }) => name));
    for (const name of [...this.#manager.byName.keys()]) {
      if (names.has(name) || this.#later.has(name)) continue;
      this.#manager.define(name, undefined);
      this.#manager.noteSerial(name, undefined);
      this.#serials.delete(name);
    }
    for (const definition of definitions) if (!this.#later.has(definition.name)) this.#define(definition);
    this.#whole = position;
  }

  #isNews(name: string, position: Position): boolean {
    return isAfter(position, this.#later.get(name) ?? this.#whole);
  }

  #define({ name, record, serial }: Definition): void {
    // An index that was dropped and created again starts afresh, as at one Redis.
    const isRecreated = this.#serials.get(name) !== serial;
    this.#serials.set(name, serial);
    this.#manager.noteSerial(name, serial);
    if (isRecreated) this.#manager.define(name, undefined);
    if (this.#manager.byName.get(name)?.record.equals(record) !== true)
      this.#manager.define(name, Buffer.from(record));
  }
}
