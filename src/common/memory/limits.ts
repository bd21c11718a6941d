/**
 * How much memory this process may use, and the limits that follow from it. Fixed limits are designed for 2 GiB, and
 * are halved with each halving of the memory.
 *
 * A server calls `limitMemoryTo` once in each thread, before it creates any state machine. So state machines stay
 * deterministic, and the simulation has the full limits. Only the server that accepts a command applies a limit to it:
 * replicas need not have the same memory.
 */

/** The memory that is needed for the full limits. It is under 2 GiB, since a nominal 2 GiB host has a little less. */
const ENOUGH_BYTES = 1.75 * 2 ** 30;

/**
 * The largest factor by which limits are reduced. It is reached at 256 MiB of memory, a third of which an idle server
 * already uses. Still lower limits would only refuse ordinary commands.
 */
const DIVISOR_MAX = 8;

/** A suffix for error messages that name a limit. */
export const OR_LESS = '(less on a server with under 2 GiB of memory)';

// eslint-disable-next-line eslint-js/no-restricted-syntax -- It is set once, before the first step.
let memoryBytes = Infinity;
// eslint-disable-next-line eslint-js/no-restricted-syntax -- The same.
let divisor = 1;

/** Node.js gives its heap half of a small machine. So a small heap counts as a machine of twice its size. */
export function limitMemoryTo(processBytes: number, heapBytes = Infinity): void {
  memoryBytes = Math.min(processBytes, 2 * heapBytes);
  divisor = Math.min(DIVISOR_MAX, 2 ** Math.max(0, Math.ceil(Math.log2(ENOUGH_BYTES / memoryBytes))));
}

/** Scales a limit to this process's memory. A power of two remains a power of two. */
export const scaledToMemory = (bytes: number): number => bytes / divisor;

/**
 * Like `scaledToMemory`, for a buffer whose size only affects speed. Below 256 MiB it shrinks faster than the memory,
 * most of which an idle server then takes.
 */
export const scaledToSpareMemory = (bytes: number): number =>
  bytes / divisor / (memoryBytes < ENOUGH_BYTES / DIVISOR_MAX ? 4 : 1);

/** Like `scaledToMemory`, for a limit that is designed for 4 GiB. */
export const scaledToAmpleMemory = (bytes: number): number =>
  memoryBytes >= 2 * ENOUGH_BYTES ? bytes : bytes / 2 / divisor;

/**
 * The most that one kind of holder may keep: a quarter of the memory, up to 1 GiB. Shares only keep queries, requests
 * and replies from crowding each other out. Their sum is bounded by the root of the account (`root.ts`).
 */
export const shareOfMemory = (): number => Math.min(2 ** 30, Math.floor(memoryBytes / 4));
