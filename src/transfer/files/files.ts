/**
 * The files that commands read and write. An output file appears complete or not at all.
 *
 * It is written as FILE.tmp, flushed to the disk, and then renamed. If FILE is a device or a pipe, it is written
 * directly, since renaming would replace it.
 */
import {
  constants,
  open,
  readFile,
  realpath,
  rename,
  stat,
  unlink,
  writeFile,
  type FileHandle,
} from 'node:fs/promises';
import { dirname } from 'node:path';

import { decodeText, hasInvalidBytes, NOT_UTF8, plainBytes } from '../../common/io/plain-text.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { UsageError } from '../../client/errors.ts';
import type { Sink, ByteSource } from '../context.ts';

const PRIVATE = 0o600;

/** Flags that create an empty file in append mode, so that writes continue at its end even after a truncation. */
const APPENDED = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC | constants.O_APPEND;

const CHUNK_BYTES = 256 * 1024;

/** The size limit of a settings file. A larger file was probably named by mistake. */
const TEXT_LENGTH_MAX = 1024 * 1024;

export async function readText(path: string, encoding: 'utf8' | 'latin1' = 'utf8'): Promise<string> {
  const text = await orUsage(
    path,
    readFile(path).then((bytes) =>
      encoding === 'utf8' ? decodeText(bytes) : plainBytes(bytes).toString(encoding),
    ),
  );
  if (text.length > TEXT_LENGTH_MAX) throw new UsageError(`${path}: too large for a settings file`);
  if (hasInvalidBytes(text)) throw new UsageError(`${path}: ${NOT_UTF8}`);
  return text;
}

/** `bytes` is undefined for a device or a pipe. */
export async function openInput(path: string): Promise<{ file: FileHandle; bytes: number | undefined }> {
  const file = await orUsage(path, open(path, 'r'));
  const about = await file.stat();
  if (about.isDirectory()) {
    await file.close();
    throw new UsageError(`${path}: is a directory`);
  }
  return { file, bytes: about.isFile() ? about.size : undefined };
}

export async function openSource(path: string): Promise<ByteSource> {
  const { file, bytes } = await openInput(path);
  // The stream closes the file at its end, or when reading stops early.
  const chunks = file.createReadStream({ highWaterMark: CHUNK_BYTES }) as AsyncIterable<Buffer>; // No encoding is set.
  return { chunks, bytes };
}

/** `isPrivate`: only its owner may read the file. */
export async function openSink(path: string, isPrivate = false): Promise<Sink> {
  const there = await stat(path).catch(() => undefined);
  if (there?.isDirectory() === true) throw new UsageError(`${path}: is a directory`);
  if (there !== undefined && !there.isFile()) return directSink(await orUsage(path, open(path, 'w')));
  // If the path is a symbolic link, replace its target, not the link.
  const target = there === undefined ? path : await realpath(path);
  const temporary = `${target}.tmp`;
  const file = await orUsage(temporary, open(temporary, APPENDED, isPrivate ? PRIVATE : undefined));
  // The file may be left over from an earlier run, with other permissions.
  if (isPrivate) await orUsage(temporary, file.chmod(PRIVATE));
  return renamedSink(file, temporary, target);
}

const directSink = (file: FileHandle): Sink => ({
  write: (bytes) => writeAll(file, bytes),
  finish: () => file.close(),
  abandon: () => file.close(),
});

const renamedSink = (file: FileHandle, temporary: string, target: string): Sink => ({
  write: (bytes) => writeAll(file, bytes),
  truncate: (bytes) => orUsage(temporary, file.truncate(bytes)),
  overwrite: (bytes) => orUsage(temporary, writeFile(temporary, bytes, { flag: 'r+' })),
  finish: async () => {
    await file.sync();
    await file.close();
    const folder = await orUsage(dirname(target), open(dirname(target), 'r'));
    try {
      await rename(temporary, target);
      // Fsync the directory, so that the rename survives a power failure.
      await folder.sync();
    } finally {
      await folder.close();
    }
  },
  abandon: async () => {
    await file.close().catch(() => undefined);
    await unlink(temporary).catch(() => undefined);
  },
});

/** Reports errors such as a full disk as a plain message, without a stack. */
async function writeAll(file: FileHandle, bytes: Buffer): Promise<void> {
  await orUsage('write', file.writeFile(bytes));
}

/** Reports errors of the system as a plain message, without a stack. */
export async function orUsage<Result>(what: string, work: Promise<Result>): Promise<Result> {
  try {
    return await work;
  } catch (error) {
    throw new UsageError(`${what}: ${messageOf(error)}`);
  }
}
