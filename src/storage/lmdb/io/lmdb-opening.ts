/**
 * Checks LMDB's file before LMDB maps it, so that damage cannot crash the process at startup (I12). Large tables are
 * checked later, in the background (I16).
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { BrokenStore } from '../../../common/store/sealed.ts';
import type { FileCheck } from '../../integrity/file-check.ts';
import { headOf, type KeyIndex } from '../../integrity/key-index.ts';
import type { OpeningCheck } from '../lmdb.ts';
import { inUse } from './directory-lock.ts';
import { LmdbFile } from './lmdb-file.ts';

export interface Opening {
  /** What is wrong with the pages of the tables or with the free list. LMDB can open the file all the same. */
  readonly damage: string | undefined;
  readonly isDeferred: boolean;
}

/** @throws BrokenStore if LMDB cannot open the file. */
export function checkBeforeOpening(
  dir: string,
  { index, checkedBytesMax = Infinity }: OpeningCheck,
): Opening {
  if (statSync(join(dir, 'data.mdb')).size === 0) return { damage: undefined, isDeferred: false };
  const file = new LmdbFile(dir);
  try {
    const check = file.checkRoots();
    const isDeferred = file.tablesBytes > checkedBytesMax;
    const damage = damageIn(() => (isDeferred ? check.checkFreeList() : checkTables(file, check, index)));
    if (file.isOutdated) throw inUse(dir);
    if (isDeferred || damage !== undefined) index?.drop();
    return { damage, isDeferred };
  } catch (error) {
    throw error instanceof BrokenStore && file.isOutdated ? inUse(dir) : error;
  } finally {
    file.close();
  }
}

function checkTables(file: LmdbFile, check: FileCheck, keys: KeyIndex | undefined): void {
  file.checkTables(check, (page, index, head) => {
    const end = page.keyEnd(index);
    const first = head === undefined ? headOf(page.bytes, end, end + page.valueBytesAt(index)) : headOf(head);
    keys?.set(page.bytes, first, page.keyStart(index), end);
  });
}

function damageIn(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (!(error instanceof BrokenStore)) throw error;
    return error.message;
  }
}
