/** Checks all of LMDB's file before LMDB maps it, so that no start ends with a signal (I12). */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { headOf, type KeyIndex } from '../key-index.ts';
import type { FileCheck } from '../lmdb/file-check.ts';
import { BrokenStore } from '../sealed.ts';
import { inUse } from './directory-lock.ts';
import { LmdbFile } from './lmdb-file.ts';

/**
 * Notes all keys of the tables in the index, and returns what is wrong with their pages or with the free list. LMDB can open
 * the file all the same.
 * @throws BrokenStore if it cannot.
 */
export function checkBeforeOpening(dir: string, index: KeyIndex | undefined): string | undefined {
  if (statSync(join(dir, 'data.mdb')).size === 0) return undefined;
  const file = new LmdbFile(dir);
  try {
    const why = tablesDamageIn(file, file.checkRoots(), index);
    if (file.isOutdated) throw inUse(dir);
    return why;
  } catch (error) {
    throw error instanceof BrokenStore && file.isOutdated ? inUse(dir) : error;
  } finally {
    file.close();
  }
}

function tablesDamageIn(file: LmdbFile, check: FileCheck, keys: KeyIndex | undefined): string | undefined {
  try {
    file.checkTables(check, (page, index, head) => {
      const end = page.keyEnd(index);
      const first =
        head === undefined ? headOf(page.bytes, end, end + page.valueBytesAt(index)) : headOf(head);
      keys?.set(page.bytes, first, page.keyStart(index), end);
    });
    return undefined;
  } catch (error) {
    if (!(error instanceof BrokenStore)) throw error;
    keys?.drop();
    return error.message;
  }
}
