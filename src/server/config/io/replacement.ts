/** Replaces a small file, so that a crash or a full disk leaves all of the old one or all of the new one. */
import { chmodSync, chownSync, renameSync, rmSync, type Stats, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

import { codeOf } from '../../../common/util/thrown.ts';
import { syncDirectory } from '../../../storage/io/node-files.ts';

/** The new one has the mode and the owner of the old one. Without an old one, only this user can read it. */
export function replaceFile(path: string, bytes: Buffer): void {
  const old = statSync(path, { throwIfNoEntry: false });
  if (old?.isFile() === false) throw new Error(`${path} is no regular file`);
  const temporary = `${path}.piazza-new`;
  rmSync(temporary, { force: true });
  try {
    writeFileSync(temporary, bytes, { flag: 'wx', mode: 0o600, flush: true });
    if (old !== undefined) copyRights(old, temporary);
    renameSync(temporary, path);
  } finally {
    rmSync(temporary, { force: true });
  }
  syncDirectory(dirname(path));
}

function copyRights({ uid, gid, mode }: Stats, path: string): void {
  try {
    chownSync(path, uid, gid);
  } catch (error) {
    // Only root may give a file away.
    if (codeOf(error) !== 'EPERM') throw error;
  }
  chmodSync(path, mode & 0o777);
}
