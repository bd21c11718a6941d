/**
 * File helpers for the spool, the directory in which a move buffers the source's data. The files contain all of that
 * data, so only their owner may read them.
 */
import { type FileHandle, open, readFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';

import { codeOf, messageOf } from '../../common/util/thrown.ts';
import { PiazzaError, RefusedError } from '../../client/errors.ts';
import { moveError } from '../move-error.ts';

export const FILE_MODE = 0o600;
export const FOLDER_MODE = 0o700;

/** The suffix of a file that is still being written. */
export const UNFINISHED = '.tmp';

export const isDiskFull = (error: unknown): boolean => ['ENOSPC', 'EDQUOT'].includes(codeOf(error) ?? '');

/** Turns the errors of the system into one line that names the spool. */
export async function inSpool<Result>(dir: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof PiazzaError || codeOf(error) === undefined) throw error;
    if (!isDiskFull(error)) throw moveError(`the spool in ${dir} cannot be used: ${messageOf(error)}`);
    throw new RefusedError('NOSPACE', `the disk of ${dir} is full: make room, and run this again to go on`);
  }
}

export const damaged = (path: string): PiazzaError =>
  moveError(`${path} is damaged: end this move with --give-up, and begin it again`);

export async function withFile<Result>(
  path: string,
  flags: string,
  work: (file: FileHandle) => Promise<Result>,
): Promise<Result> {
  const file = await open(path, flags, FILE_MODE);
  try {
    return await work(file);
  } finally {
    await file.close();
  }
}

/** Fsyncs a directory, so that new or renamed files in it survive a power loss. */
export const syncFolder = (path: string): Promise<void> => withFile(path, 'r', (folder) => folder.sync());

/** Replaces a file atomically: a crash leaves the old text or the new one. */
export async function replaceFile(path: string, text: string): Promise<void> {
  await withFile(path + UNFINISHED, 'w', async (file) => {
    await file.writeFile(text);
    await file.sync();
  });
  await rename(path + UNFINISHED, path);
  await syncFolder(dirname(path));
}

export async function textIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined;
    throw error;
  }
}

/** Returns fewer than `length` bytes at the end of the file. */
export async function readAt(file: FileHandle, at: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, at);
  return buffer.subarray(0, bytesRead);
}
