/** How new the files of a Redis are, as far as their first bytes and their times tell. */
import { open } from 'node:fs/promises';

import { newSkimmingReader } from '../../../client/cli/backup/dump-file.ts';
import type { Age } from '../../../common/dump-load.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { DumpError } from '../../../redis/rdb/dump-error.ts';

const END_BYTES = 4_096;

export interface FilesAge {
  readonly age: Age;
  /** Whether Piazza has written them. */
  readonly isOurs: boolean;
}

/** `paths`: a dump, or the parts of append-only data. Commands have no time but that of their file. */
export async function ageOf(paths: readonly string[], isAppendOnly: boolean): Promise<FilesAge> {
  const all = [];
  for (const path of paths) all.push(await endsOf(path));
  const files = all.filter(({ size }) => size > 0);
  const about = aboutIn(files[0]?.first);
  const numberOf = (name: string): number | undefined =>
    /^\d{1,15}$/.test(about.get(name) ?? '') ? Number(about.get(name)) : undefined;
  const changedAt = Math.floor(files.reduce((latest, { mtimeMs }) => Math.max(latest, mtimeMs), 0));
  const ours = !isAppendOnly || hasOnlyDump(paths, files) ? numberOf('piazza-time') : undefined;
  const seconds = isAppendOnly ? undefined : numberOf('ctime');
  const [id, offset] = [about.get('repl-id'), numberOf('repl-offset')];
  const age = {
    savedAt: ours ?? (seconds === undefined ? changedAt : Math.min(seconds * 1_000, Number.MAX_SAFE_INTEGER)),
    changedAt,
    print: files.reduce((sum, { size, last }) => checksum(last, checksum(Buffer.from(`${size}`), sum)), 0),
    ...(!isAppendOnly && id !== undefined && offset !== undefined && { history: { id, offset } }),
  };
  return { age, isOurs: ours !== undefined };
}

/** Redis before 7 appends its commands to the dump in its only file. A dump ends with 0xff and a checksum, a command with CRLF. */
function hasOnlyDump(paths: readonly string[], [file, second]: readonly { last: Buffer }[]): boolean {
  if (file === undefined || second !== undefined) return false;
  const { last } = file;
  const endsAsDump = last.at(-9) === 0xff && last.toString('latin1', last.length - 2) !== '\r\n';
  return endsAsDump || paths.some((path) => path.endsWith('.base.rdb'));
}

async function endsOf(path: string): Promise<{ size: number; mtimeMs: number; first: Buffer; last: Buffer }> {
  const file = await open(path, 'r');
  try {
    const { size, mtimeMs } = await file.stat();
    const length = Math.min(size, END_BYTES);
    const read = async (place: number): Promise<Buffer> =>
      (await file.read(Buffer.alloc(length), 0, length, place)).buffer;
    return { size, mtimeMs, first: await read(0), last: await read(size - length) };
  } finally {
    await file.close();
  }
}

function aboutIn(first: Buffer | undefined): ReadonlyMap<string, string> {
  const reader = newSkimmingReader();
  try {
    if (first !== undefined) reader.push(first).next();
  } catch (error) {
    // It is a file of commands, or its damage is named when it is loaded.
    if (!(error instanceof DumpError)) throw error;
  }
  return reader.about;
}
