/** Opens the memory account of a thread, on the real heap and the real limits. */
import { getHeapStatistics } from 'node:v8';

import { now } from '../../io/clock.ts';
import { collectAndRelease, releaseHeapPages } from '../../io/garbage.ts';
import { lowerMemoryLimit, systemMemoryBytes, anonymousBytes } from '../../io/resources.ts';
import { drawOn, hasRoom } from '../drawing.ts';
import { limitMemoryTo, scaledToMemory } from '../limits.ts';
import { type Gauge, MemoryRoot, type Measurement } from '../root.ts';

/** Reading the resident memory takes three system calls, so a reading is used for this long. */
const RESIDENT_KEPT_MS = 5;

/** How often a server looks whether garbage must go, also if no large work asks. A small memory fills sooner. */
const LOOK_MS = 250;

/** Above this share of the limit, the resident memory is worth the time that it takes to shrink the heap. */
const SHRINK_SHARE = 0.7;

class ProcessGauge implements Gauge {
  readonly now = now;
  #residentBytes = 0;
  #residentReadAt = -Infinity;

  read(): Measurement {
    const { used_heap_size: used, external_memory: bufferBytes } = getHeapStatistics();
    // On other systems, the resident memory includes the store's mapped pages, which count against no limit.
    if (process.platform === 'linux' && now() - this.#residentReadAt >= RESIDENT_KEPT_MS) {
      this.#residentBytes = anonymousBytes();
      this.#residentReadAt = now();
    }
    return { heapBytes: used, bytes: used + bufferBytes, residentBytes: this.#residentBytes };
  }

  collectGarbage(): void {
    collectAndRelease();
    if (anonymousBytes() > SHRINK_SHARE * memory.limit.bytes) releaseHeapPages();
    this.#residentReadAt = -Infinity;
  }
}

/**
 * The limit of V8's old generation, at which the process aborts. `heap_size_limit` also includes the young generation,
 * which is a small part of it unless `--max-old-space-size` is given. The last such flag counts.
 */
export function heapLimitOf(flags: string, heapSizeLimit: number): number {
  const mib = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1] ?? 0);
  return Math.min(heapSizeLimit, mib * 2 ** 20 || Infinity);
}

const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
const heapBytes = heapLimitOf(flags, getHeapStatistics().heap_size_limit);

let memory = { limit: { bytes: systemMemoryBytes, heapBytes }, usableBytes: systemMemoryBytes };

/** The limits of the process and of its heap, and how much of the former work may use. */
export const processMemory = (): typeof memory => memory;

/** Call this once in each thread that serves clients, before anything else. `optionBytes` is `--memory-limit`. */
export function openMemoryAccount(optionBytes: number): void {
  const bytes = lowerMemoryLimit(optionBytes);
  const root = new MemoryRoot({ bytes, heapBytes }, new ProcessGauge());
  limitMemoryTo(bytes, heapBytes);
  drawOn(root);
  setInterval(() => hasRoom(0), scaledToMemory(LOOK_MS)).unref();
  memory = { limit: { bytes, heapBytes }, usableBytes: root.refusalMark.bytes };
}
