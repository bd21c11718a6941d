/**
 * All keys of the ring, for commands such as KEYS, SCAN and DBSIZE in a tangled job (protocol, Y8). The first look holds
 * all partitions and counts their keys. Names are fetched as they are needed, and are merged in the order of the store.
 */
import {
  databaseOf,
  type Key,
  keyIn,
  nameOf,
  type Partition,
  partition as partitionAt,
} from '../../../common/ids.ts';
import { slotOf } from '../../../common/slot.ts';
import type { Task } from '../../../common/task.ts';
import { addAll, addTo } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { ScanPosition } from '../../../redis/keyspace/cursor-table.ts';
import { DatabaseMap } from '../../../redis/keyspace/database-map.ts';
import type { Committed, Entry } from '../../../redis/keyspace/entry.ts';
import { NEVER } from '../../../redis/keyspace/time.ts';
import { malformed } from '../../../redis/rounds/batches.ts';
import { isFlushed, originOf } from '../../../redis/rounds/databases.ts';
import { CONDUCTING } from '../../../redis/rounds/records.ts';
import type { Counted, List, Order } from '../../../redis/rounds/steps.ts';
import { committedOf } from '../scans/scan.ts';
import type { RoundContext } from './round-context.ts';
import { type Borrowed, MISSING } from './borrowed.ts';
import { Setback } from './owners.ts';

type Found = readonly [place: string, key: Key, entry: Entry];

/** The keys of one database from one place on. */
interface Listing {
  readonly order: Omit<List, 'count'>;
  readonly from: string;
  /** All keys up to `upTo`, in order. */
  readonly merged: Found[];
  /** The keys behind `upTo` that some partitions have sent already. */
  pending: Found[];
  upTo: string;
  /** The partitions that have more keys, with the last one that each has looked at. */
  readonly open: Map<Partition, Key | undefined>;
}

/** How many keys a partition looks at in one step. */
const COUNTS = { first: 64, most: 16_384 };

const BEHIND_ALL = '\u0100';

const STRING: Entry = { value: EMPTY, isCollection: false, expiresAt: NEVER };

/** An entry that tells only its type. */
const entryOf = (code: number | undefined): Entry =>
  code === undefined ? STRING : { value: Buffer.of(code, 0), isCollection: true, expiresAt: NEVER };

export class BorrowedKeys {
  /** Undefined until all keys are held. */
  counted: ReadonlyMap<Partition, Counted> | undefined;
  readonly #context: RoundContext;
  readonly #borrowed: Borrowed;
  /** By database and pattern. One command may need several, as RANDOMKEY does when it wraps around. */
  readonly #listings = new Map<string, Listing[]>();
  #wanted: Listing | 'cut' | undefined;
  #places: Pick<Committed, 'placeOf'> | undefined;

  constructor(context: RoundContext, borrowed: Borrowed) {
    this.#context = context;
    this.#borrowed = borrowed;
  }

  get #partitions(): readonly Partition[] {
    return Array.from({ length: this.#context.host.state.view?.settings.partitions ?? 0 }, (_, index) =>
      partitionAt(index),
    );
  }

  /** Makes sure that all keys are held. @throws Missing */
  hold(): ReadonlyMap<Partition, Counted> {
    for (const partition of this.#partitions) this.#borrowed.needed.add(partition);
    return this.counted ?? this.#miss('cut');
  }

  /** The keys before the round. Those that do not match the pattern may be left out. @throws Missing */
  committed(match: string): Committed {
    const { databases } = this.#borrowed;
    const swaps = new DatabaseMap(databases.swaps);
    const counts = [...this.hold().values()]
      .flatMap((one) => one.counts)
      .filter(({ database }) => !isFlushed(databases, database))
      .map(({ database, keys }) => ({ database: swaps.selected(database), keys }));
    return {
      databases: () => [...new Set(counts.map(({ database }) => database))],
      countIn: (wanted) =>
        counts.reduce((sum, { database, keys }) => sum + (database === wanted ? keys : 0), 0),
      has: (key) =>
        this.#borrowed.lentAt(key) !== undefined || this.#borrowed.loanOf(key)?.isCounted === true,
      entriesIn: (database, slot, after) => {
        const origin = originOf(databases, database);
        if (origin === undefined) return [];
        const from = after && keyIn(origin, nameOf(after));
        return this.#entriesIn({ kind: 'list', database: origin, slot, after: from, match }, database);
      },
      placeOf: (database, position) => this.#placeOf(database, position),
      cursorTable: this.#context.host.state.cursorTable,
    };
  }

  #placeOf(database: number, position: ScanPosition): string {
    const { state } = this.#context.host;
    const replica = state.replicas[CONDUCTING];
    if (replica === undefined) throw new Setback({ kind: 'refused', failure: malformed });
    return (this.#places ??= committedOf(state, replica)).placeOf(database, position);
  }

  #placeOfKey(key: Key): string {
    return this.#placeOf(databaseOf(key), { slot: slotOf(key), after: keyIn(0, key) });
  }

  /** `present` is the number that the listed database has now. */
  *#entriesIn(order: Listing['order'], present: number): Iterable<readonly [Key, Entry]> {
    const { database, slot, after, match } = order;
    const from =
      after === undefined ? this.#placeOf(database, { slot } as ScanPosition) : this.#placeOfKey(after); // A slot.
    const name = `${database} ${match}`;
    let listing = this.#listings.get(name)?.findLast((one) => one.from <= from && from <= one.upTo);
    if (listing === undefined) {
      const open = new Map(this.#partitions.map((partition) => [partition, after]));
      listing = { order, from, merged: [], pending: [], upTo: from, open };
      addTo(this.#listings, name, listing);
    }
    const { merged } = listing;
    for (let at = firstBehind(merged, from); at < merged.length; at += 1) {
      const [, key, entry] = merged[at] as Found; // In bounds.
      yield [present === database ? key : keyIn(present, nameOf(key)), entry];
    }
    if (listing.upTo !== BEHIND_ALL) this.#miss(listing);
  }

  #miss(wanted: Listing | 'cut'): never {
    this.#wanted = wanted;
    throw MISSING;
  }

  /** Gets what the last miss has wanted. A listing at least doubles, so that its command runs only a few times. */
  *fetch(isWhole: boolean): Task {
    const wanted = this.#wanted;
    this.#wanted = undefined;
    if (wanted === 'cut') yield* this.cut(undefined);
    else if (wanted !== undefined) {
      const enough = isWhole ? Infinity : 2 * wanted.merged.length;
      do
        yield* this.#extend(
          wanted,
          isWhole ? COUNTS.most : Math.min(COUNTS.most, Math.max(COUNTS.first, enough)),
        );
      while (wanted.open.size > 0 && wanted.merged.length <= enough);
    }
  }

  /** Holds all keys. With a name, the owners fix their partitions for that backup. */
  *cut(name: string | undefined): Task<ReadonlyMap<Partition, Counted>> {
    const { owners, round } = this.#context;
    const counted = new Map<Partition, Counted>();
    for (const partition of this.#partitions) this.#borrowed.needed.add(partition);
    const orders = new Map(
      this.#partitions.map((partition): [Partition, Order] => [partition, { kind: 'cut', name }]),
    );
    for (const [partition, outcome] of yield* owners.ask(round, orders)) {
      if (outcome.kind !== 'counted') throw new Setback({ kind: 'refused', failure: malformed });
      counted.set(partition, outcome);
      this.#borrowed.times.set(partition, outcome.time);
      this.#borrowed.unsettled.delete(partition);
    }
    return (this.counted = counted);
  }

  *#extend(listing: Listing, count: number): Task {
    const { owners, round } = this.#context;
    const { order, open, upTo } = listing;
    // A whole listing is kept anyway, so all partitions work at once. Otherwise only those that hold up the merge do.
    const due = [...open].filter(
      ([, last]) => count === COUNTS.most || last === undefined || this.#placeOfKey(last) <= upTo,
    );
    const orders = new Map(
      due.map(([partition, after]): [Partition, Order] => [partition, { ...order, after, count }]),
    );
    for (const [partition, outcome] of yield* owners.ask(round, orders)) {
      if (outcome.kind !== 'listed') throw new Setback({ kind: 'refused', failure: malformed });
      for (const { key, code } of outcome.found) {
        listing.pending.push([this.#placeOfKey(key), key, entryOf(code)]);
        this.#borrowed.count(2 * key.length);
      }
      if (outcome.last === undefined) open.delete(partition);
      else open.set(partition, outcome.last);
    }
    const ends = [...open.values()].map((last) => (last === undefined ? upTo : this.#placeOfKey(last)));
    listing.upTo = ends.reduce((least, end) => (end < least ? end : least), BEHIND_ALL);
    const ready = listing.pending.filter(([place]) => place <= listing.upTo);
    if (ready.length > 0) listing.pending = listing.pending.filter(([place]) => place > listing.upTo);
    addAll(
      listing.merged,
      ready.sort(([one], [other]) => (one < other ? -1 : 1)),
    );
  }
}

function firstBehind(merged: readonly Found[], place: string): number {
  let low = 0;
  let high = merged.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((merged[middle]?.[0] ?? '') > place) high = middle;
    else low = middle + 1;
  }
  return low;
}
