/** Real stores for tests that damage their files. Values begin with a checksum of key and value, as a slave's records do. */
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';

import { type DiskStore, type DiskStoreOptions, openDiskStore } from '../../src/storage/io/disk-store.ts';
import type { Change, OrderedStore, StoredRecord } from '../../src/common/store/ordered-store.ts';
import { checksum } from '../../src/common/util/checksum.ts';

export const EVERYTHING = [
  Buffer.from([0]),
  Buffer.from([0xff]),
  { records: Infinity, bytes: Infinity },
] as const;

export const isIntact = ({ key, value }: StoredRecord): boolean =>
  value.length >= 4 && value.readUInt32BE(0) === checksum(value.subarray(4), checksum(key));

export function put(name: string, text: string): Change & StoredRecord {
  const [key, value] = [Buffer.from(name, 'latin1'), Buffer.from(`    ${text}`)];
  value.writeUInt32BE(checksum(value.subarray(4), checksum(key)), 0);
  return { kind: 'put', key, value };
}

export const commit = (store: OrderedStore, changes: readonly Change[]): Promise<void> =>
  new Promise((resolve) => store.commit(changes, resolve));

/** Its log has the keys that begin with `l`. */
export const openAt = (dir: string, options: Partial<DiskStoreOptions> = {}): DiskStore =>
  openDiskStore({
    dir,
    durability: 'fsync',
    logLetter: 'l',
    isIntact,
    onFailure: (error) => {
      throw error;
    },
    ...options,
  });

/** Changes a file in place, so that a store that has it open sees it. */
export function overwrite(path: string, position: number, bytes: Buffer): void {
  const fd = openSync(path, 'r+');
  writeSync(fd, bytes, 0, bytes.length, position);
  closeSync(fd);
}

export const flipAt = (path: string, position: number, bit = 0): void =>
  overwrite(path, position, Buffer.from([(readFileSync(path)[position] ?? 0) ^ (1 << bit)]));

/** Where a file has this text. It must have it. */
export function placeOf(dir: string, name: string, text: string): readonly [path: string, position: number] {
  const path = join(dir, name);
  const position = readFileSync(path).lastIndexOf(text);
  if (position < 0) throw new Error(`${name} does not have ${text}`);
  return [path, position];
}
