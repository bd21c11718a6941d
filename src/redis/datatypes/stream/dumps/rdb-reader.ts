/**
 * Reads a stream from an RDB dump. Numbers use RDB's length encoding, and times are little-endian i64.
 *
 *     nodes (`rdb-node.ts`) │ length │ last id │ first id │ highest deleted id │ entries added │ groups
 *     group    = name │ last id │ entries read │ pending: raw id, time, count │ consumers
 *     consumer = name │ seen │ active │ raw ids
 *     producers = seconds │ max messages │ per producer: name, messages with name and id │ added │ duplicates
 *
 * RDB type 19 adds the first id, the highest deleted id and the counts to type 15. Type 21 adds `active`. In Redis,
 * type 26 ends with the producers (the deduplication state of `XADD IDMP`), and in type 27 each group ends with the raw
 * ids of the pending entries that have no consumer.
 */
import { EMPTY } from '../../../../common/util/empty.ts';
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import { damaged } from '../../../rdb/dump-error.ts';
import { readExactLength, readLength, readString } from '../../../rdb/strings.ts';
import { type Encodings, type Read } from '../../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../../rdb/values/items.ts';
import type { RdbForm } from '../../descriptor.ts';
import { StreamBuilder, type WholeGroup } from './contents.ts';
import { type Id, ID_BYTES, ID_MIN, idOf } from '../id.ts';
import { addedUpTo, type Summary } from '../lag.ts';
import { type Consumer, type Delivery, nackedDelivery, NAME_BYTES_MAX } from '../layout.ts';
import { FIRST_SETTINGS, type Remembered } from '../producer-layout.ts';
import { unpackNode } from './rdb-node.ts';

/** The RDB type number that introduced each feature. */
const SINCE = { counts: 19, activity: 21, producers: 26, unowned: 27 } as const;

/** A pending entry that is being read. `delivery` is set later, when its consumer is read. */
interface Open {
  readonly id: Id;
  readonly deliveredAt: number;
  readonly count: bigint;
  delivery: Delivery | undefined;
}

class StreamReader {
  readonly #type: number;
  readonly #bytes: DumpInput;
  readonly #items: ItemCollector;
  readonly #builder: StreamBuilder;

  constructor(type: number, bytes: DumpInput, items: ItemCollector) {
    this.#type = type;
    this.#bytes = bytes;
    this.#items = items;
    this.#builder = new StreamBuilder(items);
  }

  *read(): Reading<void> {
    const bytes = this.#bytes;
    for (let left = yield* readLength(bytes); left > 0; left -= 1) yield* this.#node();
    const summary = yield* this.#summary();
    if (summary.length !== this.#builder.length) this.#check('a length that does not match its entries');
    this.#check(this.#builder.setHead(summary));
    for (let left = yield* readLength(bytes); left > 0; left -= 1)
      this.#check(this.#builder.addGroup(yield* this.#group(summary)));
    if (this.#type >= SINCE.producers) yield* this.#producers();
  }

  *#producers(): Reading<void> {
    const bytes = this.#bytes;
    const seconds = yield* readLength(bytes);
    const messagesMax = yield* readLength(bytes);
    const messages: Remembered[] = [];
    for (let producers = yield* readLength(bytes); producers > 0; producers -= 1) {
      const producer = yield* this.#name();
      for (let left = yield* readLength(bytes); left > 0; left -= 1) {
        const message = { producer, name: yield* this.#name(), id: yield* this.#id() };
        if (!this.#items.isOver) messages.push(message);
      }
    }
    const added = yield* readExactLength(bytes);
    const duplicates = yield* readExactLength(bytes);
    // Redis writes the producer section for every stream, so ignore it if it holds only the defaults.
    const isPreset = seconds === FIRST_SETTINGS.seconds && messagesMax === FIRST_SETTINGS.messagesMax;
    if (isPreset && added === 0n && messages.length === 0) return;
    this.#check(this.#builder.setProducers({ seconds, messagesMax, added, duplicates, messages }));
  }

  /**
   * Throws if there is a flaw, unless the stream is too large: then it is only being skipped, so its counts do not add
   * up.
   */
  #check(flaw: string | undefined): void {
    if (flaw !== undefined && !this.#items.isOver)
      throw damaged(`is damaged: the stream at byte ${this.#bytes.place} has ${flaw}`);
  }

  *#node(): Reading<void> {
    const id = yield* readString(this.#bytes, ID_BYTES);
    // Copy the id, because the input buffer may be overwritten.
    const base = typeof id === 'number' ? EMPTY : Buffer.from(id);
    const node = yield* readString(this.#bytes, this.#items.packedRoom);
    if (typeof node === 'number') return this.#items.giveUp();
    const add = (...entry: Parameters<StreamBuilder['addEntry']>): void =>
      this.#check(this.#builder.addEntry(...entry));
    if (base.length !== ID_BYTES || !unpackNode(base, node, add)) this.#check('a malformed listpack node');
  }

  *#summary(): Reading<Summary> {
    const length = yield* readLength(this.#bytes);
    const known = { length, firstId: this.#builder.firstId, lastId: yield* this.#id() };
    if (this.#type < SINCE.counts) return { maxDeletedId: ID_MIN, entriesAdded: BigInt(length), ...known };
    yield* this.#id();
    return { maxDeletedId: yield* this.#id(), entriesAdded: yield* readExactLength(this.#bytes), ...known };
  }

  *#group(summary: Summary): Reading<WholeGroup> {
    const bytes = this.#bytes;
    const name = yield* this.#name();
    const lastId = yield* this.#id();
    const entriesRead =
      this.#type < SINCE.counts ? addedUpTo(summary, lastId) : yield* readExactLength(bytes);
    const open = yield* this.#pending();
    const consumers: Consumer[] = [];
    for (let left = yield* readLength(bytes); left > 0; left -= 1) {
      const consumer = yield* this.#consumer();
      consumers.push(consumer);
      yield* this.#assign(open, ({ deliveredAt, count }) => ({
        consumer: consumer.name,
        deliveredAt,
        count,
      }));
    }
    if (this.#type >= SINCE.unowned)
      yield* this.#assign(open, ({ count }, turn) => nackedDelivery(count, turn));
    const pending = [...open.values()].flatMap(({ id, delivery }) => (delivery ? [{ id, ...delivery }] : []));
    if (pending.length < open.size) this.#check('a pending id without a consumer');
    return { name, lastId, entriesRead, consumers, pending };
  }

  *#pending(): Reading<ReadonlyMap<string, Open>> {
    const open = new Map<string, Open>();
    for (let left = yield* readLength(this.#bytes); left > 0; left -= 1) {
      const id = Buffer.from(yield* this.#bytes.take(ID_BYTES));
      const deliveredAt = yield* this.#time();
      const count = yield* readExactLength(this.#bytes);
      const known = id.toString('latin1');
      if (open.has(known)) this.#check('the same pending id twice');
      if (!this.#items.isOver) open.set(known, { id, deliveredAt, count, delivery: undefined });
    }
    return open;
  }

  *#consumer(): Reading<Consumer> {
    const name = yield* this.#name();
    const seenAt = yield* this.#time();
    return { name, seenAt, activeAt: this.#type < SINCE.activity ? seenAt : yield* this.#time() };
  }

  /** Reads a list of pending ids, and sets their deliveries. The list holds one consumer's ids, or the unowned ids. */
  *#assign(
    open: ReadonlyMap<string, Open>,
    deliveryOf: (one: Open, place: number) => Delivery,
  ): Reading<void> {
    const count = yield* readLength(this.#bytes);
    for (let place = 0; place < count; place += 1) {
      const pending = open.get((yield* this.#bytes.take(ID_BYTES)).toString('latin1'));
      if (pending === undefined || pending.delivery !== undefined)
        this.#check('a consumer with an id that is not its own');
      else pending.delivery = deliveryOf(pending, place);
    }
  }

  *#name(): Reading<Buffer> {
    const name = yield* readString(this.#bytes, NAME_BYTES_MAX);
    if (typeof name !== 'number') return Buffer.from(name);
    this.#items.giveUp();
    return EMPTY;
  }

  *#id(): Reading<Id> {
    return idOf(yield* readExactLength(this.#bytes), yield* readExactLength(this.#bytes));
  }

  *#time(): Reading<number> {
    const time = Number((yield* this.#bytes.take(8)).readBigInt64LE());
    if (!Number.isSafeInteger(time)) this.#check('a timestamp that is out of range');
    return time;
  }
}

const readersOf = (...types: readonly number[]): Encodings =>
  types.map((type): [number, Read] => [type, (bytes, items) => new StreamReader(type, bytes, items).read()]);

export const streamReaders: RdbForm['readers'] = {
  redis: readersOf(15, 19, 21, 26, 27),
  valkey: readersOf(15, 19, 21),
};
