/**
 * The file that makes the next start check all tables before it opens them (I16). It is there while LMDB writes to unchecked
 * tables, and after damage was found. So a page on which LMDB crashes does that only once, and a damaged slave does not
 * pass for sound after a restart.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { codeOf } from '../../../common/util/thrown.ts';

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

/** When an open store has that file. */
export class CheckMark {
  readonly #dir: string;
  /** Whether it is there for the transaction under way. */
  #isForWrite = false;
  #isKept = false;
  #isClosing = false;

  constructor(dir: string) {
    this.#dir = dir;
  }

  /** Unless damage was found. */
  remove(): void {
    if (!this.#isKept) setCheckMark(this.#dir, false);
  }

  /** After damage. A start checks a small store anyway. */
  keep(isLarge: boolean): void {
    if (isLarge && !this.#isKept) setCheckMark(this.#dir, true);
    this.#isKept = true;
  }

  beginWrite(isUnchecked: boolean): void {
    this.#isForWrite = isUnchecked && !this.#isClosing;
    if (this.#isForWrite) setCheckMark(this.#dir, true);
  }

  endWrite(): void {
    if (this.#isForWrite) this.remove();
    this.#isForWrite = false;
  }

  /** A stop may be cut short in a long checkpoint. That is no crash of LMDB, and must not cost the next start the whole check. */
  beginClose(): void {
    this.#isClosing = true;
    this.endWrite();
  }
}
