/** Replaces a small file atomically: after a crash or on a full disk, it has either its old or its new content. */
import type { Stats } from 'node:fs';
import { chmod, chown, open, readFile, realpath, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

import { codeOf } from '../util/thrown.ts';

function ifMissing(error: unknown): undefined {
  if (codeOf(error) !== 'ENOENT') throw error;
  return undefined;
}

/** A file's real path, after following symbolic links, and its content. A missing file counts as empty. */
export async function contentOf(name: string): Promise<{ readonly path: string; readonly bytes: Buffer }> {
  const path = (await realpath(name).catch(ifMissing)) ?? name;
  return { path, bytes: (await readFile(path).catch(ifMissing)) ?? Buffer.alloc(0) };
}

/** Writes the text, unless the file already has it. */
export async function keepText(path: string, text: string): Promise<void> {
  const { bytes } = await contentOf(path);
  if (bytes.toString('latin1') !== text) await replaceFile(path, Buffer.from(text, 'latin1'));
}

/** Replaces the file durably. It keeps its mode and owner, unless it is new or `isPrivate`: then only this user can read it. */
export async function replaceFile(path: string, bytes: Buffer, { isPrivate = false } = {}): Promise<void> {
  const old = await stat(path).catch(ifMissing);
  if (old?.isFile() === false) throw new Error(`${path} is not a regular file`);
  const temporary = `${path}.piazza-new`;
  await rm(temporary, { force: true });
  try {
    const file = await open(temporary, 'wx', 0o600);
    await file
      .writeFile(bytes)
      .then(() => file.sync())
      .finally(() => file.close());
    if (old !== undefined && !isPrivate) await copyRights(old, temporary);
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
  if (process.platform === 'win32') return;
  const folder = await open(dirname(path), 'r');
  await folder.sync().finally(() => folder.close());
}

async function copyRights({ uid, gid, mode }: Stats, path: string): Promise<void> {
  try {
    await chown(path, uid, gid);
  } catch (error) {
    // Only root may change a file's owner, so EPERM is ignored.
    if (codeOf(error) !== 'EPERM') throw error;
  }
  await chmod(path, mode & 0o777);
}
