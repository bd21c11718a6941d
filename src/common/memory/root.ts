/**
 * The root of the memory account (protocol, V1). Its balance is measured, not estimated, so it includes whatever nobody
 * has counted. V8's heap is held against the heap's limit; the heap with all buffers, and the resident memory, are held
 * against the limit of the process.
 *
 *     used ≤ collection mark ─► fits
 *     above it ─► collect garbage ─► used ≤ refusal mark ─► fits
 *                                  └► does not fit
 *
 * The gap between the marks keeps collections rare. The room above them is for what cannot be refused: the copies of
 * an accepted write, entries of other owners, and checkpoints.
 */
import { fault, shortage } from '../fault.ts';
import type { Failure } from '../reply.ts';

export interface MemoryUse {
  /** The bytes in V8's heap. */
  readonly heapBytes: number;
  /** The bytes in the heap and in buffers. */
  readonly bytes: number;
}

export interface Measurement extends MemoryUse {
  /** What the system counts: also Node.js itself, other threads, and freed memory that the allocator keeps. */
  readonly residentBytes: number;
}

/** The real memory of a thread. */
export interface Gauge {
  /** The present use, including garbage. */
  read(): Measurement;
  collectGarbage(): void;
  /** A clock in milliseconds. */
  now(): number;
}

/** The share of each limit that is kept free. For the process, it is a share of at most `HEADROOM_BASE_MAX`. */
const HEADROOM = {
  refusal: { heap: 0.35, heapAndBuffers: 0.4, resident: 0.22 },
  collection: { heap: 0.25, heapAndBuffers: 0.3, resident: 0.15 },
};

/** The limits of commands stop growing at about this much memory, and so does the room that their copies need. */
const HEADROOM_BASE_MAX = 5 * 2 ** 30;

/** While the memory is full of live data, collections take at most about a tenth of the time. */
const PAUSE_FACTOR = 10;

export const TOO_LARGE = fault('LIMIT', 'this needs more memory than the server has: work on less at a time');
export const CROWDED = shortage('other work holds the memory of the server');

const NOTHING: MemoryUse = { heapBytes: 0, bytes: 0 };
const UNUSED: Measurement = { residentBytes: 0, ...NOTHING };

function markOf(limit: MemoryUse, headroom: typeof HEADROOM.refusal): Measurement {
  const base = Math.min(limit.bytes, HEADROOM_BASE_MAX);
  return {
    heapBytes: (1 - headroom.heap) * limit.heapBytes,
    bytes: limit.bytes - headroom.heapAndBuffers * base,
    residentBytes: limit.bytes - headroom.resident * base,
  };
}

const isWithin = (mark: Measurement, used: Measurement, more = NOTHING): boolean =>
  used.heapBytes + more.heapBytes <= mark.heapBytes &&
  used.bytes + more.bytes <= mark.bytes &&
  used.residentBytes + more.bytes <= mark.residentBytes;

export class MemoryRoot {
  /** The most that may be in use after a collection. */
  readonly refusalMark: Measurement;
  readonly gauge: Gauge;
  readonly #collectionMark: Measurement;
  /** No garbage is collected until then, because the last collection has left too much. */
  #pausedUntil = -Infinity;
  /** What the last refused work would have brought the heap and the buffers to. Undefined if the pause refused it. */
  #wantedBytes: number | undefined;

  #keepsNothingUntil = -Infinity;

  constructor(limit: MemoryUse, gauge: Gauge) {
    this.refusalMark = markOf(limit, HEADROOM.refusal);
    this.#collectionMark = markOf(limit, HEADROOM.collection);
    this.gauge = gauge;
  }

  fits(more: MemoryUse): boolean {
    if (isWithin(this.#collectionMark, this.gauge.read(), more)) return true;
    const mayFit = isWithin(this.refusalMark, UNUSED, more);
    this.#wantedBytes = mayFit ? undefined : Infinity;
    if (!mayFit || this.gauge.now() < this.#pausedUntil) return false;
    const used = this.#collect();
    this.#wantedBytes = used.bytes + more.bytes;
    return isWithin(this.refusalMark, used, more);
  }

  /** Whether clients may keep more. They must leave a part of the heap for commands. */
  mayKeepMore(): boolean {
    const began = this.gauge.now();
    if (began < this.#keepsNothingUntil) return false;
    if (this.fits({ heapBytes: this.refusalMark.heapBytes / 5, bytes: 0 })) return true;
    const ended = this.gauge.now();
    this.#keepsNothingUntil = ended + PAUSE_FACTOR * (ended - began);
    return false;
  }

  /**
   * The error for work that did not fit, and has let go of all its memory but `own`. The work is too large if it took a
   * good part of the memory itself, while others hold at most half of the heap and two thirds of all that is allowed.
   */
  failureAfter(own = NOTHING): Failure {
    const wantedBytes = this.#wantedBytes;
    if (wantedBytes === undefined) return CROWDED;
    if (wantedBytes === Infinity) return TOO_LARGE;
    const { heapBytes, bytes } = this.refusalMark;
    const used = this.#collect();
    const isLarge = wantedBytes - used.bytes + own.bytes >= Math.min(heapBytes, bytes) / 4;
    const usual = { heapBytes: heapBytes / 2, bytes: (2 * bytes) / 3, residentBytes: Infinity };
    const lessOwn = { heapBytes: -own.heapBytes, bytes: -own.bytes };
    return isLarge && isWithin(usual, used, lessOwn) ? TOO_LARGE : CROWDED;
  }

  #collect(): Measurement {
    const { gauge } = this;
    const began = gauge.now();
    gauge.collectGarbage();
    const used = gauge.read();
    const ended = gauge.now();
    this.#pausedUntil = isWithin(this.refusalMark, used) ? ended : ended + PAUSE_FACTOR * (ended - began);
    return used;
  }
}
