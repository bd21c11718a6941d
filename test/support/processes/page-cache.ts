/** Linux's page cache, for tests of data that is not in memory. */
import { execFileSync } from 'node:child_process';
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';

import { type Call, native } from '../../../src/common/io/native.ts';

/** Pages that a process has touched in a mapping stay. */
export function evictFromPageCache(path: string): void {
  execFileSync('dd', [`if=${path}`, 'iflag=nocache', 'count=0', 'status=none']);
}

const [PIDFD_OPEN, PROCESS_MADVISE, MADV_PAGEOUT] = [434, 440, 21];

/** One call takes less than 2 GiB. */
const STEP_BYTES = 2n ** 30n;

/** The same for a file that this process has mapped. It needs root. */
export function evictFromProcess(pid: number, path: string): void {
  const library = native()?.load('');
  if (library === undefined) throw new Error('system calls cannot be made here');
  const open = library.func('long syscall(long, long, long)') as Call;
  const advise = library.func('long syscall(long, long, uint8_t *, long, long, long)') as Call;
  const fd = open(PIDFD_OPEN, pid, 0);
  const lines = readFileSync(`/proc/${pid}/maps`, 'utf8').split('\n');
  for (const line of lines.filter((one) => one.endsWith(path))) {
    const [from = 0n, to = 0n] = line.split(/[- ]/, 2).map((hex) => BigInt(`0x${hex}`));
    for (let at = from; at < to; at += STEP_BYTES) {
      const range = BigUint64Array.of(at, to - at < STEP_BYTES ? to - at : STEP_BYTES);
      if (advise(PROCESS_MADVISE, fd, new Uint8Array(range.buffer), 1, MADV_PAGEOUT, 0) < 0)
        throw new Error(`the pages of ${path} cannot be taken from process ${pid}`);
    }
  }
  closeSync(fd);
  evictFromPageCache(path);
}

const [PROT_READ, MAP_SHARED, MADV_RANDOM] = [1, 1, 1];

function callOf(declaration: string): Call {
  const library = native()?.load('');
  if (library === undefined) throw new Error('system calls cannot be made here');
  return library.func(declaration) as Call; // Matches the C declaration.
}

/** Keeps the code of this process in memory, as far as `ulimit -l` allows, which does not bind root. */
export function pinProgram(): void {
  const lock = callOf('int mlock(intptr_t, size_t)');
  const maps = readFileSync('/proc/self/maps', 'utf8');
  for (const [, from, to] of maps.matchAll(/^(\w+)-(\w+) r-.p .* \//gm))
    lock(Number(`0x${from}`), Number(`0x${to}`) - Number(`0x${from}`));
}

/** Keeps those pages of a file in memory that somebody else has read, within the same limit. */
export class PinnedPages {
  readonly #pageBytes = callOf('int getpagesize()')();
  readonly #findCached = callOf('int mincore(intptr_t, size_t, uint8_t *)');
  readonly #lock = callOf('int mlock(intptr_t, size_t)');
  readonly #address: number;
  readonly #bytes: number;

  constructor(path: string) {
    const fd = openSync(path, 'r');
    const map = callOf('intptr_t mmap(intptr_t, size_t, int, int, int, int64_t)');
    this.#bytes = fstatSync(fd).size;
    this.#address = map(0, this.#bytes, PROT_READ, MAP_SHARED, fd, 0);
    closeSync(fd);
    // Pinning a page must not read its neighbours.
    if (callOf('int madvise(intptr_t, size_t, int)')(this.#address, this.#bytes, MADV_RANDOM) !== 0)
      throw new Error(`${path} cannot be mapped`);
  }

  pinCached(): void {
    const flags = new Uint8Array(Math.ceil(this.#bytes / this.#pageBytes));
    this.#findCached(this.#address, this.#bytes, flags);
    for (const [page, flag] of flags.entries())
      if ((flag & 1) === 1) this.#lock(this.#address + page * this.#pageBytes, this.#pageBytes);
  }

  release(): void {
    callOf('int munmap(intptr_t, size_t)')(this.#address, this.#bytes);
  }
}
