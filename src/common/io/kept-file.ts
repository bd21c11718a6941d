/** Small files of one line, such as an id or a secret, which a server makes once and then keeps. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';

import { codeOf } from '../util/thrown.ts';

/** Reads a one-line file, creating it atomically if it is missing. */
export function kept(file: string, make: () => string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
  }
  return keep(file, make());
}

/** Replaces the file atomically. Only its owner can read it. */
export function keep(file: string, line: string): string {
  writeFileSync(`${file}.new`, `${line}\n`, { mode: 0o600, flush: true });
  renameSync(`${file}.new`, file);
  return line;
}
