/**
 * The spool: the directory in which `move-in`, a live migration from Redis, buffers the sources' data and keeps its
 * state. Only one process has it open at a time.
 *
 *     move.json          the record of the move
 *     lock-…             the socket of the process that has it open
 *     ID-0, ID-1, …      a folder for each source (`source-spool.ts`)
 *
 * Only files with these names are ever deleted, and a directory with other contents is never turned into a spool.
 */
import { readdir, rm, statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';

import { codeOf } from '../../common/util/thrown.ts';
import { inSpool } from './files.ts';
import type { MoveDirectory, RecordFile } from './move-directory.ts';
import { type MoveRecord, moveRecordIn } from './records.ts';

export type Spool = MoveDirectory<MoveRecord>;

export const SPOOL_RECORD: RecordFile<MoveRecord> = {
  name: 'move.json',
  parse: moveRecordIn,
  advice: 'move-in --give-up without --dir ends its move',
};

export const sourceFolderOf = ({ dir }: Spool, id: string, source: number): string =>
  join(dir, `${id}-${source}`);

const isSourceFolder = (name: string): boolean => /^[0-9a-f]{16}-\d+$/.test(name);

/** Deletes the folders of all sources, except those of the move `keptId`. */
export function deleteSources({ dir }: Spool, keptId?: string): Promise<void> {
  return inSpool(dir, async () => {
    const names = (await readdir(dir)).filter(isSourceFolder);
    for (const name of names.filter((one) => keptId === undefined || !one.startsWith(keptId)))
      await rm(join(dir, name), { recursive: true, force: true });
  });
}

/** The free space on the disk where this directory is, or will be. */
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
