/**
 * Asks Linux whether a part of a file is in the page cache, and has it read there without waiting. No thread is needed, so as many
 * reads are under way as the disk takes.
 *
 * `mincore` wants a mapping. Ours allows no access, and may reach beyond the end of the file.
 */
import { type Call, type Koffi, native } from '../../../common/io/native.ts';
import { noteProgress } from '../../../common/progress.ts';

const PROT_NONE = 0;
const MAP_SHARED = 1;
const MADV_WILLNEED = 3;

const MAPPED_BYTES_MIN = 2 ** 30;

/** Only this many pages at the start of an extent are checked and requested. The rest is read sequentially. */
const PAGES_MAX = 2_048;

/** One `madvise` starts only as much as the device takes at once, which is usually 128 KiB or more. */
const REQUEST_BYTES = 128 << 10;

type Calls = Record<'mmap' | 'munmap' | 'mincore' | 'madvise' | 'getpagesize', Call>;

function callsOf(koffi: Koffi): Calls {
  const library = koffi.load('');
  const declared = (definition: string): Call => library.func(definition) as Call; // The type is as declared.
  return {
    mmap: declared('intptr_t mmap(intptr_t, size_t, int, int, int, int64_t)'),
    munmap: declared('int munmap(intptr_t, size_t)'),
    mincore: declared('int mincore(intptr_t, size_t, uint8_t *)'),
    madvise: declared('int madvise(intptr_t, size_t, int)'),
    getpagesize: declared('int getpagesize()'),
  };
}

export class PageCache {
  readonly #calls: Calls;
  readonly #fd: number;
  readonly #pageBytes: number;
  readonly #flags = new Uint8Array(PAGES_MAX);
  #mapped = { address: 0, bytes: 0 };

  /** Undefined where the system cannot be asked. */
  static of(fd: number): PageCache | undefined {
    const koffi = native();
    return koffi && new PageCache(callsOf(koffi), fd);
  }

  private constructor(calls: Calls, fd: number) {
    this.#calls = calls;
    this.#fd = fd;
    this.#pageBytes = calls.getpagesize();
  }

  /**
   * Whether some of these bytes are not in the page cache. If so, they are requested. False if the system does not say.
   */
  isAwaited(position: number, length: number): boolean {
    const pageBytes = this.#pageBytes;
    const from = position - (position % pageBytes);
    const pages = Math.min(PAGES_MAX, Math.ceil((position + length - from) / pageBytes));
    if (!this.#maps(from + pages * pageBytes)) return false;
    const address = this.#mapped.address + from;
    if (this.#calls.mincore(address, pages * pageBytes, this.#flags) !== 0) return false;
    const first = this.#flags.subarray(0, pages).findIndex((flag) => (flag & 1) === 0);
    return first >= 0 && this.#request(address + first * pageBytes, address + pages * pageBytes);
  }

  /** Pages that are on their way are not read again. Returns whether the system has taken the request. */
  #request(from: number, to: number): boolean {
    for (let at = from; at < to; at += REQUEST_BYTES) {
      if (this.#calls.madvise(at, Math.min(REQUEST_BYTES, to - at), MADV_WILLNEED) !== 0) return false;
      // `madvise` blocks while the device's queue is full.
      noteProgress();
    }
    return true;
  }

  close(): void {
    const { address, bytes } = this.#mapped;
    if (bytes > 0) this.#calls.munmap(address, bytes);
    this.#mapped = { address: 0, bytes: 0 };
  }

  #maps(end: number): boolean {
    if (end <= this.#mapped.bytes) return true;
    this.close();
    const bytes = Math.max(MAPPED_BYTES_MIN, 2 * end);
    const address = this.#calls.mmap(0, bytes, PROT_NONE, MAP_SHARED, this.#fd, 0);
    if (address !== -1) this.#mapped = { address, bytes };
    return address !== -1;
  }
}
