/**
 * Group commit for clients that write again as soon as they are answered. Left alone, they fall into several groups, and each group
 * costs a commit at every replica. So the writes of such clients wait until most of them are back, and leave as one *wave*.
 *
 *     arrive ─► held ─► nine tenths are back, or the others are overdue ─► release ─► away ─► answered ─► arrive …
 *
 * A client is a member only after many prompt returns in a row. So independent clients never wait, and nobody waits for them, or
 * for the clients of a slow slave. The caller keeps the commands; this only says when they go.
 *
 * Invariant: while `mustWait` has said yes and nothing is released, a timer is set. It ends within `ROUND_TRIP_MS_MAX`.
 */
import type { Clock } from './runner.ts';
import { type Instant, LONG_AGO } from './time.ts';

export interface WaveLimits {
  /** Fewer clients save too little to wait for each other. */
  readonly membersMin: number;
  /** A prompt return adds one to a client's score, up to twice this. From this score on, it is a member. */
  readonly memberScore: number;
  /** A client is late if it is not back within so many times the latency of the quick writes. */
  readonly roundTripFactor: number;
}

const WAVE_LIMITS: WaveLimits = { membersMin: 8, memberScore: 8, roundTripFactor: 4 };

/** So many writes are worth a commit of their own. */
export const WAVE_WRITES_MAX = 128;

const RETURNED_SHARE = 0.9;

/** A client is also late after this time. */
const ROUND_TRIP_MS_MAX = 40;

/** What a late return takes from a client's score. */
const LATE_PENALTY = 3;

/** Each write moves the estimate of the quick writes' latency by one of these factors. So it settles where a sixth are quicker. */
const RISE = 1 + 1 / 128;
const FALL = 1 - 5 / 128;
const QUICK_MS_MIN = 0.05;

export interface WaveOptions {
  readonly clock: Pick<Clock, 'now' | 'after'>;
  readonly waveLimits?: WaveLimits | undefined;
}

/** What is remembered of one client's writes. */
export class Writer {
  /** How many of them are not answered. */
  open = 0;
  isHeld = false;
  score = 0;
  sentAt = LONG_AGO;
}

export class Wave {
  readonly #clock: WaveOptions['clock'];
  readonly #limits: WaveLimits;
  readonly #onOverdue: () => void;
  #held: Writer[] = [];
  /** The members that were released and are not back, the earliest first. */
  readonly #away = new Set<Writer>();
  #releasedAt = LONG_AGO;
  #quickMs = 1;
  #cancelTimer: (() => void) | undefined;

  /** `onOverdue` must send the held writes on, and so lead to `release`. */
  constructor({ clock, waveLimits = WAVE_LIMITS }: WaveOptions, onOverdue: () => void) {
    this.#limits = waveLimits;
    this.#clock = clock;
    this.#onOverdue = onOverdue;
  }

  get #roundTripMsMax(): number {
    return Math.min(ROUND_TRIP_MS_MAX, this.#limits.roundTripFactor * this.#quickMs);
  }

  /** Notes a write. Returns whether it belongs to the wave. */
  arrive(writer: Writer, now: Instant): boolean {
    writer.open += 1;
    if (writer.open > 1) return writer.isHeld;
    const { sentAt, score } = writer;
    const { memberScore } = this.#limits;
    const isPrompt = now - sentAt <= this.#roundTripMsMax;
    if (score >= memberScore) this.#away.delete(writer);
    writer.score = isPrompt ? Math.min(2 * memberScore, score + 1) : Math.max(0, score - LATE_PENALTY);
    writer.sentAt = now;
    writer.isHeld = writer.score >= memberScore;
    if (writer.isHeld) this.#held.push(writer);
    return writer.isHeld;
  }

  /** Whether the held writes should wait for more members. */
  mustWait(now: Instant): boolean {
    const held = this.#held.length;
    if (held === 0) return false;
    this.#forgetOverdue(now);
    const members = held + this.#away.size;
    if (members < this.#limits.membersMin || held >= RETURNED_SHARE * members) return false;
    this.#cancelTimer ??= this.#clock.after(Math.ceil(this.#releasedAt + this.#roundTripMsMax - now), () => {
      this.#cancelTimer = undefined;
      this.#onOverdue();
    });
    return true;
  }

  /** To be called whenever writes are sent on. The held ones must be among them. */
  release(): void {
    if (this.#held.length === 0) return;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#releasedAt = this.#clock.now();
    this.#forgetOverdue(this.#releasedAt);
    for (const writer of this.#held) {
      writer.isHeld = false;
      writer.sentAt = this.#releasedAt;
      this.#away.add(writer);
    }
    this.#held = [];
  }

  #forgetOverdue(now: Instant): void {
    for (const writer of this.#away) {
      if (now - writer.sentAt < this.#roundTripMsMax) return;
      this.#away.delete(writer);
    }
  }

  answered(writer: Writer, now: Instant): void {
    writer.open -= 1;
    if (writer.open > 0) return;
    const quickMs = this.#quickMs * (now - writer.sentAt < this.#quickMs ? FALL : RISE);
    this.#quickMs = Math.min(ROUND_TRIP_MS_MAX, Math.max(QUICK_MS_MIN, quickMs));
  }
}
