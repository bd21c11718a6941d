/**
 * How much memory this process may use, and what follows for its caches and for what one client can make it hold. Their limits are
 * made for 2 GiB. With less, each is halved as often as the memory is.
 *
 * A server says it once in each thread, before any machine is made. So machines stay deterministic, and the simulation has
 * the full limits. Only the server that takes a command applies a limit to it: replicas need not have the same memory.
 */

/** A machine that is sold with 2 GiB has a little less. */
const ENOUGH_BYTES = 1.75 * 2 ** 30;

/** With 256 MiB, of which a server takes a third when it is idle. Lower limits would only refuse ordinary commands. */
const DIVISOR_MAX = 8;

/** For the text of an error that names a limit. */
export const OR_LESS = '(less on a server with under 2 GiB of memory)';

// eslint-disable-next-line no-restricted-syntax -- It is set once, before the first step.
let divisor = 1;
// eslint-disable-next-line no-restricted-syntax -- The same.
let isAmple = true;

export function limitMemoryTo(bytes: number): void {
  divisor = Math.min(DIVISOR_MAX, 2 ** Math.max(0, Math.ceil(Math.log2(ENOUGH_BYTES / bytes))));
  isAmple = bytes >= 2 * ENOUGH_BYTES;
}

/** A limit for this process. A power of two stays one. */
export const scaledToMemory = (bytes: number): number => bytes / divisor;

/** The same for a limit that is made for 4 GiB. */
export const scaledToAmpleMemory = (bytes: number): number => (isAmple ? bytes : bytes / 2 / divisor);
