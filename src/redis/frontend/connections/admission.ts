/**
 * Admission control for large commands. Each takes several times its size in memory until it is stored, so their total
 * size in flight is limited. Other clients with large commands are not read meanwhile, and are admitted in order.
 *
 *     announced ─► waiting ─► admitted ─► answered: the next one is admitted
 *                                └── timed out: no longer counts towards the limit
 *
 * This file has no clock. The caller calls `expire` periodically while a client waits.
 */

/** The size above which a command is large. A command with a single value of 16 MiB stays below it. */
export const LARGE_COMMAND_BYTES = 17 * 1024 * 1024;

/**
 * An admission expires after this time plus a second per 16 MiB, so that a slow client does not keep the others out.
 */
const GRACE_MS = 2_000;
const BYTES_PER_MS_MIN = 16 * 1_024;

/** How long a busy server may take to answer (protocol, B2). */
const REPLY_MS_MAX = 120_000;

/** Identifies one connection, and is called when that connection is admitted after a wait. */
export type Applicant = () => void;

export class Admission {
  readonly #bytesMax: number;
  readonly #admitted = new Map<Applicant, { bytes: number; readonly sinceMs: number; isTaken?: true }>();
  /** The waiting connections with the sizes of their commands, in order of arrival. */
  readonly #waiting = new Map<Applicant, number>();

  /** `bytesMax` limits the total size of admitted commands. A larger command is admitted when no other is. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get hasWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Requests admission. Returns whether it is granted at once. */
  ask(applicant: Applicant, bytes: number, nowMs: number): boolean {
    const isAdmitted = this.#waiting.size === 0 && this.#hasRoom(bytes);
    if (isAdmitted) this.#admitted.set(applicant, { bytes, sinceMs: nowMs });
    else this.#waiting.set(applicant, bytes);
    return isAdmitted;
  }

  /** Updates the size of an admitted command that has turned out to be larger. */
  grow(applicant: Applicant, bytes: number): void {
    const admitted = this.#admitted.get(applicant);
    if (admitted !== undefined) admitted.bytes = bytes;
  }

  /** Notes that the whole command has arrived. From now on any delay is the server's, not the client's. */
  take(applicant: Applicant): void {
    const admitted = this.#admitted.get(applicant);
    if (admitted !== undefined) admitted.isTaken = true;
  }

  /** Ends an admission or a wait, because the command was answered or the connection has closed. */
  leave(applicant: Applicant, nowMs: number): void {
    this.#admitted.delete(applicant);
    this.#waiting.delete(applicant);
    this.#admitNext(nowMs);
  }

  expire(nowMs: number): void {
    for (const [applicant, { bytes, sinceMs, isTaken }] of this.#admitted) {
      const allowedMs = isTaken ? REPLY_MS_MAX : GRACE_MS + bytes / BYTES_PER_MS_MIN;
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
