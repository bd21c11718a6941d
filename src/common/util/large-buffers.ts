/**
 * Triggers a garbage collection before a large allocation. A large value passes through several buffers, most of which
 * are garbage a moment later. Left to itself, the collector frees them so late that a server needs twice the memory.
 *
 * No result depends on the collection, so state machines stay deterministic.
 */

const LARGE_BYTES = 24 << 20;

// eslint-disable-next-line eslint-js/no-restricted-syntax -- It is set once, before the first step.
let collect: ((bytes: number) => void) | undefined;

export function beforeAllocating(bytes: number): void {
  if (bytes >= LARGE_BYTES) collect?.(bytes);
}

/** Like `Buffer.alloc`, but may collect garbage first if the buffer is large. */
export function allocate(bytes: number): Buffer {
  beforeAllocating(bytes);
  return Buffer.alloc(bytes);
}

export function collectWith(collector: (bytes: number) => void): void {
  collect = collector;
}
