/**
 * A disk under the files of a store that is full now and then, and says so with a write, or only with a flush.
 *
 *      write ─► dirty ─┬─ flushed ────► durable
 *                      └─ no space ───► each page durable or forgotten, and none dirty any more, as on Linux
 *
 * It stands in for the functions of `node:fs` that the store uses. LMDB writes its pages past it. They count as durable,
 * because LMDB has flushed them before it writes a root. The roots themselves pass through here.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, join } from 'node:path';

import { below, type Prng } from '../../../src/common/util/prng.ts';
import { nodeLoop } from '../../../src/storage/io/node-platform.ts';

const PAGE_BYTES = 4_096;
const ROOT_PAGES: readonly number[] = [0, 1];
const DATABASE = 'data.mdb';
const isOurs = (name: string): boolean => name === DATABASE || name.startsWith('log.');

/** Nobody waits here for another program to delete something. */
const HASTE = 50;

interface File {
  readonly path: string;
  readonly durable: Map<number, Buffer>;
  readonly dirty: Set<number>;
  /** What was last written here or flushed. A page that is another one now was written past this disk. */
  readonly known: Map<number, Buffer>;
}

type DirectWrite = [fd: number, bytes: Buffer, from: number, length: number, position: number];

const real = { ...fs };
const realAfter = nodeLoop.after;

const noSpace = (): Error => Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });

export class ForgetfulDisk {
  /** How many in a hundred writes and flushes find no space. */
  fullPercent = 0;
  /** Called in the middle of each write. */
  onWrite: () => void = () => undefined;
  readonly #random: Prng;
  readonly #files = new Map<string, File>();
  readonly #paths = new Map<number, string>();
  readonly #direct = new Set<number>();

  constructor(random: Prng) {
    this.#random = random;
  }

  /** Takes the place of the real one for the whole process, until `end`. */
  begin(): void {
    Object.assign(fs, {
      openSync: (path: string, ...rest: [number]) => {
        const again = /^\/proc\/self\/fd\/(\d+)$/.exec(path)?.[1];
        if (again !== undefined) return this.#openDirect(Number(again));
        const fd = real.openSync(path, ...rest);
        this.#direct.delete(fd);
        this.#paths.set(fd, path);
        if (isOurs(basename(path)) && !this.#files.has(path)) this.#files.set(path, fileAt(path, fd));
        return fd;
      },
      writevSync: (fd: number, pieces: readonly Buffer[], position: number) =>
        this.#files.has(this.#paths.get(fd) ?? '')
          ? this.#write(fd, pieces, position)
          : real.writevSync(fd, pieces, position),
      write: (...call: [...DirectWrite, (error: unknown, bytes?: number) => void]) => {
        if (!this.#direct.has(call[0])) return real.write(...call);
        setImmediate(() => {
          const done = call[5];
          let written: number;
          try {
            written = this.#writeDirect(call);
          } catch (error) {
            return done(error);
          }
          done(null, written);
        });
      },
      writeSync: (...call: DirectWrite) =>
        this.#direct.has(call[0]) ? this.#writeDirect(call) : real.writeSync(...call),
      fdatasync: (fd: number, done: (error: Error | null) => void) => {
        const flush = this.#flush(fd);
        setImmediate(() => done(flush()));
      },
      fdatasyncSync: (fd: number) => {
        const error = this.#flush(fd)();
        if (error !== null) throw error;
      },
    });
    nodeLoop.after = (ms, ...rest) => realAfter(ms / HASTE, ...rest);
    syncBuiltinESMExports();
  }

  end(): void {
    const { openSync, write, writeSync, writevSync, fdatasync, fdatasyncSync } = real;
    Object.assign(fs, { openSync, write, writeSync, writevSync, fdatasync, fdatasyncSync });
    nodeLoop.after = realAfter;
    syncBuiltinESMExports();
  }

  /** Puts into another directory what is left after a power failure, or if only the process has died. */
  copyTo(dir: string, from: string, isPowerLost: boolean): void {
    real.mkdirSync(dir, { recursive: true });
    for (const name of real.readdirSync(from).filter(isOurs)) {
      const path = join(from, name);
      const bytes = real.readFileSync(path);
      const file = this.#files.get(path);
      if (isPowerLost && file !== undefined) this.#forget(file, bytes);
      real.writeFileSync(join(dir, name), bytes);
    }
  }

  #forget(file: File, bytes: Buffer): void {
    const isDatabase = basename(file.path) === DATABASE;
    const pages = isDatabase
      ? ROOT_PAGES
      : Array.from({ length: Math.ceil(bytes.length / PAGE_BYTES) }, (_, at) => at);
    for (const page of pages) {
      const now = pageOf(bytes, page);
      const isOpen = file.dirty.has(page) || (isDatabase && !(file.known.get(page)?.equals(now) ?? false));
      if (isOpen && below(this.#random, 2) === 0) continue;
      now.fill(0);
      file.durable.get(page)?.copy(now);
    }
  }

  #openDirect(first: number): number {
    const { path } = this.#fileOf(first);
    const fd = real.openSync(path, 'r+');
    this.#paths.set(fd, path);
    this.#direct.add(fd);
    return fd;
  }

  /** It flushes its own pages, and no others. */
  #writeDirect([fd, bytes, from, length, position]: readonly [...DirectWrite, ...unknown[]]): number {
    const { dirty } = this.#fileOf(fd);
    const others = [...dirty].filter(
      (page) => page < position / PAGE_BYTES || page >= (position + length) / PAGE_BYTES,
    );
    const written = this.#write(fd, [bytes.subarray(from, from + length)], position);
    for (const page of others) dirty.delete(page);
    const error = this.#flush(fd)();
    for (const page of others) dirty.add(page);
    if (error !== null) throw error;
    return written;
  }

  #isFull(): boolean {
    return below(this.#random, 100) < this.fullPercent;
  }

  #fileOf(fd: number): File {
    const file = this.#files.get(this.#paths.get(fd) ?? '');
    if (file === undefined) throw new Error('the store writes to a file that it has not opened');
    return file;
  }

  #write(fd: number, pieces: readonly Buffer[], position: number): number {
    const bytes = Buffer.concat(pieces);
    const isFull = this.#isFull();
    // Some of it may arrive before the space is used up.
    const length = isFull ? below(this.#random, bytes.length) : bytes.length;
    if (isFull && (length === 0 || below(this.#random, 2) === 0)) throw noSpace();
    const file = this.#fileOf(fd);
    const middle = below(this.#random, length + 1);
    real.writeSync(fd, bytes, 0, middle, position);
    this.onWrite();
    real.writeSync(fd, bytes, middle, length - middle, position + middle);
    const end = Math.ceil((position + length) / PAGE_BYTES);
    for (let page = Math.floor(position / PAGE_BYTES); page < end; page += 1) {
      file.dirty.add(page);
      file.known.set(page, readPage(fd, page));
    }
    return length;
  }

  /** What is written after the call is not part of it. */
  #flush(fd: number): () => Error | null {
    const file = this.#fileOf(fd);
    const pages = [...file.dirty].map((page) => [page, readPage(fd, page)] as const);
    file.dirty.clear();
    const isFull = pages.length > 0 && this.#isFull();
    return () => {
      for (const [page, bytes] of pages)
        if (!isFull || below(this.#random, 2) === 0) file.durable.set(page, bytes);
      return isFull ? noSpace() : null;
    };
  }
}

function fileAt(path: string, fd: number): File {
  const pages = Array.from({ length: Math.ceil(real.fstatSync(fd).size / PAGE_BYTES) }, (_, page) => page);
  const durable = new Map(pages.map((page) => [page, readPage(fd, page)]));
  return { path, durable, dirty: new Set(), known: new Map(durable) };
}

const pageOf = (bytes: Buffer, page: number): Buffer =>
  bytes.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES);

function readPage(fd: number, page: number): Buffer {
  const bytes = Buffer.alloc(PAGE_BYTES);
  real.readSync(fd, bytes, 0, PAGE_BYTES, page * PAGE_BYTES);
  return bytes;
}
