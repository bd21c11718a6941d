/**
 * The working directory of a move (a live migration into or out of Piazza). It holds the move's state as a JSON file
 * (the record), and a socket that serves as a lock, and on which the running move receives `--cut-over` and
 * `--give-up`.
 */
import { chmod, mkdir, readdir, rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { dirname, join, resolve } from 'node:path';

import { UsageError } from '../../client/errors.ts';
import { invariant } from '../../common/invariant.ts';
import { codeOf } from '../../common/util/thrown.ts';
import { FOLDER_MODE, inSpool, replaceFile, syncFolder, textIfThere, UNFINISHED } from './files.ts';
import { isLockName, lockDirectory } from './lock.ts';

export interface RecordFile<Record> {
  readonly name: string;
  /** Returns undefined if the record is damaged. */
  readonly parse: (json: string) => Record | undefined;
  /** What the operator should do about a damaged record. */
  readonly advice: string;
}

/** Reads the record without taking the lock. Undefined if there is no move yet. */
export function recordIn<Record>(dir: string, file: RecordFile<Record>): Promise<Record | undefined> {
  return inSpool(dir, async () => {
    const path = join(dir, file.name);
    const text = await textIfThere(path);
    const record = text === undefined ? undefined : file.parse(text);
    if (text !== undefined && record === undefined)
      throw new UsageError(`${path} is damaged, or not of this release: ${file.advice}`);
    return record;
  });
}

export class MoveDirectory<Record> {
  readonly dir: string;
  readonly close: () => Promise<void>;
  readonly #path: string;
  #record: Record | undefined;

  /**
   * Creates the directory if needed, and locks it. If another process has the lock, returns a connection to that
   * process.
   */
  static open<Record>(
    dir: string,
    file: RecordFile<Record>,
    onConnection: (socket: Socket) => void,
  ): Promise<MoveDirectory<Record> | Socket> {
    return inSpool(dir, async () => {
      if ((await recordIn(dir, file)) === undefined) await prepare(dir, file.name);
      const lock = await lockDirectory(dir, onConnection);
      if (lock.kind === 'taken') return lock.holder;
      return new MoveDirectory(dir, file.name, await recordIn(dir, file), () => lock.release());
    });
  }

  private constructor(dir: string, name: string, record: Record | undefined, close: () => Promise<void>) {
    this.dir = dir;
    this.#path = join(dir, name);
    this.#record = record;
    this.close = close;
  }

  get hasMove(): boolean {
    return this.#record !== undefined;
  }

  get record(): Record {
    invariant(this.#record, 'the move has begun');
    return this.#record;
  }

  update(change: Partial<Record>): Promise<void> {
    return this.save({ ...this.record, ...change });
  }

  async save(record: Record): Promise<void> {
    await inSpool(this.dir, () => replaceFile(this.#path, `${JSON.stringify(record, undefined, 2)}\n`));
    this.#record = record;
  }

  async deleteRecord(): Promise<void> {
    await inSpool(this.dir, async () => {
      for (const path of [this.#path + UNFINISHED, this.#path]) await rm(path, { force: true });
    });
    this.#record = undefined;
  }
}

/** Whether a directory without a record may contain this name. `lost+found` exists at the root of a file system. */
const isAllowedWithout = (recordFile: string, name: string): boolean =>
  isLockName(name) || name === recordFile + UNFINISHED || name === 'lost+found';

/** Makes the directory of a new move. */
async function prepare(dir: string, recordFile: string): Promise<void> {
  await mkdir(dir, { recursive: true, mode: FOLDER_MODE });
  const names = await readdir(dir);
  // The record file is acceptable: another process may just have begun a move here.
  if (!names.includes(recordFile) && !names.every((name) => isAllowedWithout(recordFile, name)))
    throw new UsageError(
      `${dir} is neither empty nor the directory of a move: name a new directory with --dir`,
    );
  // The directory may be a volume that belongs to another user. The files in it are private anyway.
  await chmod(dir, FOLDER_MODE).catch((error: unknown) => {
    if (codeOf(error) !== 'EPERM') throw error;
  });
  await syncFolder(dirname(resolve(dir)));
}
