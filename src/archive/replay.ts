/**
 * Rebuilds all partitions as of one time: the parts of a base backup, and then its log.
 *
 * Records are stored as a slave stores them. So their count and digest can be compared with the owners' checkpoints
 * (A9).
 *
 * A ring is replayed up to one of its cuts (A13). Where the archive has none, as in those of 0.5.0, each log ends by
 * its clock. If that tears a transaction of 0.5.0, the archive is replayed again, up to a consistent cut.
 */
import { type Key, partition as partitionAt } from '../common/ids.ts';
import type { Checksum } from '../common/message/archive.ts';
import { Deque } from '../common/util/deque.ts';
import { EMPTY } from '../common/util/empty.ts';
import { effectsOf, type Entry, isFlush } from '../slave/log/entry.ts';
import { type LoggedEffect, patched } from '../slave/log/patch.ts';
import { dataKey, dataSpan, firstIdOf, restOfName, type TableId } from '../slave/log/store-layout.ts';
import { digestOf, encodeRecord, type StoredValue, valueIn } from '../slave/tables/record.ts';
import { checkNext, entriesIn, framesIn } from './entries.ts';
import { ArchiveError } from './error.ts';
import {
  CLOCK_ERROR_MS_MAX,
  type Frame,
  type Manifest,
  type RingCut,
  type SegmentHead,
  type Settings,
  timeOfEntry,
  type Track,
} from './objects.ts';
import type { StoreSnapshot, WritableTree } from '../storage/table-store.ts';
import { type ConsistentCut, CutFinder } from './consistent-cut.ts';

export type Scratch = Pick<StoreSnapshot, 'get' | 'range'> & WritableTree;

/**
 * The number of recent checksums kept across all partitions. A history is needed because an owner reports its checksum
 * for a log position several seconds later.
 */
const CHECKSUMS_MAX = 1 << 19;

/** A dump has every write that was acknowledged this long before its time. */
const BEHIND_MS_MAX = 1_000;

const CLEARED_AT_ONCE = { records: 4_096, bytes: 4 << 20 };

class ReplayedTable {
  readonly id: TableId;
  position: Pick<Track, 'epoch' | 'seq'>;
  aheadMs: number;
  /** The stamp of the latest entry, by the partition's clock. */
  stamp = 0;
  /**
   * `lastStamp` is the timestamp of the log entry at `position`, if that entry was replayed. `time` is a time by which
   * the entry had been written.
   */
  lastStamp: number | undefined;
  time: number;
  /** Whether the log has passed the target time. */
  isOver = false;
  count = 0;
  digest = 0;
  /** The table's checksum after each recent entry, starting when the log has caught up with the base backup's parts. */
  readonly checksums = new Deque<Checksum>();

  constructor(partition: number, track: Track) {
    this.id = firstIdOf(partitionAt(partition));
    this.position = track;
    this.aheadMs = track.aheadMs;
    this.time = Math.max(track.time, track.complete);
  }

  note(record: Buffer, more: 1 | -1): void {
    this.count += more;
    this.digest = (this.digest + more * digestOf(record)) >>> 0;
  }
}

export class Replay {
  readonly tables: readonly Pick<
    ReplayedTable,
    'id' | 'aheadMs' | 'stamp' | 'position' | 'count' | 'digest'
  >[];
  settings: Settings;
  /** Whether a clock jumped around the target time. */
  isMisdated = false;
  /** Whether the cut lacks a write from well before the target time. */
  isBehind = false;
  /** Whether the logs end by their clocks, although they may have rounds. */
  isByClocks = false;
  /** The ring's cut at which the logs end, if they do. */
  readonly ringCut: RingCut | undefined;
  /** The partitions that were compared with a checkpoint, and those that differed from one. */
  readonly compared = new Set<number>();
  readonly differing = new Set<number>();
  readonly #tables: readonly ReplayedTable[];
  readonly #store: Scratch;
  readonly #manifest: Manifest;
  readonly #at: number;
  readonly #finder: CutFinder;
  #cut: ConsistentCut | undefined;

  /** If `cut` is given, the logs end there instead of at the time `at`. */
  constructor(store: Scratch, manifest: Manifest, at: number, cut?: ConsistentCut | RingCut) {
    this.ringCut = cut !== undefined && 'time' in cut ? cut : undefined;
    this.#cut = cut && { isTorn: false, ...cut };
    this.#finder = new CutFinder(manifest.highest, at);
    this.#store = store;
    this.#manifest = manifest;
    this.#at = at;
    this.settings = manifest.settings;
    this.tables = this.#tables = manifest.tracks.map(
      (track, partition) => new ReplayedTable(partition, track),
    );
  }

  /** Loads a part of the base backup. All parts must be loaded before the first segment. */
  takePart(payload: Buffer): void {
    for (const entry of entriesIn(payload)) {
      this.#finder.takePart(entry);
      this.#apply(this.#tableOf(entry.partition), entry);
    }
  }

  /**
   * Replays a segment, skipping entries that an earlier segment had.
   * @throws ArchiveError if the remaining entries do not continue the log.
   */
  takeSegment(head: SegmentHead, payload: Buffer): void {
    const { frames, tracks, cuts, misdated } = head;
    for (const [partition, table] of this.#tables.entries()) this.#remember(partition, table);
    for (const [frame, bytes] of framesIn(frames, payload)) this.#takeFrame(frame, bytes);
    for (const [partition, track] of tracks.entries()) this.#check(partition, track);
    this.#takeSettings(head);
    this.isByClocks ||= cuts !== undefined && this.ringCut === undefined;
    this.isMisdated ||= misdated !== undefined && misdated.from < this.#at && this.#at <= misdated.to;
  }

  /**
   * @throws ArchiveError if a partition's log was not replayed as far as its base backup's parts, so that it may hold
   * data from after the target time; or if it ends before the ring's cut.
   */
  end(): void {
    const early = this.#tables.findIndex((table, partition) => !this.#isExact(partition, table));
    if (early >= 0) throw new ArchiveError(`the log of partition ${early} ends before its base backup does`);
    const short =
      this.ringCut?.seqs.findIndex((seq, partition) => seq !== this.#tableOf(partition).position.seq) ?? -1;
    if (short >= 0) throw new ArchiveError(`the log of partition ${short} ends before its cut`);
  }

  /** After `end`: the cut that another replay must reach, or undefined if this one has ended at it. */
  betterCut(): ConsistentCut | undefined {
    const reached = this.#tables.map(({ position }) => position.seq);
    const cut = (this.#cut ??= this.#finder.cutNear(reached));
    return cut.seqs.every((seq, partition) => seq === reached[partition]) ? undefined : cut;
  }

  /** After `betterCut`: whether the archive lacks a step of a transaction that cannot be left out. */
  get isTorn(): boolean {
    return this.#cut?.isTorn === true;
  }

  #takeSettings({ settings, earlierSettings = [] }: SegmentHead): void {
    for (const one of settings === undefined ? [] : [...earlierSettings, settings])
      if (this.settings.time <= one.time && one.time <= this.#at) this.settings = one;
  }

  #tableOf(partition: number): ReplayedTable {
    const table = this.#tables[partition];
    if (table === undefined) throw new ArchiveError(`the base backup has no partition ${partition}`);
    return table;
  }

  #isExact(partition: number, { position }: ReplayedTable): boolean {
    return position.seq >= (this.#manifest.highest[partition] ?? Infinity);
  }

  #takeFrame(frame: Frame, bytes: Buffer): void {
    const { partition } = frame;
    const table = this.#tableOf(partition);
    const last = this.#cut?.seqs[partition];
    for (const entry of entriesIn(bytes)) {
      if (isRepeated(entry, table)) continue;
      this.#finder.takeEntry(entry, timeOfEntry(entry, frame));
      table.isOver ||= last === undefined ? timeOfEntry(entry, frame) > this.#at : entry.seq > last;
      this.isBehind ||=
        table.isOver && this.ringCut !== undefined && timeOfEntry(entry, frame) < this.#at - BEHIND_MS_MAX;
      if (table.isOver) continue;
      checkNext(entry, partition, table.position);
      this.#apply(table, entry);
      table.position = { epoch: entry.epoch, seq: entry.seq };
      table.lastStamp = entry.stamp;
      table.time = timeOfEntry(entry, frame);
      this.#remember(partition, table);
    }
  }

  #apply(table: ReplayedTable, entry: Entry): void {
    table.stamp = Math.max(table.stamp, entry.stamp);
    if (isFlush(entry)) this.#clear(table);
    for (const effect of effectsOf(entry).slice(isFlush(entry) ? 1 : 0)) this.#write(table, effect);
  }

  #write(table: ReplayedTable, effect: LoggedEffect): void {
    const place = dataKey(table.id, effect.key);
    const before = this.#store.get(place);
    if (before !== undefined) table.note(before, -1);
    if (effect.kind === 'delete') return this.#store.remove(place);
    const old = (): Buffer => (before === undefined ? EMPTY : valueIn(place, before).value);
    const { value, expiresAt } = effect;
    const stored =
      effect.kind === 'put' ? effect : { value: patched(old(), value), isCollection: false, expiresAt };
    this.#put(table, place, { key: effect.key, stored });
  }

  #put(table: ReplayedTable, place: Buffer, { key, stored }: { key: Key; stored: StoredValue }): void {
    const record = encodeRecord(place, stored, restOfName(key));
    table.note(record, 1);
    this.#store.put(place, record);
  }

  #clear(table: ReplayedTable): void {
    const { from, to } = dataSpan(table.id);
    for (;;) {
      const records = this.#store.range(from, to, CLEARED_AT_ONCE);
      if (records.length === 0) break;
      for (const { key } of records) this.#store.remove(key);
    }
    table.count = table.digest = 0;
  }

  #remember(partition: number, table: ReplayedTable): void {
    const { checksums, position, count, digest } = table;
    if (!this.#isExact(partition, table) || checksums.last?.seq === position.seq) return;
    checksums.push({ seq: position.seq, count, digest });
    if (checksums.length > CHECKSUMS_MAX / this.#tables.length) checksums.shift();
  }

  #check(partition: number, { seq, since, complete, aheadMs, checksum }: Track): void {
    const table = this.#tableOf(partition);
    if (since !== this.#manifest.tracks[partition]?.since)
      throw new ArchiveError(
        `partition ${partition} was forfeited, or the quorum forced, after the base backup`,
      );
    if (!table.isOver && table.position.seq < seq)
      throw new ArchiveError(`the log of partition ${partition} lacks entries before ${seq}`);
    if (seq < table.position.seq && complete > table.time + CLOCK_ERROR_MS_MAX) throw diverged(partition);
    if (complete <= this.#at) table.aheadMs = aheadMs;
    if (checksum !== undefined) this.#compare(partition, table, checksum);
  }

  #compare(partition: number, { checksums }: ReplayedTable, checksum: Checksum): void {
    while (checksums.length > 1 && (checksums.at(0)?.seq ?? 0) < checksum.seq) checksums.shift();
    const ours = checksums.at(0);
    if (ours?.seq !== checksum.seq) return;
    this.compared.add(partition);
    if (ours.count !== checksum.count || ours.digest !== checksum.digest) this.differing.add(partition);
  }
}

/**
 * The error for conflicting archived logs. They can arise when an operator forces a cluster to continue without its
 * majority, which may roll a log back.
 */
const diverged = (partition: number): ArchiveError =>
  new ArchiveError(`two archivers have different logs of partition ${partition}`);

/** Whether the entry was replayed already. @throws ArchiveError if a different entry was replayed at its position. */
function isRepeated(entry: Entry, { position, lastStamp = entry.stamp }: ReplayedTable): boolean {
  if (entry.seq > position.seq) return false;
  const isSame = entry.epoch === position.epoch && entry.stamp === lastStamp;
  if (entry.epoch > position.epoch || (entry.seq === position.seq && !isSame))
    throw diverged(entry.partition);
  return true;
}
