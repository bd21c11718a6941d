/**
 * Moves a new dump into place. A file that it would replace is kept under a backup name, unless that file is an earlier
 * dump of this same store (this server's database). Any other file is called "foreign", and so is a dump of this store
 * that somebody has copied or moved back.
 *
 *     dump.rdb                           the dump
 *     appendonlydir/                     a manifest, and the same dump as its base; before Redis 7 only appendonly.aof
 *     dump.rdb.before-piazza, …          backups of foreign files
 *     saved, in the server's own folder  the store's id, and the length, checksum and time of each dump that it wrote
 *
 * Invariants
 *   1. Each target path holds either a complete new dump or its previous content.
 *   2. A file that is not listed in `saved` has its backup name on disk before it loses its original name.
 *   3. A dump is listed in `saved` before it is moved into place, so a crash never makes it look foreign. Its time is
 *      added afterwards, since a copy has another. The last line is the ctime of `dump.rdb`, which even `mv` and `cp -p`
 *      change. The append-only files have none, since backups of them are made by hard links, which change it, too.
 *   4. Servers with another `appendfilename` may share the folder. Their files stay where they are.
 *   5. Hard links between these paths are only temporary, since `cp backup dump.rdb`, or a Redis that appends, would
 *      change both linked files.
 */
import { constants } from 'node:fs';
import {
  appendFile,
  copyFile,
  link,
  lstat,
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { codeOf } from '../../../common/util/thrown.ts';
import type { Family } from '../../../redis/rdb/header.ts';
import { isPartOf } from '../../../redis/dumps/aof-names.ts';
import type { Targets } from '../../../redis/frontend/saving/saver.ts';

export interface Places {
  /** The server's own data folder, which has the file `saved`. */
  readonly home: string;
  readonly dir: string;
  /** See `DumpFile.isPrivate`. */
  readonly isPrivate?: boolean;
  readonly dbfilename: string;
  readonly appendfilename: string;
  readonly appenddirname: string;
}

interface Callbacks {
  readonly onKept: (path: string, kept: string) => void;
  /** Rejects if the disk has no room for a copy of this size. */
  readonly checkRoom: (bytes: number) => Promise<void>;
}

interface KeptName {
  readonly kept: string;
  readonly isDone: boolean;
}

const KEPT = '.before-piazza';
const TOUCHED = '.touched';
const TEMPORARY = '.piazza-tmp';
const CTIME = 'ctime ';
const CHECKSUM_BYTES = 8;

/** The error codes that mean that a hard link is not supported, or not permitted for another user's file. */
const NO_LINKS = ['EPERM', 'ENOTSUP', 'ENOSYS', 'EMLINK', 'EXDEV'];

export class SavedFiles {
  /** The path to which a dump is written before it is moved into place. */
  readonly temporary: string;
  readonly #places: Places;
  readonly #store: string;
  readonly #onKept: Callbacks['onKept'];
  readonly #checkRoom: Callbacks['checkRoom'];
  readonly #dump: string;
  readonly #single: string;
  readonly #folder: string;
  readonly #baseName: string;
  readonly #manifestName: string;

  constructor(places: Places, store: string, { onKept, checkRoom }: Callbacks) {
    const { dir, dbfilename, appendfilename, appenddirname } = places;
    this.#places = places;
    this.#store = store;
    this.#onKept = onKept;
    this.#checkRoom = checkRoom;
    this.temporary = join(dir, `${dbfilename}${TEMPORARY}`);
    this.#dump = join(dir, dbfilename);
    this.#single = join(dir, appendfilename);
    this.#folder = join(dir, appenddirname);
    this.#baseName = `${appendfilename}.1.base.rdb`;
    this.#manifestName = `${appendfilename}.manifest`;
  }

  /** When the dump was written, and whether by this store. Undefined if there is none. */
  async dump(): Promise<{ readonly savedAt: number; readonly isOwn: boolean } | undefined> {
    const found = this.#places.dbfilename === '' ? undefined : await unlessAbsent(stat(this.#dump));
    return found && { savedAt: found.mtimeMs, isOwn: await this.#isOwn(this.#dump) };
  }

  /** Copies a foreign dump to its backup name early. If that fails, the dump is backed up when it is replaced. */
  async keepDump(): Promise<void> {
    const dump = this.#dump;
    if ((await this.dump())?.isOwn !== false || (await this.#keptNameOf(dump)).isDone) return;
    const copy = `${dump}${KEPT}${TEMPORARY}`;
    try {
      const { atime, mtime } = await stat(dump);
      await rm(copy, { force: true });
      await this.#copy(dump, copy);
      await utimes(copy, atime, mtime);
      const { kept } = await this.#keptNameOf(dump);
      await rename(copy, kept);
      await flush(dirname(dump));
      this.#onKept(dump, kept);
    } finally {
      await rm(copy, { force: true });
    }
  }

  /** Makes the dump a foreign file, which is not replaced without a backup. */
  async disownDump(): Promise<void> {
    await this.#list(await this.#ownAmong(this.#appendOnlyPaths));
  }

  /**
   * Detects from the dumps in the directory whether Piazza has replaced a Valkey. New dumps must be readable by the
   * server that a user would return to, and Redis and Valkey cannot read each other's hashes with expiring fields.
   */
  async family(): Promise<Family | undefined> {
    const folders = [this.#folder, `${this.#folder}${KEPT}`];
    const listed = await Promise.all(
      folders.map((folder) => unlessAbsent(readdir(folder), 'ENOTDIR', 'EACCES')),
    );
    const bases = folders.flatMap((folder, at) =>
      (listed[at] ?? []).filter((name) => name.endsWith('.base.rdb')).map((name) => join(folder, name)),
    );
    const ends = await Promise.all([this.#dump, `${this.#dump}${KEPT}`, ...bases].map(endsOf));
    return ends.some((one) => one?.first.toString('latin1').startsWith('VALKEY')) ? 'valkey' : undefined;
  }

  removeTemporary(): Promise<void> {
    return rm(this.temporary, { force: true });
  }

  /** Moves the dump into place. The temporary file must be complete and on disk. */
  async publish({ dump, appendOnly }: Targets): Promise<void> {
    const paths = [this.#dump, ...this.#appendOnlyPaths];
    const isKept = await this.#keepTouched(dump);
    await this.#list([...(await this.#ownAmong(paths)), await fingerprintOf(this.temporary)]);
    if (dump) await (isKept ? this.#name(this.#dump) : this.#replace(this.#dump));
    if (appendOnly) await this.#publishAppendOnly();
    // Unlist the replaced dumps: if one is put back later, it is somebody's backup and must be kept.
    await this.#list(await this.#ownAmong(paths));
    // Removing the second name of a file changes its ctime.
    await this.removeTemporary();
    if (await this.#isOwn(this.#dump))
      await appendFile(this.#listPath, `\n${await ctimeLineOf(this.#dump)}`, { flush: true });
  }

  get #listPath(): string {
    return join(this.#places.home, 'saved');
  }

  /** The next list leaves out a dump that was touched, so it is kept while it can still be told from a foreign one. */
  async #keepTouched(isReplaced: boolean): Promise<boolean> {
    if (!(await this.#isDumpListed()) || (await this.#isOwn(this.#dump))) return false;
    if (!isReplaced || !(await this.#keepByLink(this.#dump))) await this.keepDump();
    return true;
  }

  get #appendOnlyPaths(): readonly string[] {
    return [this.#single, join(this.#folder, this.#baseName)];
  }

  async #publishAppendOnly(): Promise<void> {
    const hasManifest = await exists(join(this.#folder, this.#manifestName));
    if (!hasManifest && (await exists(this.#single))) await this.#replace(this.#single);
    else if (await this.#isOwnFolder()) await this.#name(join(this.#folder, this.#baseName));
    else await this.#replaceAppendOnly();
  }

  async #replaceAppendOnly(): Promise<void> {
    const names = (await unlessAbsent(readdir(this.#folder), 'ENOTDIR', 'EACCES')) ?? [];
    const isShared = names.some((name) => name.endsWith('.manifest') && name !== this.#manifestName);
    if (isShared) await this.#replaceWithin(names.filter((name) => this.#isPart(name)));
    else await this.#replaceFolder();
  }

  #isPart(name: string): boolean {
    return name === this.#manifestName || isPartOf(this.#places.appendfilename, name);
  }

  /**
   * Replaces this server's AOF files inside a folder that other servers share. The old manifest is moved away first and
   * the new one is written last, so no manifest ever lists a mix of old and new files. After a crash, the next dump
   * completes the replacement.
   */
  async #replaceWithin(parts: readonly string[]): Promise<void> {
    const manifest = join(this.#folder, this.#manifestName);
    if (parts.length > 0) {
      const { kept } = await keptNameOf(this.#folder);
      await mkdir(kept, { mode: (await stat(this.#folder)).mode });
      await flush(this.#places.dir);
      const isFirst = (name: string): number => Number(name === this.#manifestName);
      for (const name of parts.toSorted((a, b) => isFirst(b) - isFirst(a))) {
        await rename(join(this.#folder, name), join(kept, name));
        await flush(kept);
        await flush(this.#folder);
      }
      this.#onKept(manifest, join(kept, this.#manifestName));
    }
    await this.#name(join(this.#folder, this.#baseName));
    await writeFile(`${manifest}${TEMPORARY}`, this.#manifest, { flush: true });
    await rename(`${manifest}${TEMPORARY}`, manifest);
    await flush(this.#folder);
  }

  async #replace(path: string): Promise<void> {
    const found = await unlessAbsent(stat(path));
    if (found?.isFile() === false) throw new Error(`${path} is not a file`);
    if (found !== undefined && !(await this.#isOwn(path)) && !(await this.#keepByLink(path)))
      await this.#keepByRename(path);
    await this.#name(path);
  }

  /**
   * Replaces the whole AOF folder by two renames. A crash between them leaves no folder, until the next dump creates
   * it.
   */
  async #replaceFolder(): Promise<void> {
    const fresh = `${this.#folder}${TEMPORARY}`;
    await rm(fresh, { recursive: true, force: true });
    await mkdir(fresh);
    await writeFile(join(fresh, this.#manifestName), this.#manifest, { flush: true });
    await this.#name(join(fresh, this.#baseName));
    if (await exists(this.#folder)) await this.#keepByRename(this.#folder);
    await rename(fresh, this.#folder);
    await flush(this.#places.dir);
  }

  get #manifest(): string {
    const name = /^[\w.-]+$/.test(this.#baseName) ? this.#baseName : JSON.stringify(this.#baseName);
    return `file ${name} seq 1 type b\n`;
  }

  /**
   * Whether the append-only folder is as this store wrote it. A Redis that ran here since would have extended the
   * manifest.
   */
  async #isOwnFolder(): Promise<boolean> {
    const manifest = await unlessAbsent(readFile(join(this.#folder, this.#manifestName), 'utf8'));
    return manifest === this.#manifest && this.#isOwn(join(this.#folder, this.#baseName));
  }

  /** Puts the new dump at `path`: the first time as a hard link to the temporary file, then as a copy. */
  async #name(path: string): Promise<void> {
    const next = `${path}${TEMPORARY}-name`;
    await rm(next, { force: true });
    const isNamed = (await stat(this.temporary)).nlink > 1;
    if (isNamed || !(await tryLink(this.temporary, next))) await this.#copy(this.temporary, next);
    await rename(next, path);
    await flush(dirname(path));
  }

  async #copy(from: string, to: string): Promise<void> {
    await this.#checkRoom((await stat(from)).size);
    await copyFile(from, to, constants.COPYFILE_FICLONE);
    await flush(to);
  }

  /** Hard-links a file to its backup name. Returns false if the file system cannot do that. */
  async #keepByLink(path: string): Promise<boolean> {
    const { kept, isDone } = await this.#keptNameOf(path);
    if (!isDone) await rm(kept, { force: true });
    if (!isDone && !(await tryLink(path, kept))) return false;
    await flush(dirname(path));
    if (!isDone) this.#onKept(path, kept);
    return true;
  }

  /**
   * The store's own dump, which somebody has only moved, linked or given other permissions, always gets the same name.
   * Otherwise a backup job that does this leaves another copy each time.
   */
  async #keptNameOf(path: string): Promise<KeptName> {
    if (path !== this.#dump || !(await this.#isDumpListed())) return keptNameOf(path);
    const kept = `${path}${KEPT}${TOUCHED}`;
    return { kept, isDone: (await unlessAbsent(identityOf(kept))) === (await identityOf(path)) };
  }

  async #isDumpListed(): Promise<boolean> {
    return (await listedAs(this.#dump, await this.#own())) !== undefined;
  }

  async #keepByRename(path: string): Promise<void> {
    const { kept } = await this.#keptNameOf(path);
    await rename(path, kept);
    await flush(dirname(path));
    this.#onKept(path, kept);
  }

  /**
   * The fingerprints of this store's dumps, with or without their times. Another store's dumps do not count: they may be
   * the last copy of some data.
   */
  async #own(): Promise<readonly string[]> {
    const text = await unlessAbsent(readFile(this.#listPath, 'utf8'));
    const [store, ...fingerprints] = text?.split('\n') ?? [];
    return store === this.#store ? fingerprints : [];
  }

  async #isOwn(path: string): Promise<boolean> {
    return (await this.#ownAmong([path])).length > 0;
  }

  /** The fingerprints, with their times, of those files that this store has written. */
  async #ownAmong(paths: readonly string[]): Promise<readonly string[]> {
    const own = await this.#own();
    const found: string[] = [];
    for (const path of paths) {
      const timed = await listedAs(path, own);
      if (timed !== undefined && !(path === this.#dump && (await this.#isDumpTouched(own))))
        found.push(timed);
    }
    return found;
  }

  /**
   * Whether the dump's ctime has changed, but not that of `saved` since its last write. If both have, the whole volume
   * has got another owner, which some containers do at each start.
   */
  async #isDumpTouched(lines: readonly string[]): Promise<boolean> {
    const noted = lines.find((line) => line.startsWith(CTIME));
    if (noted === undefined || noted === (await ctimeLineOf(this.#dump))) return false;
    const { ctimeNs, mtimeNs } = await stat(this.#listPath, { bigint: true });
    return ctimeNs === mtimeNs;
  }

  async #list(fingerprints: readonly (string | undefined)[]): Promise<void> {
    const { home } = this.#places;
    const lines = [this.#store, ...fingerprints];
    await writeFile(join(home, 'saved.new'), lines.join('\n'), { flush: true });
    await rename(join(home, 'saved.new'), this.#listPath);
    await flush(home);
  }
}

/** The file's fingerprint with its time, if `saved` lists it. */
async function listedAs(path: string, own: readonly string[]): Promise<string | undefined> {
  const fingerprint = await fingerprintOf(path);
  if (fingerprint === undefined) return undefined;
  const timed = `${fingerprint} ${Math.floor((await stat(path)).mtimeMs)}`;
  return own.includes(timed) || own.includes(fingerprint) ? timed : undefined;
}

const ctimeLineOf = async (path: string): Promise<string> =>
  `${CTIME}${(await stat(path, { bigint: true })).ctimeNs}`;

/** The first backup name that is free, or that already holds this file or its copy (`isDone`). */
async function keptNameOf(path: string): Promise<KeptName> {
  const identity = await identityOf(path);
  for (let number = 1; ; number += 1) {
    const kept = `${path}${KEPT}${number === 1 ? '' : `.${number}`}`;
    const found = await unlessAbsent(identityOf(kept));
    if (found === undefined || found === identity) return { kept, isDone: found !== undefined };
  }
}

/** A value that is equal for a file and its copy. It includes the mtime, because a dump may have no checksum. */
async function identityOf(path: string): Promise<string> {
  const found = await lstat(path, { bigint: true });
  const fingerprint = found.isSymbolicLink() ? undefined : await fingerprintOf(path);
  return fingerprint === undefined
    ? `${found.ino}`
    : `${fingerprint} ${Math.round(Number(found.mtimeNs) / 1e6)}`;
}

/** A file's length and last bytes, which in a dump are the checksum. */
async function fingerprintOf(path: string): Promise<string | undefined> {
  const ends = await endsOf(path);
  return ends && `${ends.size} ${ends.last.toString('hex')}`;
}

/** A file's size and its first and last bytes, or undefined if it is missing or unreadable. */
async function endsOf(path: string): Promise<{ size: number; first: Buffer; last: Buffer } | undefined> {
  const found = await unlessAbsent(stat(path), 'ENOTDIR', 'EACCES');
  const file = found?.isFile() === true ? await unlessAbsent(open(path, 'r'), 'EACCES') : undefined;
  if (found === undefined || file === undefined) return undefined;
  const read = async (place: number): Promise<Buffer> =>
    (await file.read(Buffer.alloc(CHECKSUM_BYTES), 0, CHECKSUM_BYTES, Math.max(0, place))).buffer;
  try {
    return { size: found.size, first: await read(0), last: await read(found.size - CHECKSUM_BYTES) };
  } finally {
    await file.close();
  }
}

async function tryLink(path: string, name: string): Promise<boolean> {
  try {
    await link(path, name);
    return true;
  } catch (error) {
    if (!NO_LINKS.includes(codeOf(error) ?? '')) throw error;
    return false;
  }
}

async function unlessAbsent<T>(work: Promise<T>, ...codes: readonly string[]): Promise<T | undefined> {
  try {
    return await work;
  } catch (error) {
    if (!['ENOENT', ...codes].includes(codeOf(error) ?? '')) throw error;
    return undefined;
  }
}

const exists = async (path: string): Promise<boolean> => (await unlessAbsent(lstat(path))) !== undefined;

async function flush(path: string): Promise<void> {
  const file = await open(path, 'r');
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}
