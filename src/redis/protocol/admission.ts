/**
 * Admission control for large commands. Each takes several times its size in memory until it is stored, so only so many bytes of
 * them are under way at a time. The other clients are not read meanwhile, and get their turn in order.
 *
 *     announced ─► waiting ─► admitted ─► answered: the next one is admitted
 *                                └── it takes too long: it counts no more
 *
 * It has no clock. Whoever has one calls `expire` from time to time while somebody waits.
 */

/** A command with more bytes is large. Any of a single value of 16 MiB is not. */
export const LARGE_COMMAND_BYTES = 17 * 1024 * 1024;

/** A client that sends or reads more slowly than 16 MiB a second does not keep the others out. */
const GRACE_MS = 2_000;
const BYTES_PER_MS_MIN = 16 * 1_024;

/** A server that is busy may take so long to answer (protocol, B2). */
const ANSWER_MS_MAX = 120_000;

/** One connection. It is called when it is admitted after it had to wait. */
export type Applicant = () => void;

export class Admission {
  readonly #bytesMax: number;
  readonly #admitted = new Map<Applicant, { bytes: number; readonly sinceMs: number; isTaken?: true }>();
  /** In the order in which they came. There is at most one for each connection. */
  readonly #waiting = new Map<Applicant, number>();

  /** A command that is alone may have more than `bytesMax`. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get hasWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Returns whether it is admitted at once. */
  ask(applicant: Applicant, bytes: number, nowMs: number): boolean {
    const isAdmitted = this.#waiting.size === 0 && this.#hasRoom(bytes);
    if (isAdmitted) this.#admitted.set(applicant, { bytes, sinceMs: nowMs });
    else this.#waiting.set(applicant, bytes);
    return isAdmitted;
  }

  /** The command of one that is admitted has turned out to be larger. */
  grow(applicant: Applicant, bytes: number): void {
    const admitted = this.#admitted.get(applicant);
    if (admitted !== undefined) admitted.bytes = bytes;
  }

  /** Its command has come in full. How long it takes from now on is up to the server. */
  take(applicant: Applicant): void {
    const admitted = this.#admitted.get(applicant);
    if (admitted !== undefined) admitted.isTaken = true;
  }

  /** Its command is answered, or its connection is closed. */
  leave(applicant: Applicant, nowMs: number): void {
    this.#admitted.delete(applicant);
    this.#waiting.delete(applicant);
    this.#admitNext(nowMs);
  }

  expire(nowMs: number): void {
    for (const [applicant, { bytes, sinceMs, isTaken }] of this.#admitted) {
      const allowedMs = isTaken ? ANSWER_MS_MAX : GRACE_MS + bytes / BYTES_PER_MS_MIN;
      if (nowMs - sinceMs >= allowedMs) this.#admitted.delete(applicant);
    }
    this.#admitNext(nowMs);
  }

  #admitNext(nowMs: number): void {
    for (const [applicant, bytes] of this.#waiting) {
      if (!this.#hasRoom(bytes)) return;
      this.#waiting.delete(applicant);
      this.#admitted.set(applicant, { bytes, sinceMs: nowMs });
      applicant();
    }
  }

  #hasRoom(bytes: number): boolean {
    let sum = bytes;
    for (const admitted of this.#admitted.values()) sum += admitted.bytes;
    return this.#admitted.size === 0 || sum <= this.#bytesMax;
  }
}
