/**
 * The spool: a local directory of log segments that wait for upload, so that archiving continues while the bucket is
 * slow or down (A7). The newest segment is kept after its upload, since a restart resumes from it. Segments are stored
 * in their final, uploadable form.
 */
import { mkdir, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';

import { decoderOf } from '../../common/message/json.ts';
import { codeOf, messageOf } from '../../common/util/thrown.ts';
import { optional, record, text } from '../../common/wire/shape.ts';
import { FOLDER_MODE, textIfThere, UNFINISHED } from '../../transfer/spool/files.ts';
import { lockDirectory } from '../../transfer/spool/lock.ts';
import { ArchiveError } from '../error.ts';
import type { ArchiveSegment } from '../segment-tree.ts';
import { writeDurably } from './directory.ts';
import { segmentIn, segmentName } from './names.ts';

/** The file that names the archive to which the segments belong. */
const OWNER = 'spool.json';

export interface Owner {
  readonly cluster: string;
  readonly archive: string;
  /** The fingerprint of the archive's encryption key (`ArchiveKey.check`). */
  readonly key?: string | undefined;
}

const words = text(Number.MAX_SAFE_INTEGER);
const decodeOwner = decoderOf(record<Owner>({ cluster: words, archive: words, key: optional(words) }));

interface Waiting {
  readonly segment: ArchiveSegment;
  readonly bytes: number;
}

export class UploadSpool {
  /** The segments that wait for upload, oldest first. */
  readonly waiting: Waiting[] = [];
  readonly dir: string;
  #bytes = 0;
  #uploaded: ArchiveSegment | undefined;
  #release: (() => Promise<void>) | undefined;

  constructor(dir: string) {
    this.dir = resolve(dir);
  }

  /** The total size of the waiting segments. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Locks the spool. If segments are waiting, returns the cluster and archive that they belong to. */
  open(): Promise<Owner | undefined> {
    return this.#work(async () => {
      await mkdir(this.dir, { recursive: true, mode: FOLDER_MODE });
      const locking = await lockDirectory(this.dir, (socket) => socket.destroy());
      if (locking.kind === 'taken') {
        locking.holder.destroy();
        throw new ArchiveError(`${this.dir} is used by another process: give each archiver its own --dir`);
      }
      this.#release = () => locking.release();
      for (const name of (await readdir(this.dir)).sort()) await this.#find(name);
      if (this.waiting.length === 0) return undefined;
      return decodeOwner((await textIfThere(join(this.dir, OWNER))) ?? '') ?? { cluster: '', archive: '' };
    });
  }

  /** Records which archive the spool belongs to. Call before the first segment is added. */
  adopt(owner: Owner): Promise<void> {
    return this.#work(() => writeDurably(join(this.dir, OWNER), Buffer.from(JSON.stringify(owner))));
  }

  async add(segment: ArchiveSegment, bytes: Buffer): Promise<void> {
    await this.#work(() => writeDurably(this.#pathOf(segment), bytes));
    this.waiting.push({ segment, bytes: bytes.length });
    this.#bytes += bytes.length;
  }

  /** Undefined if the segment's file was removed. */
  read(segment: ArchiveSegment): Promise<Buffer | undefined> {
    return this.#work(() =>
      readFile(this.#pathOf(segment)).catch((error: unknown) => {
        if (codeOf(error) !== 'ENOENT') throw error;
        return undefined;
      }),
    );
  }

  /** Removes the first segment from the queue. Its file stays until the next call. */
  async shift(): Promise<void> {
    const before = this.#uploaded;
    if (before !== undefined) await this.#work(() => rm(this.#pathOf(before), { force: true }));
    const first = this.waiting.shift();
    this.#uploaded = first?.segment;
    this.#bytes -= first?.bytes ?? 0;
  }

  async close(): Promise<void> {
    await this.#release?.();
  }

  async #find(name: string): Promise<void> {
    const path = join(this.dir, name);
    if (name.startsWith('log_') && name.endsWith(UNFINISHED)) return rm(path);
    const segment = segmentIn(name.replaceAll('_', '/'));
    if (segment === undefined) return;
    const { size: bytes } = await stat(path);
    this.waiting.push({ segment, bytes });
    this.#bytes += bytes;
  }

  #pathOf(segment: ArchiveSegment): string {
    return join(this.dir, segmentName(segment).replaceAll('/', '_'));
  }

  async #work<Result>(work: () => Promise<Result>): Promise<Result> {
    try {
      return await work();
    } catch (error) {
      if (codeOf(error) === undefined) throw error;
      throw new ArchiveError(`the spool in ${this.dir} cannot be used: ${messageOf(error)}`);
    }
  }
}
