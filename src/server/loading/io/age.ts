/** Extracts the age, size and fingerprint of Redis data files (RDB or AOF), so that hosts can compare their files. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';

import { newSkimmingReader } from '../../../transfer/files/dump-file.ts';
import type { Age } from '../../../common/dump-load.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { DumpError } from '../../../redis/rdb/dump-error.ts';
import { REDIS_8 } from '../../../common/redis-version.ts';
import { redisVersionIn } from '../../../redis/dumps/version-field.ts';

const END_BYTES = 4_096;

export interface FilesAge {
  readonly age: Age;
  /** Whether Piazza wrote the files. */
  readonly isOurs: boolean;
}

interface Ends {
  readonly path: string;
  readonly size: number;
  readonly mtimeMs: number;
  readonly first: Buffer;
  readonly last: Buffer;
}

/** `paths` is a dump, or the parts of append-only data. Logged commands are dated by their file's modification time. */
export async function ageOf(paths: readonly string[], isAppendOnly: boolean): Promise<FilesAge> {
  const all = [];
  for (const path of paths) all.push(await endsOf(path));
  const files = all.filter(({ size }) => size > 0);
  const { about, hasKeys } = skim(files[0]?.first);
  const changedAt = Math.floor(files.reduce((latest, { mtimeMs }) => Math.max(latest, mtimeMs), 0));
  const hasCommands = isAppendOnly && !hasOnlyDump(files);
  const ours = hasCommands ? undefined : numberIn(about.get('piazza-time'));
  const isOurs = ours !== undefined;
  const seconds = isAppendOnly ? undefined : numberIn(about.get('ctime'));
  const age = {
    savedAt: ours ?? (seconds === undefined ? changedAt : Math.min(seconds * 1_000, Number.MAX_SAFE_INTEGER)),
    changedAt,
    print: files.reduce((sum, { size, last }) => checksum(last, checksum(Buffer.from(`${size}`), sum)), 0),
    bytes: sizeOf(files, hasKeys || hasCommands),
    ...(redisVersionIn(about) === REDIS_8 && { isOfRedis8: true }),
    // Ignore an AOF's replication id. Its base may be a replica's dump, while later commands came from another master.
    ...(isAppendOnly ? { isRewritten: true } : historyIn(about)),
  };
  return { age, isOurs };
}

const sizeOf = (files: readonly Ends[], hasContent: boolean): number =>
  hasContent ? files.reduce((sum, { size }) => sum + size, 0) : 0;

/** A SHA-256 digest of the files. It is slow, since it reads them in full. */
export async function digestOf(paths: readonly string[]): Promise<string> {
  const all = createHash('sha256');
  for (const path of paths) {
    const one = createHash('sha256');
    // A stream without an encoding yields Buffers.
    for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) one.update(chunk);
    all.update(one.digest());
  }
  return all.digest('hex');
}

const numberIn = (text = ''): number | undefined => (/^\d{1,15}$/.test(text) ? Number(text) : undefined);

function historyIn(about: ReadonlyMap<string, string>): Pick<Age, 'history'> {
  const id = about.get('repl-id');
  const offset = numberIn(about.get('repl-offset'));
  return id === undefined || offset === undefined ? {} : { history: { id, offset } };
}

/**
 * Whether an AOF consists only of an RDB base, without commands. Before version 7, Redis appends commands to the base's
 * own file, so the ending decides: RDB data ends with 0xff and a checksum, a command with CRLF.
 */
function hasOnlyDump([file, second]: readonly Ends[]): boolean {
  if (file === undefined || second !== undefined) return false;
  const { path, last } = file;
  const endsAsDump = last.at(-9) === 0xff && last.toString('latin1', last.length - 2) !== '\r\n';
  return endsAsDump || path.endsWith('.base.rdb');
}

async function endsOf(path: string): Promise<Ends> {
  const file = await open(path, 'r');
  try {
    const { size, mtimeMs } = await file.stat();
    const length = Math.min(size, END_BYTES);
    const read = async (place: number): Promise<Buffer> =>
      (await file.read(Buffer.alloc(length), 0, length, place)).buffer;
    return { path, size, mtimeMs, first: await read(0), last: await read(size - length) };
  } finally {
    await file.close();
  }
}

/** Reads a dump's metadata from its first bytes. When in doubt, `hasKeys` is true. */
function skim(first: Buffer | undefined): { about: ReadonlyMap<string, string>; hasKeys: boolean } {
  const reader = newSkimmingReader();
  try {
    if (first !== undefined) reader.push(first).next();
  } catch (error) {
    // Either this is a file of commands, or it is damaged, which loading will report.
    if (!(error instanceof DumpError)) throw error;
  }
  return { about: reader.about, hasKeys: first !== undefined && reader.length === undefined };
}
