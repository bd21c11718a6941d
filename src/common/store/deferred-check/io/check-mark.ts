/**
 * The file that makes the next start check all tables before it opens them (I16). It is there while LMDB writes to unchecked
 * tables, and after damage was found. So a page on which LMDB crashes does that only once, and a damaged slave does not
 * pass for sound after a restart.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { codeOf } from '../../../util/thrown.ts';

export const CHECK_MARK_FILE = 'unchecked';

export const hasCheckMark = (dir: string): boolean => existsSync(join(dir, CHECK_MARK_FILE));

/** If the disk refuses, the next start is slower, or leaves the check to its thread. */
export function setCheckMark(dir: string, isSet: boolean): void {
  try {
    if (isSet) writeFileSync(join(dir, CHECK_MARK_FILE), '');
    else rmSync(join(dir, CHECK_MARK_FILE), { force: true });
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
  }
}
