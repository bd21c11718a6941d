/** A root of the memory account whose use the test sets. */
import { drawOn } from '../../../src/common/memory/drawing.ts';
import { type Gauge, MemoryRoot, type Measurement } from '../../../src/common/memory/root.ts';

export const MIB = 1 << 20;

/** A machine of 1,000 MiB with a heap of 500 MiB. A collection takes 100 ms. */
export class HandMemory implements Gauge {
  liveHeapBytes = 0;
  liveBufferBytes = 0;
  /** Resident memory that is neither heap nor buffers. */
  otherBytes = 0;
  garbageBytes = 0;
  /** The live buffers that are added before each reading. */
  growthBytes = 0;
  collections = 0;
  nowMs = 0;
  readonly root = new MemoryRoot({ bytes: 1_000 * MIB, heapBytes: 500 * MIB }, this);

  read(): Measurement {
    const heapBytes = this.liveHeapBytes + this.garbageBytes;
    const bytes = heapBytes + (this.liveBufferBytes += this.growthBytes);
    return { heapBytes, bytes, residentBytes: bytes + this.otherBytes };
  }

  collectGarbage(): void {
    this.garbageBytes = 0;
    this.collections += 1;
    this.nowMs += 100;
  }

  now(): number {
    return this.nowMs;
  }
}

/** Runs `test` with such a root. */
export function withMemory<Result>(test: (memory: HandMemory) => Result): Result {
  const memory = new HandMemory();
  drawOn(memory.root);
  try {
    return test(memory);
  } finally {
    drawOn(undefined);
  }
}
