/**
 * The directory of a move. One process at a time has it open.
 *
 *     move.json          the record of the move
 *     lock-…             the socket of the process that has it open
 *     ID-0, ID-1, …      a folder for each source (`source-spool.ts`)
 *
 * Nothing is deleted but what has one of these names, and a directory with other things in it is never made a spool.
 */
import { chmod, mkdir, readdir, rm, statfs } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { dirname, join, resolve } from 'node:path';

import { invariant } from '../../common/invariant.ts';
import { codeOf } from '../../common/util/thrown.ts';
import { UsageError } from '../../client/errors.ts';
import { type MoveRecord, moveRecordIn } from './records.ts';
import { FOLDER_MODE, inSpool, replaceFile, syncFolder, textIfThere, UNFINISHED } from './files.ts';
import { isLockName, lockDirectory } from './lock.ts';

const RECORD_FILE = 'move.json';

/** A file system has the last at its top. */
const isAllowedWithout = (recordFile: string, name: string): boolean =>
  isLockName(name) || name === recordFile + UNFINISHED || name === 'lost+found';

const isSourceFolder = (name: string): boolean => /^[0-9a-f]{16}-\d+$/.test(name);

export class Spool {
  readonly dir: string;
  readonly close: () => Promise<void>;
  #record: MoveRecord | undefined;

  /** Undefined if there is no spool yet. It needs no lock. */
  static recordIn(dir: string): Promise<MoveRecord | undefined> {
    return inSpool(dir, async () => {
      const path = join(dir, RECORD_FILE);
      const text = await textIfThere(path);
      const record = text === undefined ? undefined : moveRecordIn(text);
      if (text !== undefined && record === undefined)
        throw new UsageError(
          `${path} is damaged, or not of this release: move-in --give-up without --dir ends its move`,
        );
      return record;
    });
  }

  /** Makes the directory if it is missing. If another process has it open, this returns a connection to that. */
  static open(dir: string, onConnection: (socket: Socket) => void): Promise<Spool | Socket> {
    return inSpool(dir, async () => {
      if ((await Spool.recordIn(dir)) === undefined) await prepare(dir, RECORD_FILE);
      const lock = await lockDirectory(dir, onConnection);
      if (lock.kind === 'taken') return lock.holder;
      return new Spool(dir, await Spool.recordIn(dir), () => lock.release());
    });
  }

  private constructor(dir: string, record: MoveRecord | undefined, close: () => Promise<void>) {
    this.dir = dir;
    this.#record = record;
    this.close = close;
  }

  get hasMove(): boolean {
    return this.#record !== undefined;
  }

  get record(): MoveRecord {
    invariant(this.#record, 'the move has begun');
    return this.#record;
  }

  update(change: Partial<MoveRecord>): Promise<void> {
    return this.save({ ...this.record, ...change });
  }

  async save(record: MoveRecord): Promise<void> {
    await inSpool(this.dir, () =>
      replaceFile(join(this.dir, RECORD_FILE), `${JSON.stringify(record, undefined, 2)}\n`),
    );
    this.#record = record;
  }

  folderOf(id: string, source: number): string {
    return join(this.dir, `${id}-${source}`);
  }

  /** Deletes the folders of all sources, except those of this move. */
  deleteSources(keptId?: string): Promise<void> {
    return inSpool(this.dir, async () => {
      const names = (await readdir(this.dir)).filter(isSourceFolder);
      for (const name of names.filter((one) => keptId === undefined || !one.startsWith(keptId)))
        await rm(join(this.dir, name), { recursive: true, force: true });
    });
  }

  /** Leaves the directory empty. */
  async delete(): Promise<void> {
    await this.deleteSources();
    await inSpool(this.dir, async () => {
      for (const name of [RECORD_FILE + UNFINISHED, RECORD_FILE])
        await rm(join(this.dir, name), { force: true });
    });
    this.#record = undefined;
  }
}

/** Makes the directory of a new move. */
export async function prepare(dir: string, recordFile: string): Promise<void> {
  await mkdir(dir, { recursive: true, mode: FOLDER_MODE });
  const names = await readdir(dir);
  // Another process may have made it a spool meanwhile.
  if (!names.includes(recordFile) && !names.every((name) => isAllowedWithout(recordFile, name)))
    throw new UsageError(`${dir} is no spool, and is not empty: name a new directory with --dir`);
  // It may be a volume that belongs to another user. What is in it is private anyway.
  await chmod(dir, FOLDER_MODE).catch((error: unknown) => {
    if (codeOf(error) !== 'EPERM') throw error;
  });
  await syncFolder(dirname(resolve(dir)));
}

/** On the disk where this directory is, or will be. */
export function freeBytesAt(dir: string): Promise<number> {
  return inSpool(dir, async () => {
    try {
      const { bavail, bsize } = await statfs(dir);
      return bavail * bsize;
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') throw error;
      return freeBytesAt(dirname(resolve(dir)));
    }
  });
}
