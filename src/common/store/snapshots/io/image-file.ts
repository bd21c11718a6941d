/**
 * The before-images of one snapshot: an LMDB file beside the store. It loses its name at once, so the system frees its space
 * when it is closed, and after a crash. Nothing is flushed.
 */
import { closeSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { open, type RootDatabase } from 'lmdb';

import { takeStored } from '../../checks.ts';
import { reasonBehind } from '../../io/full-disk.ts';
import { DATA, startOf } from '../../io/lmdb-environment.ts';
import { checkSpace } from '../../io/lmdb-header.ts';
import type { RangeLimit, StoredRecord } from '../../ordered-store.ts';

const NAME = 'before-images';

/** LMDB holds so many, at most. */
const DESCRIPTORS = 4;

/** If LMDB cannot open a file, its library ends the process with a segmentation fault. */
function checkCanOpen(dir: string, path: string): void {
  checkSpace(dir);
  const descriptors: number[] = [];
  try {
    while (descriptors.length < DESCRIPTORS) descriptors.push(openSync(path, 'a', 0o600));
  } finally {
    descriptors.forEach(closeSync);
  }
}

export class ImageFile {
  readonly #db: RootDatabase<Buffer, Buffer>;

  constructor(dir: string) {
    const path = join(dir, NAME);
    const remove = (): void => [path, `${path}-lock`].forEach((one) => rmSync(one, { force: true }));
    remove();
    try {
      checkCanOpen(dir, path);
      this.#db = open({
        path,
        noSubdir: true,
        noSync: true,
        overlappingSync: false,
        eventTurnBatching: false,
        ...DATA,
      });
    } finally {
      remove();
    }
  }

  has(key: Buffer): boolean {
    return this.#db.doesExist(key);
  }

  get(key: Buffer): Buffer | undefined {
    return this.#db.get(key);
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    if (from.compare(to) >= 0) return [];
    return takeStored(this.#db.getRange({ start: startOf(from), end: to }), limit);
  }

  /** Resolves when reads see them. */
  async add(images: readonly StoredRecord[]): Promise<void> {
    try {
      await this.#db.batch(() => {
        for (const { key, value } of images) void this.#db.put(key, value);
      });
    } catch (error) {
      throw (await reasonBehind(error)) ?? error;
    }
  }

  close(): Promise<void> {
    return this.#db.close();
  }
}
