/** Linux's page cache, for tests of data that is not in memory. */
import { execFileSync } from 'node:child_process';
import { closeSync, readFileSync } from 'node:fs';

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
