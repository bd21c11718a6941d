/**
 * Moves the files of a damaged store out of the way, so that an empty one can begin in its directory (I15).
 *
 *      DIR/data.mdb, log.0 … ─► DIR/damaged.new/ ─► DIR/damaged.1/
 *
 * The files stay inside the data directory, since it may be a mount point. If a crash interrupts the move, the next
 * start finishes it.
 */
import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { StoreFailure } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { syncDirectory } from '../../io/node-files.ts';
import { checkNotInUse } from '../../lmdb/io/directory-lock.ts';
import { MARK_FILE } from '../../wal/mark-file.ts';
import { CHECK_MARK_FILE } from '../check-mark.ts';

/** A store that has this file is not used again. The file contains the reason. */
export const FAILED_FILE = 'FAILED';

const FILES = new RegExp(
  `^((data|lock)\\.mdb|(log|journal)\\.\\d+|${MARK_FILE}|${CHECK_MARK_FILE}|${FAILED_FILE})$`,
);
const UNFINISHED = 'damaged.new';
const FOLDER = /^damaged\.(\d+)$/;

/** The maximum number of stores that are set aside. A disk that fails more often needs an operator. */
const FOLDERS_MAX = 5;

/** Whether opening failed because a check found damage. An unexpected error does not count as proof of damage. */
export function isDamage(error: unknown): error is Error {
  if (!(error instanceof StoreFailure)) return error instanceof BrokenStore;
  return error.reason === 'damaged' && (error.cause === undefined || isDamage(error.cause));
}

/** The numbers of the `damaged.N` folders, oldest first. */
const numbersIn = (dir: string): readonly number[] =>
  (existsSync(dir) ? readdirSync(dir) : [])
    .flatMap((name) => FOLDER.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((one, other) => one - other);

const folderOf = (dir: string, number: number): string => join(dir, `damaged.${number}`);

export const hasSetAside = (dir: string): boolean => numbersIn(dir).length > 0;

/**
 * Moves the store's files, and returns their new folder. This process must not have the store open. Throws with a
 * message for the user.
 */
export function setAside(dir: string): string {
  checkNotInUse(dir);
  if (numbersIn(dir).length >= FOLDERS_MAX) {
    throw new Error(
      `the data in ${dir} was damaged ${FOLDERS_MAX + 1} times: replace the disk, or move the folders damaged.* away`,
    );
  }
  mkdirSync(join(dir, UNFINISHED), { mode: 0o700 });
  syncDirectory(dir);
  return move(dir);
}

/** Completes a move that a crash interrupted. Call before opening a store. */
export function finishSettingAside(dir: string): void {
  if (!existsSync(join(dir, UNFINISHED))) return;
  checkNotInUse(dir);
  move(dir);
}

function move(dir: string): string {
  const unfinished = join(dir, UNFINISHED);
  for (const name of readdirSync(dir))
    if (FILES.test(name)) renameSync(join(dir, name), join(unfinished, name));
  syncDirectory(unfinished);
  syncDirectory(dir);
  const folder = folderOf(dir, (numbersIn(dir).at(-1) ?? 0) + 1);
  renameSync(unfinished, folder);
  syncDirectory(dir);
  return folder;
}

/**
 * Deletes all but the `kept` newest `damaged.N` folders, and returns the deleted ones. The caller must be sure that
 * they do not hold the last copy of any data.
 */
export async function deleteSetAside(dir: string, kept: number): Promise<readonly string[]> {
  const folders = numbersIn(dir)
    .slice(0, kept === 0 ? undefined : -kept)
    .map((number) => folderOf(dir, number));
  for (const folder of folders) await rm(folder, { recursive: true, force: true });
  return folders;
}
