/**
 * Group commit for closed-loop clients, which write again as soon as they get a reply. Without coordination they drift
 * into several batches, and each batch costs a commit at every replica. So their writes are held briefly, and sent
 * together as one *commit group*.
 *
 *     arrive ─► held ─► all expected clients have written, or deadline ─► release ─► away ─► answered ─► arrive …
 *
 * A client "returns" when it sends its next write, and becomes a *member* of the group after many prompt returns. Other
 * clients are neither delayed nor waited for. A group waits for all members whose last round trip predicts a return
 * in time, for at most twice a held write's last latency. It stops waiting once a member's write turns out to be
 * slow, so that a slow slave does not set the pace of other slaves' clients. The caller holds the commands; this module
 * only decides when to send them.
 *
 * Invariants
 *   1. No write is held for longer than twice what its client's last write took, apart from the lateness of a timer.
 *   2. After `mustWait` has returned true, a timer stays set until the writes are released.
 */
import type { Clock } from './runner.ts';
import { after, FOREVER, type Instant, later, LONG_AGO, sooner } from './time.ts';

export interface CommitGroupLimits {
  /** The minimum number of members. Fewer clients save too little by waiting for each other. */
  readonly membersMin: number;
  /** The score from which a client is a member. Each prompt return adds one, up to twice this value. */
  readonly memberScore: number;
  /** A return is prompt if the time between two writes is at most this multiple of the first write's latency. */
  readonly roundTripFactor: number;
}

const GROUP_LIMITS: CommitGroupLimits = { membersMin: 8, memberScore: 8, roundTripFactor: 2.5 };

/** A member's write is slow once it has taken this multiple of a held write's last latency. */
const SLOW_FACTOR = 1.5;

/** The longest time that a write is held. */
const HELD_MS_MAX = 20;

/** The maximum number of members that a group waits for. With more clients, commits are large enough anyway. */
const AWAY_MAX = 512;

/** The amount by which a client's score drops when its next write comes late. */
const LATE_PENALTY = 3;

export interface CommitGroupOptions {
  readonly clock: Pick<Clock, 'now' | 'after'>;
  readonly groupLimits?: CommitGroupLimits | undefined;
}

/** What is remembered of one client's writes. */
export class GroupWriter {
  /** The number of unanswered writes. */
  open = 0;
  isHeld = false;
  /** Whether the current group waits for this client. */
  isExpected = false;
  score = 0;
  sentAt = LONG_AGO;
  /**
   * `tookMs` is the latency of the client's last write. `roundTripMs` is the time from sending its second-to-last write
   * until its last write arrived here.
   */
  tookMs = 0;
  roundTripMs = 0;
}

export class CommitGroup {
  readonly #clock: CommitGroupOptions['clock'];
  readonly #limits: CommitGroupLimits;
  readonly #onDeadline: () => void;
  #held: GroupWriter[] = [];
  /** The members whose writes were released, and whose next write has not arrived yet. */
  readonly #away = new Set<GroupWriter>();
  #releasedAt = LONG_AGO;
  /** The earliest times until which a held write waits for other members' replies, and for their next writes. */
  #repliesDue = FOREVER;
  #deadline = FOREVER;
  /** How many of the members in `#away` should be back by the deadline. Undefined if they must be recounted. */
  #expected: number | undefined;
  /** How many of the expected members have no reply yet. */
  #unanswered = 0;
  #cancelTimer: (() => void) | undefined;

  /** `onDeadline` must send the held writes, and call `release`. */
  constructor({ clock, groupLimits = GROUP_LIMITS }: CommitGroupOptions, onDeadline: () => void) {
    this.#clock = clock;
    this.#limits = groupLimits;
    this.#onDeadline = onDeadline;
  }

  /** Records the arrival of a write. Returns whether the write belongs to the group, and so may be held. */
  arrive(writer: GroupWriter, now: Instant): boolean {
    writer.open += 1;
    if (writer.open > 1) return writer.isHeld;
    const { memberScore, roundTripFactor } = this.#limits;
    const { score, tookMs } = writer;
    const wasAway = score >= memberScore && this.#away.delete(writer);
    if (wasAway && writer.isExpected && this.#expected !== undefined) this.#expected -= 1;
    writer.isExpected = false;
    writer.roundTripMs = now - writer.sentAt;
    writer.sentAt = now;
    const isPrompt = writer.roundTripMs <= roundTripFactor * tookMs;
    writer.score = isPrompt ? Math.min(2 * memberScore, score + 1) : Math.max(0, score - LATE_PENALTY);
    writer.isHeld = writer.score >= memberScore;
    if (writer.isHeld) this.#hold(writer, now);
    return writer.isHeld;
  }

  #hold(writer: GroupWriter, now: Instant): void {
    this.#held.push(writer);
    const repliesDue = after(this.#releasedAt, SLOW_FACTOR * writer.tookMs);
    const deadline = after(now, Math.min(HELD_MS_MAX, 2 * writer.tookMs));
    if (repliesDue >= this.#repliesDue && deadline >= this.#deadline) return;
    this.#repliesDue = sooner(this.#repliesDue, repliesDue);
    this.#deadline = sooner(this.#deadline, deadline);
    this.#expected = undefined;
  }

  /** Whether the held writes should wait for more members. */
  mustWait(now: Instant): boolean {
    const held = this.#held.length;
    if (held === 0 || now >= this.#deadline) return false;
    if (this.#expected === undefined) this.#stopTimer();
    this.#expected ??= this.#countExpected(now);
    if (this.#expected === 0 || held + this.#expected < this.#limits.membersMin) return false;
    if (now >= this.#repliesDue && this.#unanswered > 0) return false;
    const until = now < this.#repliesDue ? sooner(this.#repliesDue, this.#deadline) : this.#deadline;
    this.#cancelTimer ??= this.#clock.after(Math.ceil(until - now), () => {
      this.#cancelTimer = undefined;
      if (!this.mustWait(later(until, this.#clock.now()))) this.#onDeadline();
    });
    return true;
  }

  /**
   * Counts the members that should return by the deadline. Drops members that are absent for twice their round trip.
   */
  #countExpected(now: Instant): number {
    let count = 0;
    this.#unanswered = 0;
    for (const writer of this.#away) {
      const { sentAt, roundTripMs } = writer;
      const isGone = now - sentAt > 2 * Math.min(roundTripMs, 2 * HELD_MS_MAX);
      if (isGone) this.#away.delete(writer);
      writer.isExpected = !isGone && sentAt + roundTripMs <= this.#deadline;
      this.#unanswered += Number(writer.isExpected && writer.open > 0);
      count += Number(writer.isExpected);
    }
    return count;
  }

  #stopTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /** Call this whenever writes are sent. All held writes must be sent with them. */
  release(): void {
    if (this.#held.length === 0) return;
    this.#stopTimer();
    const now = (this.#releasedAt = this.#clock.now());
    for (const writer of this.#held) {
      writer.isHeld = writer.isExpected = false;
      writer.sentAt = now;
      if (this.#away.size < AWAY_MAX) this.#away.add(writer);
    }
    this.#held = [];
    this.#repliesDue = this.#deadline = FOREVER;
    this.#expected = undefined;
  }

  answered(writer: GroupWriter, now: Instant): void {
    writer.open -= 1;
    if (writer.open > 0) return;
    writer.tookMs = now - writer.sentAt;
    this.#unanswered -= Number(writer.isExpected);
  }
}
