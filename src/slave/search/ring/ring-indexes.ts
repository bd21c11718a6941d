/**
 * The search indexes of a ring's slave. Each covers all tables of which the slave is a member, or from which
 * it can catch up (protocol, Q22).
 *
 *     a table leaves, or is replaced ─► a sweep marks its keys as stale
 *     a table comes ─► a scan indexes its documents, after any sweep ─► its partition is ready
 *
 * Invariant: every document of a ready partition is indexed or stale, and no other key of that partition has a live doc
 * unless it is stale.
 */
import {
  isHidden,
  type Key,
  keyIn,
  nameOf,
  type Partition,
  partition as partitionAt,
} from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { partitionOfKey, type Sharding } from '../../../common/slot.ts';
import { Failure } from '../../../common/reply.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import type { Entry } from '../../../redis/keyspace/entry.ts';
import { IndexManager, type IndexSource } from '../../../redis/search/index/index-manager.ts';
import type { SearchIndex } from '../../../redis/search/index/search-index.ts';
import { advance, DOCS_PER_STEP, type Work } from '../../../redis/search/work.ts';
import { canResume, type Host, isMember, type Replica } from '../../replication/replica.ts';
import { noteBroken, unlessBroken } from '../../replication/table-damage.ts';
import { lookup, type Table } from '../../tables/tables.ts';
import { Definitions } from './definitions.ts';
import { RingFinder } from './ring-finder.ts';
import { type Covered, RingSubject } from './ring-subject.ts';

export interface RingDeps {
  readonly host: Host;
  readonly sharding: Sharding;
  readonly replicas: readonly (Replica | undefined)[];
  sourceOf(
    data: Pick<IndexSource, 'scan' | 'partitionOf'> & Pick<IndexSource['committed'], 'find'>,
  ): IndexSource;
  /** The committed keys of database 0. */
  entriesOf(replica: Replica, stored: number): Iterable<readonly [Key, Entry]>;
  hasQuarantined(partition: Partition): boolean;
  /** Called when a partition that the slave owns has become ready. */
  onIndexed(): void;
}

const UNREADABLE = new CommandError(new Failure('ERR the document is damaged on this disk'));

interface Left {
  readonly partition: Partition;
}

const indexedIn = ({ databaseMap }: Table): number => databaseMap?.stored(0) ?? 0;

/** A table leaves the indexes when another database takes the place of its database 0. */
const isSwappedOut = ({ table }: Covered): boolean => table.ringIndexes === undefined;

export class RingIndexes {
  readonly manager: IndexManager;
  readonly definitions: Definitions;
  readonly subject: RingSubject;
  /** When the whole catalog last came, or else its first definition. */
  heardAt: number;
  readonly #deps: RingDeps;
  readonly #covered: (Covered | undefined)[] = [];
  /** The partitions whose tables have left, until their keys are marked. One partition may be here twice. */
  readonly #unswept = new Set<Left>();
  #changes: Work | undefined;

  constructor(deps: RingDeps) {
    const { host, sharding } = deps;
    this.#deps = deps;
    this.heardAt = host.now;
    const finder = new RingFinder(sharding, (partition, key) => this.#find(partition, key));
    this.manager = new IndexManager(
      deps.sourceOf({
        find: (key) => finder.find(key),
        scan: () => this.#allEntries(),
        partitionOf: (name) => partitionOfKey(name, sharding),
      }),
    );
    this.definitions = new Definitions(this.manager);
    this.subject = new RingSubject(this, () => host.now);
    this.review();
  }

  get hasWork(): boolean {
    return this.#changes !== undefined || this.manager.hasWork;
  }

  /** Whether all tables are indexed, or will be when the builds end. */
  get isSettled(): boolean {
    return this.#changes === undefined;
  }

  /** Valid after `review`. */
  isReady(partition: Partition): boolean {
    return this.#covered[partition]?.isScanned === true;
  }

  /** Notices tables that have come or left. Must be called before the indexes are worked on or searched. */
  review(): readonly (Covered | undefined)[] {
    const { replicas } = this.#deps;
    for (let index = 0; index < replicas.length; index += 1) {
      const replica = replicas[index];
      const isWanted = replica !== undefined && this.#isWanted(replica);
      const covered = this.#covered[index];
      if (
        covered?.table !== (isWanted ? replica.table : undefined) ||
        (covered !== undefined && isSwappedOut(covered))
      )
        this.#replace(partitionAt(index), isWanted ? replica : undefined);
    }
    return this.#covered;
  }

  /** For a loaded index that may have other documents of this partition than the slave. */
  readAgain(partition: Partition): void {
    this.#unswept.add({ partition });
    this.#replace(partition, this.#covered[partition]?.replica);
  }

  /** Works for two slices, after a `review`. */
  work(sliceTimer: () => () => boolean): void {
    unlessBroken(this.#deps.host, undefined, () => {
      this.#advanceChanges(sliceTimer());
      this.manager.work(sliceTimer);
    });
  }

  /** A document in quarantine would unload its indexes, which a table that serves nobody is not worth. */
  #isWanted(replica: Replica): boolean {
    if (replica.table.isDamaged) return false;
    return isMember(replica) || (canResume(replica) && !this.#deps.hasQuarantined(replica.partition));
  }

  /** A damaged table leaves, and is searched no more. So its unreadable document only counts as absent, or as failed. */
  #find(partition: Partition, key: Key): Entry | undefined {
    const { host } = this.#deps;
    const { table, database = 0 } = this.#covered[partition] ?? {};
    const entry = table && unlessBroken(host, table, () => lookup(host.tables, table, keyIn(database, key)));
    if (table?.isDamaged === true && isHidden(key)) throw UNREADABLE;
    return entry;
  }

  #advanceChanges(isLate: () => boolean): void {
    const changes = this.#changes;
    if (changes === undefined) return;
    // After an error the generator is finished, and a new one takes up the tables that are left.
    this.#changes = this.#applyChanges();
    this.#changes = advance(changes, isLate).done === true ? undefined : changes;
  }

  #replace(partition: Partition, replica: Replica | undefined): void {
    const old = this.#covered[partition];
    const hasIndexes = this.manager.byName.size > 0;
    if (old !== undefined) old.table.ringIndexes = undefined;
    if (old !== undefined && hasIndexes) this.#unswept.add({ partition });
    for (const index of this.manager.all) index.failures.forget(partition);
    this.#covered[partition] = replica && {
      replica,
      table: replica.table,
      database: indexedIn(replica.table),
      isScanned: !hasIndexes,
    };
    if (replica !== undefined) replica.table.ringIndexes = this.manager;
    if (hasIndexes) this.#changes ??= this.#applyChanges();
  }

  *#applyChanges(): Work {
    while (true) {
      const unscanned = this.#covered.filter((covered) => covered?.isScanned === false);
      // Searches wait only for the partitions that this slave owns.
      const next = unscanned.find((covered) => covered?.replica.role.kind === 'owner') ?? unscanned[0];
      if (this.#unswept.size > 0) yield* this.#sweep([...this.#unswept]);
      else if (next === undefined) return;
      else yield* this.#scan(next);
    }
  }

  *#sweep(left: readonly Left[]): Work {
    const partitions = new Set(left.map(({ partition }) => partition));
    for (const index of this.manager.all) yield* this.#sweepIndex(index, partitions);
    for (const one of left) this.#unswept.delete(one);
  }

  /** A segment that replaces this one meanwhile has no other keys from before the sweep. */
  *#sweepIndex(index: SearchIndex, partitions: ReadonlySet<Partition | undefined>): Work {
    const { segment } = index;
    for (let id = 0, { size } = segment.keys; id < size; id += 1) {
      const isLeft = partitions.has(segment.partitions?.ofKey(id)) && segment.mayExist(id);
      if (isLeft) this.manager.markIn(index, segment.keys.nameOf(id), true);
      if (isLeft || id % DOCS_PER_STEP === 0) yield;
    }
  }

  *#scan(covered: Covered): Work {
    for (const [key, entry] of this.#entriesOf(covered)) {
      this.manager.add(nameOf(key), entry);
      yield;
    }
    covered.isScanned = this.#isCovered(covered);
    this.review();
    if (covered.replica.role.kind === 'owner') this.#deps.onIndexed();
  }

  #isCovered(covered: Covered): boolean {
    return this.#covered[covered.table.partition] === covered && !covered.table.isDamaged;
  }

  *#allEntries(): Iterable<readonly [Key, Entry]> {
    for (const covered of this.#covered) if (covered !== undefined) yield* this.#entriesOf(covered);
  }

  /** Ends early if the table leaves, or proves damaged. */
  *#entriesOf(covered: Covered): Iterable<readonly [Key, Entry]> {
    noteProgress();
    try {
      for (const found of this.#deps.entriesOf(covered.replica, covered.database)) {
        yield found;
        if (!this.#isCovered(covered)) return;
      }
    } catch (error) {
      noteBroken(this.#deps.host, covered.table, error);
    }
  }
}
