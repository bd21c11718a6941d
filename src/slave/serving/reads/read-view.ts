/**
 * The read view: a partition's data as a command sees it. Reads normally see only committed data; writes also see
 * earlier uncommitted writes.
 *
 *     write set of a command ─► [uncommitted writes] ─► read cache ─► committed, in memory ─► store
 */
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { DATABASE_MAP_KEY, DatabaseMap } from '../../../redis/keyspace/database-map.ts';
import { databasesOf } from '../../../redis/keyspace/database.ts';
import type { EncodingLimits } from '../../../redis/keyspace/encoding-limits.ts';
import type { Changed, Committed } from '../../../redis/keyspace/entry.ts';
import { spansPartitions } from '../../../redis/rounds/batches.ts';
import type { TypeOfRecord } from '../../../redis/keyspace/stored-type.ts';
import type { ReadView, Scripts, WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { Time } from '../../../redis/keyspace/time.ts';
import { DumpedKeys } from '../../../redis/keyspace/dumped-keys.ts';
import { scriptTimeLimitMsFor } from '../../../common/busy.ts';
import { isHidden, type Key, databaseOf, INDEXES } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Prng } from '../../../common/util/prng.ts';
import type { Failure, Reply } from '../../../common/reply.ts';
import { UNSHARDED, partitionOfKey } from '../../../common/slot.ts';
import type { Stamp } from '../../../common/time.ts';
import { typeOfRecord } from '../../../redis/datatypes/table.ts';
import { anyLock, committedLockOf, lockAmong, lockOn, mayHaveLocks } from '../../replication/locks.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import type { Replica } from '../../replication/replica.ts';
import { watchedKeysOf } from '../../replication/role.ts';
import type { State } from '../../state.ts';
import { PageReadAhead } from '../../tables/page-read-ahead.ts';
import type { StoredValue } from '../../tables/record.ts';
import { checkComplete, databaseMapOf, emptyTable, lookup } from '../../tables/tables.ts';
import { LayoutCache } from '../../../redis/keyspace/layouts.ts';
import { isReplaceable } from '../guards/damage-replies.ts';
import { committedOf, storedAt } from '../scans/scan.ts';
import { SETTINGS_KEY } from '../../../redis/search/catalog.ts';
import { runSearchCommand } from '../../../redis/search/commands/commands.ts';
import { SlaveSearchHost } from '../indexes/search-host.ts';
import { vectorHintsOf } from '../indexes/vector-hints.ts';
import { type HintedSet, NO_HINTS, type VectorHints } from '../../../redis/keyspace/vector-hints.ts';
import type { Lock } from '../../log/seal.ts';
import type { Run } from '../../../redis/datatypes/row.ts';

/** A part of a partition's data as it was at one moment. */
export interface FrozenReadView extends ReadView {
  /** Releases the snapshot. Call it once, after the last read. */
  close(): void;
}

const SPANS = new CommandError(spansPartitions);

export class PartitionReadView implements ReadView {
  readonly now: Stamp;
  readonly aheadMs: number;
  readonly #state: State;
  readonly #replica: Replica;
  readonly #isCommitted: boolean;
  #ahead: PageReadAhead | undefined;
  /** Whether a script or a SORT pattern has accessed keys that its command did not declare. */
  hasStrayed = false;
  /** Whether the current command has asked for a key of another partition, and its gateway can provide that (Y1). */
  hasSpanned = false;
  #maySpan = false;
  #meetsLocks = true;
  /** The first lock on a key that the current command has looked up. */
  #metLock: Lock | undefined = undefined;
  /** The first of those locks whose round may write such a key. */
  #writingLock: Lock | undefined = undefined;
  /** The error for a write that needs more space, if any. A script gets it only when it calls such a write command. */
  refusalToGrow: Failure | undefined = undefined;
  /** Set during a dry run. Both `random` and `beforeFind` may end the run by throwing a `CommandError`. */
  dryRun: { readonly random: Prng; beforeFind(key: Key): void } | undefined = undefined;

  constructor(state: State, replica: Replica, { now, aheadMs }: Time, sees: 'committed' | 'everything') {
    this.now = now;
    this.aheadMs = aheadMs;
    this.#state = state;
    this.#replica = replica;
    this.#isCommitted = sees === 'committed';
  }

  get typeOfRecord(): TypeOfRecord {
    return typeOfRecord;
  }

  get databases(): number | undefined {
    const { view } = this.#state;
    return view && databasesOf(view);
  }

  get databaseMap(): DatabaseMap {
    const { prepared, table } = this.#replica;
    const latest = this.#isCommitted ? undefined : prepared.get(DATABASE_MAP_KEY);
    return latest === undefined ? databaseMapOf(table) : new DatabaseMap(latest.stored?.value);
  }

  get holdsAll(): boolean {
    return this.#state.view?.settings.partitions === 1;
  }

  get stringBytesMax(): number | undefined {
    return this.#state.stringBytesMax;
  }

  get encodingLimits(): EncodingLimits | undefined {
    return this.#state.encodingLimits;
  }

  get configured(): ReadView['configured'] {
    return this.#state.configured;
  }

  get layouts(): LayoutCache {
    return (this.#state.layouts ??= new LayoutCache());
  }

  get recordBytes(): number {
    return this.#state.host.limits.recordBytes;
  }

  get wantsChanges(): boolean {
    return this.#state.host.notifications !== undefined || watchedKeysOf(this.#replica) !== undefined;
  }

  get random(): Prng {
    return this.dryRun?.random ?? this.#state.host.random;
  }

  get scripts(): Scripts {
    const { config, view } = this.#state;
    return config.scripts.within(this.#timeLimitMs, this.refusalToGrow, view?.settings.scriptErrors);
  }

  search(args: readonly Buffer[], writeSet: WriteSet): Reply {
    // A dry run only looks for pages to prefetch, and must leave no cursor.
    if (this.dryRun !== undefined) return undefined;
    return runSearchCommand(
      args,
      writeSet,
      new SlaveSearchHost(this.#state, this.#replica, this, this.#isCommitted),
    );
  }

  hintsOf(set: HintedSet, writeSet: WriteSet): VectorHints | undefined {
    // A dry run is repeated for each cold page, and would search the index each time.
    if (this.dryRun !== undefined) return NO_HINTS;
    const prepared = this.#isCommitted ? [] : this.#replica.prepared;
    return vectorHintsOf(this.#state, this.#replica, set, { writeSet, prepared });
  }

  timer(): () => boolean {
    return this.#state.config.scripts.timer(this.#timeLimitMs);
  }

  get #timeLimitMs(): number {
    const { config, view } = this.#state;
    return view?.settings.scriptTimeLimitMs ?? scriptTimeLimitMsFor(config.scripts.long.thresholdMs);
  }

  /** Call this before each client's command. */
  begin(maySpan: boolean, meetsLocks = true): void {
    this.#meetsLocks = meetsLocks;
    this.#metLock = this.#writingLock = undefined;
    this.hasSpanned = false;
    this.#maySpan = maySpan;
  }

  /** The lock on a key that the command has read or written, if any. Its result must then be dropped (Y3). */
  lockMetBy(writeSet: WriteSet, run: Run): Lock | undefined {
    if (run.step !== undefined || !mayHaveLocks(this.#replica)) return undefined;
    if (run.awaitsLocks === true)
      return this.#isCommitted ? committedLockOf(this.#replica) : anyLock(this.#replica);
    // An expiry counts as a write, since the round may have found the key alive.
    const isPureRead = run.kind === 'read' && writeSet.expired.length === 0 && writeSet.lapsedAt === 0;
    return (
      (isPureRead ? this.#writingLock : this.#metLock) ??
      lockAmong(
        this.#replica,
        writeSet.effects.map(({ key }) => key),
      )
    );
  }

  #meetLockOn(key: Key): void {
    const lock = this.#lockOn(key);
    this.#metLock ??= lock;
    if (lock?.spares?.(key) !== true) this.#writingLock ??= lock;
  }

  #lockOn(key: Key): Lock | undefined {
    if (!this.#isCommitted) return lockOn(this.#replica, key);
    const lock = committedLockOf(this.#replica);
    return lock?.covers(key) === true ? lock : undefined;
  }

  find(key: Key): StoredValue | undefined {
    const { prepared, table } = this.#replica;
    if (this.#meetsLocks && mayHaveLocks(this.#replica)) this.#meetLockOn(key);
    const latest = this.#isCommitted ? undefined : prepared.get(key);
    if (latest !== undefined) return latest.stored;
    if (table.isDamaged) return this.#findInDamaged(key);
    if (table.search !== undefined && databaseOf(key) === INDEXES) return table.search.catalog.get(key);
    this.dryRun?.beforeFind(key);
    const { cache, tables } = this.#state.host;
    const stored = cache.read(tables, table, key);
    if (isHidden(key)) (this.#ahead ??= new PageReadAhead(tables)).note(table, key, stored);
    return stored;
  }

  /**
   * The key's current value, against which a small change can be logged as a patch (a diff). Undefined if replicas
   * might have to read that value from disk to apply the patch.
   */
  baseOf(key: Key): Buffer | undefined {
    const { prepared, table } = this.#replica;
    const { host } = this.#state;
    const isInMemory = !host.tables.isLarge || prepared.has(key) || table.memtables.has(key);
    if (!isInMemory) return undefined;
    return unlessBroken(host, table, () => this.find(key))?.value;
  }

  /**
   * Reads from a damaged table. That is allowed only if no other replica can take over, since even an intact record may
   * be outdated. The cache is bypassed, since it may hold a false miss (K3).
   */
  #findInDamaged(key: Key): StoredValue | undefined {
    const { table } = this.#replica;
    if (isReplaceable(this.#state, this.#replica)) checkComplete(table);
    return lookup(this.#state.host.tables, table, key);
  }

  /** A snapshot of these keys and their pages, which stays valid until it is closed. */
  freeze(named: readonly Key[]): FrozenReadView {
    const { databaseMap } = this;
    const keys = named.map((key) => databaseMap.storedKey(key));
    const { prepared, partition } = this.#replica;
    const isFlushed = !this.#isCommitted && prepared.hasFlush;
    const table = isFlushed ? emptyTable(partition) : this.#replica.table;
    const noted = new Map<Key, StoredValue | undefined>();
    for (const { key, stored } of table.memtables.hidden()) {
      noteProgress();
      noted.set(key, stored);
    }
    for (const key of keys) {
      const held = table.memtables.get(key);
      if (held !== undefined) noted.set(key, held.stored);
    }
    if (!this.#isCommitted)
      for (const [key, { stored }] of prepared) {
        noteProgress();
        if (isHidden(key) || keys.includes(key)) noted.set(key, stored);
      }
    // After a flush or a wipe, the store may still hold obsolete records under this table's id. It is ignored until
    // they are deleted.
    const store = isFlushed || table.hasLeftovers ? undefined : this.#state.host.tables.snapshot();
    const ahead = new PageReadAhead(this.#state.host.tables);
    const { now, aheadMs, random, encodingLimits } = this;
    return {
      find(key) {
        if (noted.has(key)) return noted.get(key);
        const stored = store && storedAt({ store, id: table.id }, key);
        if (stored === undefined) checkComplete(table);
        ahead.note(table, key, stored);
        return stored;
      },
      close: () => store?.close(),
      databaseMap,
      encodingLimits,
      typeOfRecord,
      now,
      aheadMs,
      random,
    };
  }

  below(changed: Changed): Committed | undefined {
    return this.holdsAll ? this.partitionBelow(changed) : undefined;
  }

  needAllKeys(): void {
    if (!this.holdsAll) this.#span();
  }

  partitionBelow(changed: Changed): Committed {
    // Only a lock on all keys covers the catalog, which the command may list.
    if (this.#meetsLocks) this.#meetLockOn(SETTINGS_KEY);
    return this.#isCommitted
      ? committedOf(this.#state, this.#replica)
      : latestOf(this.#state, this.#replica, changed);
  }

  stray(): void {
    this.hasStrayed = true;
  }

  dumpedKeys(begins: boolean): DumpedKeys | undefined {
    const { role } = this.#replica;
    if (role.kind !== 'owner' || this.dryRun !== undefined) return undefined;
    if (begins) role.dumpedKeys ??= new DumpedKeys(this.random, this.#state.view?.settings.partitions ?? 1);
    return role.dumpedKeys;
  }

  holds(key: Key): boolean {
    const sharding = this.#state.view?.settings ?? UNSHARDED;
    if (sharding.partitions === 1 || partitionOfKey(key, sharding) === this.#replica.partition) return true;
    this.#span();
    return false;
  }

  /** Stops a command that needs other partitions, if its gateway can have the conductor run it. */
  #span(): void {
    this.hasSpanned = this.#maySpan;
    if (this.hasSpanned) throw SPANS;
  }
}

export const NO_KEYS = {
  databases: () => [],
  countIn: () => 0,
  has: () => false,
  entriesIn: () => [],
  notesWith: () => [],
};

/** Adds the uncommitted writes to `changed`, and returns the committed data that they apply to. */
export function latestOf(state: State, replica: Replica, changed: Changed): Committed {
  for (const [key, { stored }] of replica.prepared) {
    noteProgress();
    if (!changed.has(key)) changed.set(key, stored);
  }
  const committed = committedOf(state, replica);
  return replica.prepared.hasFlush ? { ...committed, ...NO_KEYS } : committed;
}
