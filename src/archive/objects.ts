/**
 * What the objects of an archive hold. Each has a head in JSON and a payload (`io/envelope.ts`), and a name
 * (`io/names.ts`).
 *
 * An archive is a continuous backup: base backups (full copies) plus the write-ahead log. The log is stored as a chain
 * of segments, each of which continues the previous one, its parent.
 *
 *     segment    the entries of all partitions since its parent, byte for byte (`slave/log/entry.ts`),
 *                and the cuts of a ring
 *     part       some records of a base backup, encoded as log entries
 *     manifest   where the log of a base backup begins. It is written last (A8)
 *
 * Times are in milliseconds since 1970, by the archiver's clock (`clock.ts`).
 */
import { SLOTS } from '../common/ids.ts';
import { type Checksum, checksumShape } from '../common/message/archive.ts';
import { REDIS_VERSIONS, type RedisVersion } from '../common/redis-version.ts';
import { integer, list, number, oneOf, optional, record, text } from '../common/wire/shape.ts';
import type { Entry } from '../slave/log/entry.ts';
import type { Interval } from './catalog.ts';

/** How far a partition's log is archived. */
export interface Track {
  readonly epoch: number;
  readonly seq: number;
  /** The epoch at which an operator last reset the partition (a forfeit) or forced a quorum; 0 if never. */
  readonly since: number;
  /** Every entry of this time or earlier is archived (A2). */
  readonly complete: number;
  /** The time of the last archived entry. */
  readonly time: number;
  /** How far the partition's clock was ahead of its owner's wall clock at the time `complete`. */
  readonly aheadMs: number;
  readonly checksum?: Checksum | undefined;
  /** The offset from the partition's clock to the archiver's clock (`Frame.shiftMs`) at the time `complete`. */
  readonly shiftMs?: number | undefined;
}

export const completeOf = (tracks: readonly Track[]): number =>
  tracks.reduce((earliest, { complete }) => Math.min(earliest, complete), Infinity);

/** The time of the last archived entry. */
export const latestOf = (tracks: readonly Track[]): number =>
  tracks.reduce((latest, { time }) => Math.max(latest, time), 0);

/** Log positions of all partitions that together are one instant, and have no part of a round (A13). */
export interface RingCut {
  /** No entry of the cut was written after this time. */
  readonly time: number;
  /** The last entry of each partition. */
  readonly seqs: readonly number[];
}

/** The tolerated difference between clocks. */
export const CLOCK_ERROR_MS_MAX = 2_000;

export const spanning = (one: Interval | undefined, { from, to }: Interval): Interval => ({
  from: Math.min(from, one?.from ?? from),
  to: Math.max(to, one?.to ?? to),
});

/** Describes a run of one partition's log entries that arrived in one reply. */
export interface Frame {
  readonly partition: number;
  readonly bytes: number;
  /**
   * Converts an entry's timestamp from the partition's clock to the archiver's clock. It is added to the timestamp, and
   * the sum is clamped between `from` and `to` (A5).
   */
  readonly shiftMs: number;
  readonly from: number;
  readonly to: number;
}

/** A cluster's users and functions, with one character per byte. Either is absent if the archiver may not read it. */
export interface Settings {
  readonly time: number;
  readonly users?: string | undefined;
  readonly libraries?: readonly string[] | undefined;
  /** The cluster's `--redis-version`, if the archiver has learned it. */
  readonly redisVersion?: RedisVersion | undefined;
}

export interface Head {
  readonly cluster: string;
  /** The data format of the release that wrote the object. It may have entries that earlier releases would misread. */
  readonly level: number;
}

export interface SegmentHead extends Head {
  readonly frames: readonly Frame[];
  /** The partitions' positions at the end of the segment. */
  readonly tracks: readonly Track[];
  /** The cuts that this segment completes, after the last earlier one. Absent for one partition, and in format 1. */
  readonly cuts?: readonly RingCut[] | undefined;
  /** Present after a change of the settings, and repeated periodically. */
  readonly settings?: Settings | undefined;
  /** If the settings changed several times before this segment was written: the earlier versions, oldest first. */
  readonly earlierSettings?: readonly Settings[] | undefined;
  /** A clock has jumped, so entries of this period may have wrong times. */
  readonly misdated?: Interval | undefined;
}

export interface Manifest extends Head {
  /** The partitions' positions before the base backup's first segment. */
  readonly tracks: readonly Track[];
  /** For each partition, the log sequence number as of which its newest part was read (A4). */
  readonly highest: readonly number[];
  readonly settings: Settings;
}

export const timeOfEntry = ({ stamp }: Entry, { shiftMs, from, to }: Frame): number =>
  Math.min(to, Math.max(from, Math.ceil(stamp + shiftMs)));

const whole = integer(0, Number.MAX_SAFE_INTEGER);
const shift = number(-Number.MAX_VALUE, Number.MAX_VALUE);
const words = text(Number.MAX_SAFE_INTEGER);
const head = { cluster: words, level: whole };
const tracks = list(
  record<Track>({
    epoch: whole,
    seq: whole,
    since: whole,
    complete: whole,
    time: whole,
    aheadMs: whole,
    checksum: optional(checksumShape),
    shiftMs: optional(shift),
  }),
  SLOTS,
);
const settings = record<Settings>({
  time: whole,
  users: optional(words),
  libraries: optional(list(words, Infinity)),
  redisVersion: optional(oneOf(...REDIS_VERSIONS)),
});
const frame = record<Frame>({
  partition: whole,
  bytes: whole,
  shiftMs: shift,
  from: whole,
  to: whole,
});

export const partShape = record<Head>(head);

export const segmentShape = record<SegmentHead>({
  ...head,
  frames: list(frame, Infinity),
  tracks,
  cuts: optional(list(record<RingCut>({ time: whole, seqs: list(whole, SLOTS) }), Infinity)),
  settings: optional(settings),
  earlierSettings: optional(list(settings, Infinity)),
  misdated: optional(record<Interval>({ from: whole, to: whole })),
});

export const manifestShape = record<Manifest>({ ...head, tracks, highest: list(whole, SLOTS), settings });
