/**
 * The data of a round's tangled jobs: what the owners have lent, and on top of that, what the jobs have changed
 * (protocol, Y4). A look-up of anything else notes what is wanted, and throws `Missing`.
 *
 * Invariants
 *   1. An entry has its times by the clock of its key's partition.
 *   2. Loans have the origins of their databases, and changes have the present numbers (`redis/rounds/databases.ts`).
 */
import { databaseOf, isHidden, type Key, keyIn, nameOf, PAGES, type Partition } from '../../../common/ids.ts';
import { hasRoom, MEASURED_BYTES, memoryFailure } from '../../../common/memory/drawing.ts';
import { partitionOfKey, UNSHARDED } from '../../../common/slot.ts';
import type { Task } from '../../../common/task.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { DatabaseOrder } from '../../../redis/keyspace/database-map.ts';
import type { Effect, Entry } from '../../../redis/keyspace/entry.ts';
import { FIRST_FREQUENCY } from '../../../redis/keyspace/lookups.ts';
import { Missing } from '../../../redis/keyspace/missing.ts';
import { rootsAt } from '../../../redis/keyspace/pages/large.ts';
import type { PageId } from '../../../redis/keyspace/pages/page.ts';
import { NEVER } from '../../../redis/keyspace/time.ts';
import { malformed } from '../../../redis/rounds/batches.ts';
import {
  changesAfter,
  concerns,
  type DatabaseChanges,
  isFlushed,
  originOf,
  UNCHANGED,
} from '../../../redis/rounds/databases.ts';
import type { DryRun, HeldTime, Lend, Lent, Loan, WatchCheck } from '../../../redis/rounds/steps.ts';
import type { RoundContext } from './round-context.ts';
import { BorrowedPages } from './borrowed-pages.ts';
import { Setback } from './owners.ts';

export const MISSING = new Missing();

interface Wanted extends Lend {
  readonly keys: Key[];
  readonly strings: Key[];
  readonly pages: PageId[];
  readonly dryRuns: DryRun[];
  readonly watches: WatchCheck[];
}

/** The most keys that one fetch gets for the running command. */
export const OWN_KEYS_MAX = 65_536;

/** The most pages that one step asks for. */
const PAGES_MAX = 8_192;

/** The heap that a loan takes, besides its bytes. */
const LOAN_BYTES = 400;

const absent = (key: Key): Loan => ({
  entry: { kind: 'delete', key },
  deferredBytes: 0,
  isCounted: false,
  idleMs: 0,
  frequency: FIRST_FREQUENCY,
});

/** The key of the same name in the other database of a swap. */
export const counterpartOf = (key: Key, { one, other }: DatabaseOrder & { readonly kind: 'swap' }): Key =>
  keyIn(databaseOf(key) === one ? other : one, nameOf(key));

/**
 * A long string whose bytes are fetched when they are read. The getter is the object's own, so that copying the entry
 * fetches them too.
 */
const deferredString = (expiresAt: number, deferredBytes: number, miss: () => never): Entry => ({
  isCollection: false,
  expiresAt,
  deferredBytes,
  get value() {
    return miss();
  },
});

export class Borrowed {
  readonly pages = new BorrowedPages();
  readonly times = new Map<Partition, HeldTime>();
  /** The last effect of the jobs on each key and page. */
  readonly changes = new KeyMap<Effect>();
  databases = UNCHANGED;
  /** The partitions that have lent something uncommitted. */
  readonly unsettled = new Set<Partition>();
  /** The keys of each check of watches, or undefined if one has changed. */
  readonly watched = new Map<WatchCheck, readonly Key[] | undefined>();
  /** The partitions that the running job needs. */
  needed = new Set<Partition>();
  /** The pages that the running command has read. A miss asks for as many more, so that a long read needs few steps. */
  pagesRead = 0;
  /** The keys that the running command names. */
  commandKeys: readonly Key[] = [];
  lentBytes = 0;
  readonly #context: RoundContext;
  readonly #loans = new KeyMap<Loan>();
  readonly #asked = new KeyMap<true>();
  /** The long strings in the order of their loans, and the bytes of those that were fetched. */
  readonly #deferred = { keys: [] as Key[], next: 0, bytes: 0 };
  /** What `changes` and `databases` had before, for undoing. */
  #undoLog: (readonly [Key, Effect | undefined] | DatabaseChanges)[] = [];
  #wanted = new Map<Partition, Wanted>();
  #unmeasuredBytes = 0;

  constructor(context: RoundContext) {
    this.#context = context;
  }

  partitionOf(key: Key): Partition {
    return partitionOfKey(key, this.#context.host.state.view?.settings ?? UNSHARDED);
  }

  /** The name that the key had before the round. Undefined if its database was flushed since. */
  #originOf(key: Key): Key | undefined {
    if (this.databases === UNCHANGED) return key;
    const origin = originOf(this.databases, databaseOf(key));
    return origin === undefined ? undefined : keyIn(origin, nameOf(key));
  }

  loanOf(key: Key): Loan | undefined {
    const origin = this.#originOf(key);
    return origin === undefined ? absent(key) : this.#loans.get(origin);
  }

  /** The partition that has the page's tree, unless the tree is new, or goes with a flushed database. */
  homeOf(id: PageId): Partition | undefined {
    const { partition, origin } = this.pages.treeOf(id) ?? {};
    return origin === undefined || isFlushed(this.databases, origin) ? undefined : partition;
  }

  wantedAt(partition: Partition): Wanted {
    this.needed.add(partition);
    const known = this.#wanted.get(partition);
    if (known !== undefined) return known;
    const wanted: Wanted = { kind: 'lend', keys: [], strings: [], pages: [], dryRuns: [], watches: [] };
    this.#wanted.set(partition, wanted);
    return wanted;
  }

  /** Asks for the key in the next fetch, unless that was done before. Returns whether it was new. */
  want(key: Key): boolean {
    const origin = this.#originOf(key);
    if (origin === undefined || this.#asked.has(origin)) return false;
    this.#asked.set(origin, true);
    this.wantedAt(this.partitionOf(origin)).keys.push(origin);
    return true;
  }

  /** @throws Missing */
  find(key: Key): Entry | undefined {
    const isPage = databaseOf(key) === PAGES;
    if (isPage) this.pagesRead += 1;
    const effect = this.changes.get(key);
    if (effect !== undefined) return effect.kind === 'put' ? effect : undefined;
    if (isPage) return this.#pageAt(nameOf(key));
    return isHidden(key) ? undefined : this.lentAt(key);
  }

  /** The key as it was before the round. @throws Missing */
  lentAt(key: Key): Entry | undefined {
    const loan = this.loanOf(key);
    if (loan === undefined) {
      this.want(key);
      throw MISSING;
    }
    const { entry, deferredBytes } = loan;
    if (entry.kind === 'delete') return undefined;
    return deferredBytes === 0
      ? entry
      : deferredString(entry.expiresAt, deferredBytes, () => this.#missString(entry.key));
  }

  /** A page that no known page leads to does not exist. */
  #pageAt(id: PageId): Entry | undefined {
    const value = this.pages.lent(id);
    if (value !== undefined) return { value, isCollection: false, expiresAt: NEVER };
    const partition = this.pages.isMade(id) ? undefined : this.pages.treeOf(id)?.partition;
    if (partition === undefined) return undefined;
    this.wantedAt(partition).pages.push(id);
    let left = Math.min(PAGES_MAX, this.pagesRead);
    for (const known of this.#treesInTurn(id)) {
      if (left === 0) break;
      const home = this.pages.treeOf(known)?.partition;
      const ids = this.pages.takeUnlent(known, left).filter((other) => other !== id);
      if (home !== undefined && ids.length > 0) addAll(this.wantedAt(home).pages, ids);
      left -= ids.length;
    }
    throw MISSING;
  }

  /** A page of each tree that the command may read next, so that many small trees need as few steps as a large one. */
  *#treesInTurn(missed: PageId): Iterable<PageId> {
    yield missed;
    for (const key of this.commandKeys) {
      const entry = this.loanOf(key)?.entry;
      if (entry?.kind === 'put') yield* rootsAt(entry);
    }
  }

  /** Asks for the string, and for as many bytes of the next ones as were fetched so far. */
  #missString(key: Key): never {
    const deferred = this.#deferred;
    this.wantedAt(this.partitionOf(key)).strings.push(key);
    for (let left = deferred.bytes; left > 0 && deferred.next < deferred.keys.length; deferred.next += 1) {
      const other = deferred.keys[deferred.next] as Key; // In bounds.
      const bytes = other === key ? 0 : (this.#loans.get(other)?.deferredBytes ?? 0);
      if (bytes > 0 && (left -= bytes) >= 0) this.wantedAt(this.partitionOf(other)).strings.push(other);
    }
    throw MISSING;
  }

  get isWanting(): boolean {
    return this.#wanted.size > 0;
  }

  /** Gets all that is wanted. */
  *fetch(): Task {
    const { owners, round } = this.#context;
    const wanted = this.#wanted;
    this.#wanted = new Map();
    for (const [partition, outcome] of yield* owners.ask(round, wanted)) {
      if (outcome.kind !== 'lent') throw new Setback({ kind: 'refused', failure: malformed });
      this.#take(partition, outcome);
      wanted
        .get(partition)
        ?.watches.forEach((check, place) => this.watched.set(check, outcome.watched[place]));
    }
  }

  #take(partition: Partition, { time, isCommitted, loans, pages }: Lent): void {
    this.times.set(partition, time);
    if (!isCommitted) this.unsettled.add(partition);
    for (const loan of loans) {
      const { entry, deferredBytes } = loan;
      const bytes = entry.kind === 'put' ? entry.value.length : 0;
      const before = this.#loans.get(entry.key);
      if (before !== undefined) this.#deferred.bytes += bytes;
      else if (deferredBytes > 0) this.#deferred.keys.push(entry.key);
      this.#loans.set(entry.key, loan);
      if (entry.kind === 'put')
        for (const root of rootsAt(entry)) this.pages.noteRoot(root, partition, databaseOf(entry.key));
      this.count(bytes);
    }
    for (const { id, bytes } of pages) {
      this.pages.noteLent(id, bytes);
      this.count(bytes.length);
    }
  }

  /** Counts something that is kept until the round ends. @throws Setback if the memory is running out. */
  count(bytes: number): void {
    this.lentBytes += bytes;
    if ((this.#unmeasuredBytes += bytes + LOAN_BYTES) < MEASURED_BYTES) return;
    this.#unmeasuredBytes = 0;
    if (!hasRoom(MEASURED_BYTES, MEASURED_BYTES))
      throw new Setback({ kind: 'refused', failure: memoryFailure() });
  }

  /** Adds the effects of one command. */
  change(effects: readonly Effect[]): void {
    let written: Map<PageId, Buffer> | undefined;
    for (const effect of effects) {
      const { key } = effect;
      this.#set(key, effect);
      if (effect.kind === 'put' && databaseOf(key) === PAGES)
        (written ??= new Map()).set(nameOf(key), effect.value);
    }
    if (written !== undefined) this.pages.place(written);
  }

  /** Flushes or swaps databases, with the changes that they have so far. All keys must be held. */
  order(order: DatabaseOrder): void {
    const affected = this.changes
      .list()
      .filter(({ key }) => !isHidden(key) && concerns(order, databaseOf(key)));
    for (const { key } of affected) this.#set(key, undefined);
    if (order.kind === 'swap')
      for (const effect of affected) {
        const key = counterpartOf(effect.key, order);
        this.#set(key, { ...effect, key });
      }
    this.#undoLog.push(this.databases);
    this.databases = changesAfter(this.databases, order);
  }

  #set(key: Key, effect: Effect | undefined): void {
    this.#undoLog.push([key, this.changes.get(key)]);
    if (effect === undefined) this.changes.delete(key);
    else this.changes.set(key, effect);
  }

  /** The number of changes that can still be undone. */
  get savepoint(): number {
    return this.#undoLog.length;
  }

  rollBack(savepoint: number): void {
    for (const before of this.#undoLog.splice(savepoint).reverse())
      if ('swaps' in before) this.databases = before;
      else if (before[1] === undefined) this.changes.delete(before[0]);
      else this.changes.set(before[0], before[1]);
  }

  /** Makes the changes so far final. */
  release(): void {
    this.#undoLog = [];
  }
}
