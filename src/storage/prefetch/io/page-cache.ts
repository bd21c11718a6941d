/**
 * Tests whether part of a file is in Linux's page cache (`mincore`), and prefetches it asynchronously (`madvise`). No
 * threads are needed, so only the disk limits the number of concurrent reads.
 *
 * `mincore` needs a mapping. Ours allows no access, and may extend beyond the end of the file.
 */
import { type Call, type Koffi, native } from '../../../common/io/native.ts';
import { noteProgress } from '../../../common/progress.ts';

const PROT_NONE = 0;
const MAP_SHARED = 1;
const MADV_WILLNEED = 3;

const MAPPED_BYTES_MIN = 2 ** 30;

/** Only this many pages at the start of an extent are checked and requested. The rest is read sequentially. */
const PAGES_MAX = 2_048;

/**
 * The size of one `madvise`. A single call reads at most the device's request size, which is usually 128 KiB or more.
 */
const REQUEST_BYTES = 128 << 10;

type Calls = Record<'mmap' | 'munmap' | 'mincore' | 'madvise' | 'getpagesize', Call>;

function callsOf(koffi: Koffi): Calls {
  const library = koffi.load('');
  const declared = (definition: string): Call => library.func(definition) as Call; // Matches the C declaration.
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

  /** Returns undefined if native system calls are unavailable. */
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
   * Whether some of these bytes are not in the page cache. If so, they are prefetched. False if a system call fails.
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

  /**
   * Prefetches an address range, and returns whether the kernel accepted the request. Pages already being read are not
   * read twice.
   */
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
