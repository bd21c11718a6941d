/**
 * Distinguishes long-running work from a hang (protocol, B1). Every loop whose length grows with the data increments a
 * shared progress counter. A slave's heartbeat thread reads that counter while the main thread is still in the loop,
 * and also reads which command is running (B4).
 *
 * Work in proportion to a command's size need not note progress: each command gets a time allowance for that.
 *
 * No state machine acts on any of this, so one that notes progress stays deterministic.
 */

const COUNT = 0;
const COMMAND = 1;
const ALLOWANCE = 2;
const BUSY_MS = 3;

/** The number of 32-bit shared cells. It must be even, to align the 64-bit fields in the same buffer. */
export const PROGRESS_CELLS = 4;

/**
 * The time allowance per argument and per byte: several times the cost of parsing, copying or comparing them. The
 * largest command gets 15 s.
 */
const MS_A_WORD = 0.005;
const MS_A_BYTE = 0.000_02;

/** A command below both limits would get less than a millisecond of allowance. */
const SHORT = { words: 100, bytes: 25_000 };

const plusLength = (sum: number, { length }: Buffer): number => sum + length;

/** The cells need no atomic operations: only one thread writes them, and a reader may see them a moment late. */
let cells: Uint32Array = new Uint32Array(PROGRESS_CELLS);

/** Call this after each bounded piece of work, such as a command, a page or an element. It costs about a nanosecond. */
export function noteProgress(): void {
  cells[COUNT] = (cells[COUNT] ?? 0) + 1;
}

/** Records the fingerprint of the command that is now being evaluated, or 0 for none. */
export function noteCommand(fingerprint: number): void {
  cells[COMMAND] = fingerprint;
  noteProgress();
}

/** Grants the time allowance for a command that is handled in this event-loop turn. */
export function noteSize(args: readonly Buffer[]): void {
  const bytes = args.reduce(plusLength, 0);
  // A fast path: every command passes here, and computing a fraction may allocate a heap number.
  if (args.length < SHORT.words && bytes < SHORT.bytes) return;
  const ms = args.length * MS_A_WORD + bytes * MS_A_BYTE;
  if (ms >= 1) cells[ALLOWANCE] = Math.max(ms, cells[ALLOWANCE] ?? 0);
}

/** Resets the time allowance. Called once the event loop has completed a turn. */
export function noteTurn(): void {
  cells[ALLOWANCE] = 0;
}

/** Notes progress in `shared` from now on, where another thread can see it. */
export function noteProgressIn(shared: Uint32Array): void {
  cells = shared;
}

/** For the heartbeat thread: adds to the time for which it has seen the main thread busy. */
export function noteBusyIn(shared: Uint32Array, ms: number): void {
  shared[BUSY_MS] = (shared[BUSY_MS] ?? 0) + ms;
}

/** For how long this thread was seen busy so far. That includes its waits for a disk in the middle of long work. */
export const busyMs = (): number => cells[BUSY_MS] ?? 0;

export interface Progress {
  /** A counter that changes whenever the main thread makes progress. */
  readonly progress: number;
  /** The fingerprint of the command that is being evaluated; 0: none. */
  readonly command: number;
  /** How much processor time the largest command of this turn may take without progress. */
  readonly allowanceMs: number;
}

export const progressIn = (shared: Uint32Array): Progress => ({
  progress: shared[COUNT] ?? 0,
  command: shared[COMMAND] ?? 0,
  allowanceMs: shared[ALLOWANCE] ?? 0,
});
