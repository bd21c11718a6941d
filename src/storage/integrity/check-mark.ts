/**
 * A marker file that makes the next start check all tables before opening them (I16). Without the marker, a large store
 * is checked in the background while it is in use. The marker exists while LMDB writes to tables that are not checked
 * yet, and after damage was found. So a bad page cannot crash LMDB at every start, and a restart does not make a
 * damaged slave look healthy.
 */
import { codeOf } from '../../common/util/thrown.ts';
import type { Files } from '../platform.ts';

export const CHECK_MARK_FILE = 'unchecked';

export const hasCheckMark = (files: Files): boolean => files.has(CHECK_MARK_FILE);

/** Creates or removes the mark. Disk errors are ignored: at worst the next start is slower, or defers the check. */
export function setCheckMark(files: Files, isSet: boolean): void {
  try {
    if (isSet) files.open(CHECK_MARK_FILE).close();
    else files.remove(CHECK_MARK_FILE);
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
  }
}

/** Sets and removes the mark file while a store is open. */
export class CheckMark {
  readonly #files: Files;
  /** Whether the mark was set for the transaction under way. */
  #isForWrite = false;
  #isKept = false;
  #isClosing = false;

  constructor(files: Files) {
    this.#files = files;
  }

  /** Removes the mark, unless damage was found. */
  remove(): void {
    if (!this.#isKept) setCheckMark(this.#files, false);
  }

  /** Sets the mark for good, after damage was found. A small store needs none, since every start checks it. */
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

  /**
   * Stops setting the mark for writes. A process may be killed during the long checkpoint at shutdown, and that should
   * not force a full check at the next start.
   */
  beginClose(): void {
    this.#isClosing = true;
    this.endWrite();
  }
}
