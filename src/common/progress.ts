/**
 * Tells work that takes long from a hang (protocol, B1). A loop whose length grows with the data notes progress, and a slave's
 * heartbeat worker reads the count while the main thread is still in that loop. It also reads which command is at work (B4).
 *
 * Work in proportion to a command's size need not note progress: each command gets a time allowance for that.
 *
 * Nothing in the main thread acts on any of this, so a state machine that notes progress stays deterministic.
 */

const COUNT = 0;
const COMMAND = 1;
const ALLOWANCE = 2;

/** An even number, since the cells share their memory with 64-bit fields. */
export const PROGRESS_CELLS = 4;

/** Several times what it takes to parse, copy or compare a word and a byte. The largest command is allowed 15 s. */
const MS_A_WORD = 0.005;
const MS_A_BYTE = 0.000_02;

/** A command below both limits would get less than a millisecond of allowance. */
const SHORT = { words: 100, bytes: 25_000 };

const plusLength = (sum: number, { length }: Buffer): number => sum + length;

/** The cells need no atomic operations: only one thread writes them, and a reader may see them a moment late. */
let cells: Uint32Array = new Uint32Array(PROGRESS_CELLS);

/** Some bounded piece of work is done, such as a command, a page or an element. It costs about a nanosecond. */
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

/** The loop has turned, so the allowance ends. */
export function noteTurn(): void {
  cells[ALLOWANCE] = 0;
}

/** Notes progress in `shared` from now on, where another thread can see it. */
export function noteProgressIn(shared: Uint32Array): void {
  cells = shared;
}

export interface Progress {
  /** Changes whenever the main thread gets on with anything. */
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
