/**
 * The before-images of one snapshot (the old values of the records changed since it began), in an LMDB file beside the
 * store. The file is unlinked at once, so the system frees its space when it is closed, and after a crash. Nothing is
 * flushed.
 *
 *     u32 checksum of key and image │ image
 *
 * A read throws if an image is damaged or lost, since a miss would let the record's later value into the snapshot.
 */
import { randomBytes } from 'node:crypto';
import { close, closeSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { open, type RootDatabase } from 'lmdb';

import { scaledToMemory } from '../../../common/memory/limits.ts';
import type { RangeLimit, StoredRecord } from '../../../common/store/ordered-store.ts';
import type { Task } from '../../../common/task.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { takeStored } from '../../checks.ts';
import { FACTOR_BYTES, KeyIndex } from '../../integrity/key-index.ts';
import { awaited } from '../../io/promises.ts';
import { withReason } from '../../lmdb/io/commit-errors.ts';
import { DATA, FREE_LIST, SMALL_PAGES, startOf } from '../../lmdb/io/lmdb-environment.ts';
import { checkSpace } from '../../lmdb/io/lmdb-header.ts';
import type { Images } from '../moving-snapshot.ts';

const NAME = 'before-images';

/** The file descriptors that are needed: up to four for LMDB, and one for us. */
const DESCRIPTORS = 5;

/**
 * Throws if space or file descriptors are lacking. Checked in advance, since the LMDB library segfaults if it cannot
 * open a file.
 */
function checkCanOpen(dir: string, path: string): void {
  checkSpace(dir);
  const descriptors: number[] = [];
  try {
    while (descriptors.length < DESCRIPTORS) descriptors.push(openSync(path, 'a', 0o600));
  } finally {
    descriptors.forEach(closeSync);
  }
}

const CHECKSUM_BYTES = 4;

/** Enough for six million images. */
const INDEX_BYTES_MAX = 128 << 20;

const checksumOf = ({ key, value }: StoredRecord): number => checksum(value, checksum(key));

function sealed(image: StoredRecord): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), image.value]);
  bytes.writeUInt32BE(checksumOf(image));
  return bytes;
}

function unsealed(key: Buffer, bytes: Buffer): StoredRecord {
  const image = { key, value: bytes.subarray(CHECKSUM_BYTES) };
  if (bytes.length < CHECKSUM_BYTES || bytes.readUInt32BE() !== checksumOf(image))
    throw new Error('a before-image does not match its checksum');
  return image;
}

export class ImageFile implements Images {
  readonly #db: RootDatabase<Buffer, Buffer>;
  /**
   * An extra descriptor, closed last and asynchronously. The last close of an unlinked file blocks until its space is
   * freed, which must not stall the main thread.
   */
  readonly #lastFd: number;
  readonly #index = new KeyIndex(randomBytes(FACTOR_BYTES), scaledToMemory(INDEX_BYTES_MAX));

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
        ...FREE_LIST,
        ...SMALL_PAGES,
        ...DATA,
      });
      this.#lastFd = openSync(path, 'r');
    } finally {
      remove();
    }
  }

  has(key: Buffer): boolean {
    return this.#index.isDropped ? this.#db.doesExist(key) : !this.#index.agrees(key, undefined);
  }

  get(key: Buffer): Buffer | undefined {
    return this.has(key) ? this.#read(key) : undefined;
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    if (from.compare(to) >= 0) return [];
    const start = startOf(from);
    const images = takeStored(
      this.#db.getRange({ start, end: to }).map(({ key, value }) => unsealed(key, value)),
      limit,
    );
    // Verify the keys just before and after the result. A damaged key that hides part of the range would be among them.
    for (const key of this.#db.getKeys({ start, reverse: true, limit: 2 })) this.#checkKey(key);
    for (const key of this.#db.getKeys({ start, offset: images.length, limit: 1 })) this.#checkKey(key);
    return images;
  }

  /**
   * Verifies the checksum of a key and its image. Images can be large, so keys in the in-memory index are trusted
   * without a read. A key missing from that index is either being added, or damaged.
   */
  #checkKey(key: Buffer): void {
    if (this.#index.isDropped || !this.has(key)) this.#read(key);
  }

  #read(key: Buffer): Buffer {
    const bytes = this.#db.get(key);
    if (bytes === undefined) throw new Error('a before-image is missing');
    return unsealed(key, bytes).value;
  }

  *add(images: readonly StoredRecord[]): Task {
    const putAll = (): void => {
      for (const image of images) void this.#db.put(image.key, sealed(image));
    };
    yield* awaited(() => withReason(this.#db.batch(putAll)));
    for (const { key } of images) this.#index.set(key, 0);
  }

  *close(): Task {
    yield* awaited(() => this.#db.close());
    yield* awaited(() => promisify(close)(this.#lastFd));
  }
}
