/** What a process has open as its standard input, output and error. A library that closes one of them is found so. */
import { readlinkSync } from 'node:fs';

import { codeOf } from '../../../src/common/util/thrown.ts';

function targetOf(pid: number, descriptor: number): string {
  try {
    return readlinkSync(`/proc/${pid}/fd/${descriptor}`);
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return 'closed';
    throw error;
  }
}

export const standardFilesOf = (pid: number): readonly string[] =>
  [0, 1, 2].map((descriptor) => targetOf(pid, descriptor));
