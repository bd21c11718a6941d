/** Counts the bytes that this thread allocates on the JavaScript heap. */
import { GCProfiler, getHeapStatistics } from 'node:v8';

/** Returns a function that tells the sum so far: what the heap has, and what collections have taken from it. */
export function watchHeap(): () => number {
  const profiler = new GCProfiler();
  let collected = 0;
  profiler.start();
  return () => {
    const used = getHeapStatistics().used_heap_size;
    for (const { beforeGC, afterGC } of profiler.stop().statistics)
      collected += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    profiler.start();
    return collected + used;
  };
}
