/**
 * The file that makes the next start check all tables before it opens them (I16). It is there while LMDB writes to unchecked
 * tables, and after damage was found. So a page on which LMDB crashes does that only once, and a damaged slave does not
 * pass for sound after a restart.
 */
import { codeOf } from '../../common/util/thrown.ts';
import type { Files } from '../platform.ts';

export const CHECK_MARK_FILE = 'unchecked';

export const hasCheckMark = (files: Files): boolean => files.has(CHECK_MARK_FILE);

/** If the disk refuses, the next start is slower, or leaves the check to its thread. */
export function setCheckMark(files: Files, isSet: boolean): void {
  try {
    if (isSet) files.open(CHECK_MARK_FILE).close();
    else files.remove(CHECK_MARK_FILE);
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
  }
}

/** When an open store has that file. */
export class CheckMark {
  readonly #files: Files;
  /** Whether it is there for the transaction under way. */
  #isForWrite = false;
  #isKept = false;
  #isClosing = false;

  constructor(files: Files) {
    this.#files = files;
  }

  /** Unless damage was found. */
  remove(): void {
    if (!this.#isKept) setCheckMark(this.#files, false);
  }

  /** After damage. A start checks a small store anyway. */
  keep(isLarge: boolean): void {
    if (isLarge && !this.#isKept) setCheckMark(this.#files, true);
    this.#isKept = true;
  }

  beginWrite(isUnchecked: boolean): void {
    this.#isForWrite = isUnchecked && !this.#isClosing;
    if (this.#isForWrite) setCheckMark(this.#files, true);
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
