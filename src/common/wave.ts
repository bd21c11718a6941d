/**
 * Group commit for clients that write again as soon as they are answered. Left alone, they fall into several groups, and each group
 * costs a commit at every replica. So the writes of such clients wait for each other, and leave as one *wave*.
 *
 *     arrive ─► held ─► all that are expected are back, or the deadline ─► release ─► away ─► answered ─► arrive …
 *
 * A client is a member after many prompt returns, so independent clients are neither held nor expected. A member is expected only if
 * its last round trip would bring it back before the deadline, so nobody waits for the clients of a slow slave. The caller keeps the
 * commands; this only says when they go.
 *
 * Invariants
 *   1. No write is held for longer than its client's last write took, apart from the lateness of a timer.
 *   2. While `mustWait` has said yes and nothing is released, a timer is set.
 */
import type { Clock } from './runner.ts';
import { after, FOREVER, type Instant, LONG_AGO } from './time.ts';

export interface WaveLimits {
  /** The minimum number of members. Fewer clients save too little by waiting for each other. */
  readonly membersMin: number;
  /** The score from which a client is a member. Each prompt return adds one, up to twice this value. */
  readonly memberScore: number;
  /** A return is prompt if the time between two writes is at most this multiple of the first write's latency. */
  readonly roundTripFactor: number;
}

const WAVE_LIMITS: WaveLimits = { membersMin: 8, memberScore: 8, roundTripFactor: 2.5 };

/** A wave with this many writes is released at once, since they are worth a commit of their own. */
export const WAVE_WRITES_MAX = 128;

/** The longest time that a write is held. */
const HELD_MS_MAX = 20;

/** A wave expects at most this many members back. More clients fill their commits without waiting. */
const AWAY_MAX = 4 * WAVE_WRITES_MAX;

/** What a late return takes from a client's score. */
const LATE_PENALTY = 3;

export interface WaveOptions {
  readonly clock: Pick<Clock, 'now' | 'after'>;
  readonly waveLimits?: WaveLimits | undefined;
}

/** What is remembered of one client's writes. */
export class Writer {
  /** The number of unanswered writes. */
  open = 0;
  isHeld = false;
  /** Whether the current wave waits for this client. */
  isExpected = false;
  score = 0;
  sentAt = LONG_AGO;
  /**
   * `tookMs` runs from sending the last write to its answer; `roundTripMs` from sending the write before to the arrival
   * of the last.
   */
  tookMs = 0;
  roundTripMs = 0;
}

export class Wave {
  readonly #clock: WaveOptions['clock'];
  readonly #limits: WaveLimits;
  readonly #onDeadline: () => void;
  #held: Writer[] = [];
  /** The members that were released and are not back. */
  readonly #away = new Set<Writer>();
  /** The earliest deadline of the held writes. */
  #deadline = FOREVER;
  /** How many of the members in `#away` should be back by the deadline. Undefined if they must be recounted. */
  #expected: number | undefined;
  #cancelTimer: (() => void) | undefined;

  /** `onDeadline` must send the held writes on, and so lead to `release`. */
  constructor({ clock, waveLimits = WAVE_LIMITS }: WaveOptions, onDeadline: () => void) {
    this.#clock = clock;
    this.#limits = waveLimits;
    this.#onDeadline = onDeadline;
  }

  /** Notes a write. Returns whether it belongs to the wave. */
  arrive(writer: Writer, now: Instant): boolean {
    writer.open += 1;
    if (writer.open > 1) return writer.isHeld;
    const { memberScore, roundTripFactor } = this.#limits;
    const { score, tookMs } = writer;
    const wasAway = score >= memberScore && this.#away.delete(writer);
    if (wasAway && writer.isExpected && this.#expected !== undefined) this.#expected -= 1;
    writer.roundTripMs = now - writer.sentAt;
    writer.sentAt = now;
    const isPrompt = writer.roundTripMs <= roundTripFactor * tookMs;
    writer.score = isPrompt ? Math.min(2 * memberScore, score + 1) : Math.max(0, score - LATE_PENALTY);
    writer.isHeld = writer.score >= memberScore;
    if (writer.isHeld) this.#hold(writer, after(now, Math.min(HELD_MS_MAX, tookMs)));
    return writer.isHeld;
  }

  #hold(writer: Writer, deadline: Instant): void {
    this.#held.push(writer);
    if (deadline >= this.#deadline) return;
    this.#deadline = deadline;
    this.#expected = undefined;
  }

  /** Whether the held writes should wait for more members. */
  mustWait(now: Instant): boolean {
    const held = this.#held.length;
    if (held === 0 || now >= this.#deadline) return false;
    if (this.#expected === undefined) this.#stopTimer();
    this.#expected ??= this.#countExpected(now);
    if (this.#expected === 0 || held + this.#expected < this.#limits.membersMin) return false;
    this.#cancelTimer ??= this.#clock.after(Math.ceil(this.#deadline - now), () => {
      this.#cancelTimer = undefined;
      this.#onDeadline();
    });
    return true;
  }

  /** Also forgets members that have been away for two of their round trips. */
  #countExpected(now: Instant): number {
    let count = 0;
    for (const writer of this.#away) {
      const { sentAt, roundTripMs } = writer;
      const isGone = now - sentAt > 2 * Math.min(roundTripMs, 2 * HELD_MS_MAX);
      if (isGone) this.#away.delete(writer);
      writer.isExpected = !isGone && sentAt + roundTripMs <= this.#deadline;
      count += Number(writer.isExpected);
    }
    return count;
  }

  #stopTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /** To be called whenever writes are sent on. The held ones must be among them. */
  release(): void {
    if (this.#held.length === 0) return;
    this.#stopTimer();
    const now = this.#clock.now();
    for (const writer of this.#held) {
      writer.isHeld = false;
      writer.sentAt = now;
      if (this.#away.size < AWAY_MAX) this.#away.add(writer);
    }
    this.#held = [];
    this.#deadline = FOREVER;
    this.#expected = undefined;
  }

  answered(writer: Writer, now: Instant): void {
    writer.open -= 1;
    if (writer.open === 0) writer.tookMs = now - writer.sentAt;
  }
}
