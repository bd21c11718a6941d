/**
 * How work draws on the root of the memory account (protocol, V1). A loop that allocates calls `noteWork`, and code
 * that knows a size calls `draw`. Both note progress (B1). About once per mebibyte the real memory is measured, and
 * work that does not fit is aborted with `OutOfMemory`.
 *
 * Only work between `beginRefusable` and `endRefusable` is aborted. Such work changes nothing that others see until it
 * ends, so code that changes shared structures calls `noteProgress` instead. Work of less than a mebibyte is never
 * measured, so a full server still answers small commands, and deletes keys.
 *
 * Without a root, as in the simulation and in clients, everything fits.
 */
import { fault } from '../fault.ts';
import { noteProgress } from '../progress.ts';
import type { Failure } from '../reply.ts';
import { CROWDED, type MemoryRoot, type MemoryUse } from './root.ts';

/** Aborts a whole command, with its transaction or script. Neither a command nor `pcall` may catch it. */
export class OutOfMemory extends Error {
  override readonly name = 'OutOfMemory';
}

const OUT_OF_MEMORY = new OutOfMemory('the work does not fit in memory');

export const MEASURED_BYTES = 1 << 20;

/** What one round of a loop is assumed to allocate. The assumption only sets how often memory is measured. */
export const STEP_BYTES = 256;

/** The heap that a `Buffer` takes, apart from its bytes. */
export const BUFFER_BYTES = 112;

// eslint-disable-next-line eslint-js/no-restricted-syntax -- It is set once, before the first step.
let root: MemoryRoot | undefined;

/** The state of the running work. No result depends on it unless there is a root. */
const work = { isRefusable: false, isLarge: false, unmeasuredBytes: 0 };

export function drawOn(newRoot: MemoryRoot | undefined): void {
  root = newRoot;
}

/** Whether `bytes` of buffers and `heapBytes` of objects fit beside what is in use. */
export function hasRoom(bytes: number, heapBytes = 0): boolean {
  return root?.fits({ bytes: bytes + heapBytes, heapBytes }) ?? true;
}

/**
 * Announces `bytes` of buffers, and `heapBytes` of objects and strings.
 * @throws OutOfMemory
 */
export function draw(bytes: number, heapBytes = 0): void {
  noteProgress();
  if (!work.isRefusable) return;
  const unmeasuredBytes = work.unmeasuredBytes + bytes + heapBytes + STEP_BYTES;
  if (unmeasuredBytes < MEASURED_BYTES) work.unmeasuredBytes = unmeasuredBytes | 0;
  else measure(bytes, heapBytes);
}

/**
 * Call this after each bounded piece of work that may allocate, such as an element.
 * @throws OutOfMemory
 */
export function noteWork(): void {
  draw(0);
}

function measure(bytes: number, heapBytes: number): void {
  work.unmeasuredBytes = 0;
  work.isLarge = true;
  if (!hasRoom(bytes, heapBytes)) throw OUT_OF_MEMORY;
}

/** Whether the running work has been measured. */
export const isLargeWork = (): boolean => work.isRefusable && work.isLarge;

/** Returns false if refusable work is running already, in which case `endRefusable` must not be called. */
export function beginRefusable(): boolean {
  if (work.isRefusable) return false;
  work.isRefusable = true;
  work.isLarge = false;
  work.unmeasuredBytes = 0;
  return true;
}

export function endRefusable(): void {
  work.isRefusable = false;
}

/** Runs work that may be a part of refusable work, and otherwise is refusable by itself. */
export function orMemoryFailure<Result>(run: () => Result): Result | Failure {
  if (!beginRefusable()) return run();
  try {
    return run();
  } catch (error) {
    if (error instanceof OutOfMemory) return memoryFailure();
    throw error;
  } finally {
    endRefusable();
  }
}

/** Runs work that is refusable or not, whatever the work around it is. */
export function apart<Result>(isRefusable: boolean, run: () => Result): Result {
  const { isRefusable: wasRefusable, isLarge, unmeasuredBytes } = work;
  endRefusable();
  if (isRefusable) beginRefusable();
  try {
    return run();
  } finally {
    work.isRefusable = wasRefusable;
    work.isLarge = isLarge;
    work.unmeasuredBytes = unmeasuredBytes;
  }
}

/** The error after `OutOfMemory` or a no from `hasRoom`. `own` is what the refused work still holds. */
export const memoryFailure = (own?: MemoryUse): Failure => root?.failureAfter(own) ?? fault('LIMIT');

/** What a connection may keep without being measured. All 10,000 connections together then keep 20 MB. */
const FREELY_KEPT_BYTES = 2_048;

/**
 * The error if there is no room for state that outlives a command, such as watched keys or a client's name. Each piece
 * may be small, but thousands of connections add up. `bytes` is all that the connection would then keep of that kind.
 */
export const refusalToKeep = (bytes: number): Failure | undefined =>
  bytes > FREELY_KEPT_BYTES && root?.mayKeepMore() === false ? CROWDED : undefined;

/** The memory of a command's arguments. */
export function memoryOfArguments(args: readonly Buffer[]): MemoryUse {
  const heapBytes = BUFFER_BYTES * args.length;
  return { heapBytes, bytes: args.reduce((sum, { length }) => sum + length, heapBytes) };
}

/** The most memory that all work together may use. */
export const usableBytes = (): number => root?.refusalMark.bytes ?? Infinity;

export const hasRoot = (): boolean => root !== undefined;

/** The memory in use, including garbage. Only meaningful with a root. */
export const usedBytes = (): number => root?.gauge.read().bytes ?? 0;

/** Like `usedBytes`, after a collection of garbage, which takes long. */
export function liveBytes(): number {
  root?.gauge.collectGarbage();
  return usedBytes();
}
