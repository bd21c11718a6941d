/**
 * Tails the logs of all partitions, until one of them has a gap.
 *
 *     locating: each owner reports the end of its log ──► following ──► gap: entries are gone, or a partition was reset
 *
 * The follower builds requests and handles their replies, which may be late, repeated or missing. The caller decides
 * when to ask.
 *
 * Invariants
 *   1. Each accepted entry directly follows the previous entry of its partition (A1).
 *   2. Once a partition's log is declared complete up to a time, all further entries are dated later (A2, A5).
 */
import type {
  ArchiveReply,
  ArchiveView,
  LogReply,
  LogHead,
  LogPosition,
  Question,
} from '../common/message/archive.ts';
import type { Interval } from './catalog.ts';
import { clamped } from './clock.ts';
import { checkNext, entriesIn, framesIn } from './entries.ts';
import { CLOCK_ERROR_MS_MAX, type Frame, spanning, timeOfEntry, type Track } from './objects.ts';
import { Routes } from './routes.ts';

const REPLY_BYTES = 1 << 20;

export interface Exchange {
  readonly slave: string;
  readonly question: Question;
  readonly reply: ArchiveReply;
  readonly entries: Buffer;
  /** When the request was sent, and when its reply arrived. */
  readonly askedAt: number;
  readonly heardAt: number;
}

/** The contents of one segment: everything received since the previous call of `cut`. */
export interface Cut {
  readonly frames: readonly Frame[];
  readonly payload: readonly Buffer[];
  readonly tracks: readonly Track[];
  readonly misdated: Interval | undefined;
}

const UNKNOWN: Track = { epoch: 0, seq: 0, since: 0, complete: 0, time: 0, aheadMs: 0 };

export const positionsOf = (tracks: readonly Track[]): readonly LogPosition[] =>
  tracks.map(({ epoch, seq }, partition) => ({ partition, epoch, seq }));

export class LogTailer {
  readonly cluster: string;
  readonly routes: Routes;
  /** The reason for the gap that has ended this follower, if any. */
  gap: string | undefined;
  /** The size of the entries since the last cut. */
  bytes = 0;
  /** When the starting positions were found. The follower receives every entry written after this time. */
  locatedAt = 0;
  readonly #tracks: Track[];
  #unlocated: number;
  #frames: Frame[] = [];
  #payload: Buffer[] = [];
  #misdated: Interval | undefined;
  /** For each slave, the index of the partition that came first in its last request. */
  readonly #asked = new Map<string, number>();

  /**
   * Resumes from `tracks`, which say how far each partition's log is archived. Without them, begins at the current end
   * of the logs.
   */
  constructor(view: ArchiveView, tracks?: readonly Track[]) {
    this.cluster = view.cluster;
    this.routes = new Routes(view);
    this.#tracks = view.members.map((_, partition) => tracks?.[partition] ?? UNKNOWN);
    this.#unlocated = tracks === undefined ? view.members.length : 0;
  }

  get isLocated(): boolean {
    return this.#unlocated === 0;
  }

  get tracks(): readonly Track[] {
    return this.#tracks;
  }

  /** The next request for a slave, or undefined if nothing is needed from it now. */
  questionFor(slave: string): Question | undefined {
    const all = positionsOf(this.#tracks).filter(({ partition }) => this.routes.slaveOf(partition) === slave);
    if (all.length === 0 || this.gap !== undefined) return undefined;
    // Rotate the partitions, since the first ones may fill the reply.
    const first = ((this.#asked.get(slave) ?? 0) + 1) % all.length;
    this.#asked.set(slave, first);
    const after = [...all.slice(first), ...all.slice(0, first)];
    return { cluster: this.cluster, log: { after, bytes: this.isLocated ? REPLY_BYTES : 0 } };
  }

  /**
   * Handles a slave's reply, and returns whether the slave has more entries.
   * @throws ArchiveError if the entries are invalid. They are then discarded.
   */
  onReply(exchange: Exchange): boolean {
    const { slave, question, reply, entries, heardAt } = exchange;
    const asked = new Map(question.log?.after.map((position) => [position.partition, position]));
    const isLocating = question.log?.bytes === 0;
    let hasMore = false;
    for (const [item, bytes] of framesIn(reply.log ?? [], entries)) {
      const track = this.#tracks[item.partition];
      if (track === undefined || this.gap !== undefined) continue;
      if (isLocating) this.#locate(exchange, item);
      else if (isAt(track, asked.get(item.partition))) {
        this.#take(exchange, item, { track, bytes });
        hasMore ||= item.hasMore;
        if (this.routes.onReply(slave, item, heardAt))
          this.gap ??= `no server has the log of partition ${item.partition} after entry ${track.seq} any more`;
      }
    }
    return hasMore;
  }

  onFailure(slave: string, { log }: Question): void {
    for (const { partition } of log?.after ?? []) this.routes.onFailure(slave, partition);
  }

  cut(): Cut {
    const cut = {
      frames: this.#frames,
      payload: this.#payload,
      tracks: [...this.#tracks],
      misdated: this.#misdated,
    };
    this.#misdated = undefined;
    this.#frames = [];
    this.#payload = [];
    this.bytes = 0;
    return cut;
  }

  /**
   * Records the end of a partition's log as its starting position, and keeps updating it until all partitions have one.
   */
  #locate({ slave, askedAt, heardAt }: Exchange, { partition, head }: LogReply): void {
    if (head === undefined) return this.routes.onFailure(slave, partition);
    if (this.isLocated) return;
    if (this.#tracks[partition] === UNKNOWN) this.#unlocated -= 1;
    const { epoch, seq, since, aheadMs } = head;
    this.locatedAt = Math.max(this.locatedAt, heardAt);
    this.#tracks[partition] = { epoch, seq, since, aheadMs, complete: askedAt, time: 0 };
  }

  #take(exchange: Exchange, item: LogReply, { track, bytes }: { track: Track; bytes: Buffer }): void {
    const { partition, head, isFound, hasMore } = item;
    if (head !== undefined && head.since !== track.since) {
      this.gap = `partition ${partition} was forfeited, or the quorum forced`;
      return;
    }
    const frame = frameOf(exchange, item, track);
    const next = bytes.length === 0 ? track : this.#append(frame, track, bytes);
    const isComplete = head !== undefined && isFound && !hasMore;
    this.#tracks[partition] = isComplete
      ? { ...completed(next, head, exchange.askedAt), shiftMs: frame.shiftMs }
      : next;
  }

  #append(frame: Frame, track: Track, bytes: Buffer): Track {
    let { time } = track;
    let last: Pick<Track, 'epoch' | 'seq'> = track;
    for (const entry of entriesIn(bytes)) {
      checkNext(entry, frame.partition, last);
      time = Math.max(time, timeOfEntry(entry, frame));
      last = entry;
    }
    // If the partition's clock has jumped, it is unknown which entries came before the jump. Their true times are still
    // between `frame.from` and `frame.to`, so that period is marked as misdated.
    const jumpMs = Math.abs(frame.shiftMs - (track.shiftMs ?? frame.shiftMs));
    if (Math.min(jumpMs, frame.to - frame.from) > CLOCK_ERROR_MS_MAX)
      this.#misdated = spanning(this.#misdated, frame);
    this.#frames.push(frame);
    this.#payload.push(bytes);
    this.bytes += bytes.length;
    return { ...track, epoch: last.epoch, seq: last.seq, time };
  }
}

const isAt = ({ epoch, seq }: Track, position: LogPosition | undefined): boolean =>
  epoch === position?.epoch && seq === position.seq;

/**
 * Builds the header (frame) for one partition's entries in a reply. `shiftMs` converts their timestamps to the
 * archiver's clock: it is the smallest shift that puts the partition's reported time between the sending of the request
 * and the arrival of the reply.
 */
function frameOf({ askedAt, heardAt }: Exchange, { partition, bytes, clock }: LogReply, track: Track): Frame {
  const from = Math.max(track.complete + 1, track.time);
  const shiftMs = Math.round(clamped(clock, askedAt, heardAt) - clock);
  return { partition, bytes, shiftMs, from, to: Math.max(from, heardAt) };
}

const completed = (track: Track, { aheadMs, checksum }: LogHead, askedAt: number): Track => ({
  ...track,
  complete: Math.max(track.complete, askedAt),
  aheadMs,
  checksum: checksum && { seq: checksum.seq, count: checksum.count, digest: checksum.digest },
});
