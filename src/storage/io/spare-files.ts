/**
 * Space that is put aside for a start on a full disk. Each start begins a new segment of the write-ahead log, and needs
 * a file for it.
 *
 *      spare.0, spare.1 (zeros) ─► a start finds the disk full ─► log.N, log.N+1: free files of the log
 *
 * The files are renamed, not deleted, since the program that has filled the disk would take the freed space. Two are
 * enough for any number of starts, because a start merges a short last segment into the new one, and frees its file.
 */
import { existsSync, readdirSync, renameSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { scaledToDisk, spaceOf } from '../../common/disk-space.ts';
import { saysFull } from '../full-disk.ts';
import { checkNotInUse } from '../lmdb/io/directory-lock.ts';

const NAMES = ['spare.0', 'spare.1'];

/** Enough for the head of a segment with thousands of partitions, and the commits of a start. */
const SPARE_BYTES = 1 << 20;

/** With less free space, the files that a start writes may not fit. */
const startBytes = (): number => SPARE_BYTES + scaledToDisk(8 << 20);

export const isNearlyFull = (dir: string): boolean =>
  existsSync(dir) && spaceOf(statfsSync(dir)).freeBytes < startBytes();

/** Writes the files that are missing. If the disk fills up meanwhile, that is left to the next call. */
export function keepSpareFiles(dir: string): void {
  for (const path of NAMES.map((name) => join(dir, name)))
    try {
      if (statSync(path, { throwIfNoEntry: false })?.size !== SPARE_BYTES)
        writeFileSync(path, Buffer.alloc(SPARE_BYTES), { mode: 0o600 });
    } catch (error) {
      if (!saysFull(error)) throw error;
      rmSync(path, { force: true });
    }
}

/** Call before opening the store. */
export function useSpareFilesIfFull(dir: string): void {
  if (!isNearlyFull(dir)) return;
  const names = readdirSync(dir);
  const numbers = names.flatMap((name) => /^log\.(\d+)$/.exec(name)?.[1] ?? []).map(Number);
  // A store without a log is new, and a file of zeros would make it look damaged.
  if (numbers.length === 0) return;
  checkNotInUse(dir);
  for (const [index, name] of NAMES.filter((one) => names.includes(one)).entries())
    renameSync(join(dir, name), join(dir, `log.${Math.max(...numbers) + 1 + index}`));
}
