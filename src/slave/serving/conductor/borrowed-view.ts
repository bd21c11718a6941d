/** The borrowed data as one command sees it: at the clock of its first key's partition (protocol, W4 and Y4). */
import { scriptTimeLimitMsFor } from '../../../common/busy.ts';
import { isHidden, type Key, type Partition } from '../../../common/ids.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { type Stamp, stamp } from '../../../common/time.ts';
import type { Prng } from '../../../common/util/prng.ts';
import { typeOfRecord } from '../../../redis/datatypes/table.ts';
import type { DatabaseOrder } from '../../../redis/keyspace/database-map.ts';
import { databasesOf } from '../../../redis/keyspace/database.ts';
import type { Changed, Committed, Effect, Entry } from '../../../redis/keyspace/entry.ts';
import { isTimed } from '../../../redis/keyspace/field-times.ts';
import { isLargeEntry } from '../../../redis/keyspace/pages/large.ts';
import { isPast } from '../../../redis/keyspace/time.ts';
import { type ReadView, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { shiftedEntry } from '../../../redis/rounds/clocks.ts';
import { concerns } from '../../../redis/rounds/databases.ts';
import type { State } from '../../state.ts';
import type { BorrowedKeys } from './borrowed-keys.ts';
import type { BorrowedSeries } from './borrowed-series.ts';
import { type Borrowed, MISSING, OWN_KEYS_MAX } from './borrowed.ts';

export interface Sources {
  readonly state: State;
  readonly borrowed: Borrowed;
  readonly keys: BorrowedKeys;
  readonly series: BorrowedSeries;
  /** The time for commands without keys. */
  readonly wall: Stamp;
}

interface Viewer {
  readonly partition: Partition | undefined;
  readonly random: Prng;
  /** The pattern of a KEYS, which the owners apply. */
  readonly match?: string | undefined;
}

const placedApart = new Failure(
  'ERR SWAPDB cannot swap a database that --together-database names, since its keys are in other partitions',
);

export const timeLimitMsOf = ({ view, config }: State): number =>
  view?.settings.scriptTimeLimitMs ?? scriptTimeLimitMsFor(config.scripts.long.thresholdMs);

export class BorrowedView implements ReadView {
  readonly now: Stamp;
  readonly aheadMs: number;
  readonly random: Prng;
  readonly pageRandom: Prng;
  readonly typeOfRecord = typeOfRecord;
  readonly holdsAll = false;
  readonly databases: number | undefined;
  readonly recordBytes: number;
  readonly stringBytesMax: number | undefined;
  readonly encodingLimits: ReadView['encodingLimits'];
  readonly configured: ReadView['configured'];
  /** The flush or swap that the command has ordered. */
  order: DatabaseOrder | undefined = undefined;
  readonly #sources: Sources;
  readonly #viewer: Viewer;

  constructor(sources: Sources, viewer: Viewer) {
    const { state, borrowed, wall } = sources;
    const time = viewer.partition === undefined ? undefined : borrowed.times.get(viewer.partition);
    this.#sources = sources;
    this.#viewer = viewer;
    this.now = time === undefined ? wall : stamp(time.now);
    this.aheadMs = time?.aheadMs ?? 0;
    this.random = viewer.random;
    this.pageRandom = state.host.random;
    this.databases = state.view && databasesOf(state.view);
    this.recordBytes = state.host.limits.recordBytes;
    this.stringBytesMax = state.stringBytesMax;
    this.encodingLimits = state.encodingLimits;
    this.configured = state.configured;
  }

  find(key: Key): Entry | undefined {
    const { borrowed } = this.#sources;
    const entry = borrowed.find(key);
    if (entry === undefined || isHidden(key) || (entry.expiresAt === 0 && !isTimed(entry))) return entry;
    const partition = borrowed.partitionOf(key);
    return partition === this.#viewer.partition ? entry : this.#imported(entry, partition);
  }

  /** An entry of another partition is alive, since only its own partition may find that it has expired. */
  #imported(entry: Entry, partition: Partition): Entry {
    const ms = this.#leadOver(partition);
    const shifted = ms === 0 ? entry : shiftedEntry(this.#inOneRecord(entry, partition), ms);
    if (!isPast(shifted.expiresAt, this.now)) return shifted;
    return { value: shifted.value, isCollection: shifted.isCollection, expiresAt: Math.floor(this.now) + 1 };
  }

  /** The times of fields can be shifted only in one record. */
  #inOneRecord(entry: Entry, partition: Partition | undefined, writeSet?: WriteSet): Entry {
    if (!isLargeEntry(entry) || !isTimed(entry)) return entry;
    return (writeSet ?? new WriteSet(new BorrowedView(this.#sources, { ...this.#viewer, partition }))).whole(
      entry,
    );
  }

  #leadOver(partition: Partition): number {
    return this.aheadMs - (this.#sources.borrowed.times.get(partition)?.aheadMs ?? 0);
  }

  /** A command's effects, each by the clock of its own partition. @throws Missing if a written key is not held. */
  effectsOf(writeSet: WriteSet): readonly Effect[] {
    const { borrowed } = this.#sources;
    const own = writeSet.effects.filter(({ key }) => !isHidden(key));
    for (const { key } of own) borrowed.want(key);
    if (borrowed.isWanting) throw MISSING;
    const foreign = own.filter(
      ({ kind, key }) => kind === 'put' && this.#leadOver(borrowed.partitionOf(key)) !== 0,
    );
    if (foreign.length === 0) return writeSet.effects;
    const exported = new WriteSet(writeSet);
    // The shifted times may seem past at this command's clock.
    exported.isFromSource = true;
    for (const effect of foreign)
      if (effect.kind === 'put') {
        const whole = this.#inOneRecord(effect, undefined, writeSet);
        exported.put(effect.key, shiftedEntry(whole, -this.#leadOver(borrowed.partitionOf(effect.key))));
      }
    return [...writeSet.effects, ...exported.effects];
  }

  /** A miss repeats the whole command, so one miss for each look-up would take quadratic time. */
  tryAll(count: number, look: (at: number) => unknown): void {
    const { borrowed } = this.#sources;
    const { pagesRead } = borrowed;
    let misses = 0;
    for (let at = 0; at < count && misses < OWN_KEYS_MAX; at += 1) {
      noteWork();
      borrowed.pagesRead = 0;
      try {
        look(at);
      } catch (error) {
        if (error !== MISSING) throw error;
        misses += 1;
      }
    }
    borrowed.pagesRead = pagesRead;
    if (misses > 0) throw MISSING;
  }

  readonly orderRing = (order: DatabaseOrder): Reply => {
    const { state, keys } = this.#sources;
    const together = state.view?.settings.together?.databases ?? [];
    if (order.kind === 'swap' && together.some((database) => concerns(order, database))) return placedApart;
    keys.hold();
    this.order = order;
    return OK;
  };

  below(changed: Changed): Committed {
    const committed = this.#sources.keys.committed(this.#viewer.match ?? '*');
    for (const [key, effect] of this.#sources.borrowed.changes)
      if (!isHidden(key) && !changed.has(key)) changed.set(key, effect.kind === 'put' ? effect : undefined);
    const viewAt = (partition: Partition): ReadView =>
      new BorrowedView(this.#sources, { ...this.#viewer, partition });
    return { seriesMatching: (args, keys) => this.#sources.series.matches(args, keys, viewAt), ...committed };
  }

  timer(): () => boolean {
    const { state } = this.#sources;
    return state.config.scripts.timer(timeLimitMsOf(state));
  }
}
