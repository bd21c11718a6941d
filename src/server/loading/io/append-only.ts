/**
 * Finds the append-only files (AOF) of a Redis, and validates them in full. Even a truncated file is never modified.
 */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { LIMITS } from '../../../transfer/files/dump-file.ts';
import { DumpedLibraries } from '../../../transfer/cluster/dumped-libraries.ts';
import { BAD_LIBRARY, misfitOf, UnsupportedData, MISSING } from '../../../transfer/unsupported-data.ts';
import { ApplyError } from '../../../transfer/apply/apply-error.ts';
import type { LoggedCommand } from '../../../redis/dumps/aof/commands.ts';
import { partsIn } from '../../../redis/dumps/aof/manifest.ts';
import { type AofItem, AofReader } from '../../../redis/dumps/aof/reader.ts';
import { DumpError } from '../../../redis/rdb/dump-error.ts';
import type { RedisSettings } from '../../config/redis-settings.ts';
import { AofReplay, type ReplayOptions, type ReplayStep } from '../replay.ts';

export interface AofPart {
  readonly path: string;
  /** The number of bytes to load from the file. */
  readonly bytes: number;
}

/** Files that have passed the check. */
export interface CheckedAof {
  readonly parts: readonly AofPart[];
  readonly realNameOf: ReplayOptions['realNameOf'];
  /** Describes the truncated tail that is skipped, if any. */
  readonly warning: string | undefined;
  /** Throws if the files have changed since the check, as they do if Redis was still running. */
  checkUnchanged(): void;
}

interface CheckOptions extends Omit<ReplayOptions, 'sha1'> {
  /** Whether the last file may be truncated (`aof-load-truncated`). */
  readonly mayBeCut: boolean;
}

const CHUNK_BYTES = 256 * 1024;
const MANIFEST_BYTES_MAX = 1 << 20;

export const sha1 = (text: Buffer): string => createHash('sha1').update(text).digest('hex');

const sizeOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.size;

/**
 * The path of the AOF manifest, or else of Redis 6's single file. If the folder has AOF parts but no manifest, the
 * manifest's path is returned anyway, so that loading fails instead of starting empty.
 */
export function appendOnlyIn(
  dir: string,
  { appenddirname, appendfilename }: RedisSettings,
): string | undefined {
  const folder = join(dir, appenddirname);
  const single = join(dir, appendfilename);
  const manifest = join(folder, `${appendfilename}.manifest`);
  if (existsSync(manifest)) return manifest;
  if ((sizeOf(single) ?? 0) > 0) return single;
  const isFolder = statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true;
  const isPart = (name: string): boolean =>
    name.startsWith(`${appendfilename}.`) && /\.\d+\.(base|incr)\./.test(name);
  return isFolder && readdirSync(folder).some(isPart) ? manifest : undefined;
}

/** Validates the AOF at `path`, a result of `appendOnlyIn`. Rejects with a user-facing message. */
export async function checkAppendOnly(path: string, options: CheckOptions): Promise<CheckedAof> {
  const replay = new AofReplay({ sha1, ...options });
  const paths = pathsOf(path);
  const sizes = sizesIn(paths);
  const parts: AofPart[] = [];
  let warning: string | undefined;
  for (const part of paths) {
    const size = sizeOf(part);
    if (size === undefined) throw refusal(part, 'is in the manifest, but does not exist');
    const deps = { replay, databases: options.databases };
    const bytes = await checkPart({ path: part, bytes: size }, deps);
    parts.push({ path: part, bytes });
    if (bytes === size) continue;
    const cut = `is cut off at offset ${bytes}, within a command or transaction`;
    if (part !== paths.at(-1)) throw refusal(part, `${cut}, and is not the last file`);
    if (!options.mayBeCut) throw refusal(part, `${cut}: "aof-load-truncated yes" loads what is before that`);
    warning = `${part} ${cut}: its last ${size - bytes} bytes are left out`;
  }
  const checkUnchanged = (): void => {
    if (sizesIn(pathsOf(path)) !== sizes)
      throw refusal(path, 'has changed since it was checked: start again when Redis has stopped');
  };
  return { parts, warning, checkUnchanged, realNameOf: options.realNameOf };
}

const sizesIn = (paths: readonly string[]): string => paths.map((path) => `${path} ${sizeOf(path)}`).join();

function pathsOf(path: string): readonly string[] {
  if (!path.endsWith('.manifest')) return [path];
  const size = sizeOf(path);
  if (size === undefined) throw refusal(path, 'is missing, although the files that it lists are there');
  if (size > MANIFEST_BYTES_MAX) throw refusal(path, 'is too large for a manifest');
  try {
    const names = partsIn(readFileSync(path, 'latin1'));
    const first = names[0] ?? '';
    const folder = dirname(path);
    // When Redis 7 upgrades an old single-file AOF, it writes the manifest first, and then moves the file into the
    // folder. It may have stopped in between.
    const isOutside =
      names.length === 1 && `${first}.manifest` === basename(path) && !existsSync(join(folder, first));
    return names.map((name) => join(isOutside ? dirname(folder) : folder, name));
  } catch (error) {
    throw error instanceof DumpError ? refusal(path, error.message) : error;
  }
}

interface PartCheck {
  readonly replay: AofReplay;
  readonly databases: number;
}

/** Returns the file's valid length in bytes. */
async function checkPart(part: AofPart, { replay, databases }: PartCheck): Promise<number> {
  const reader = new AofReader(LIMITS);
  const libraries = new DumpedLibraries();
  const unsupported = new UnsupportedData();
  const check = (record: AofItem): void => {
    if ('args' in record) return void stepsAt(part, replay, record);
    const why = libraries.refusalOf(record);
    const kind = record.database >= databases ? MISSING : why === undefined ? misfitOf(record) : BAD_LIBRARY;
    if (kind !== undefined && record.goesOn !== true) unsupported.add(kind, record.key, why);
  };
  replay.beginFile();
  try {
    for await (const chunk of chunksOf(part)) for (const item of reader.push(chunk)) check(item);
    const bytes = reader.end();
    if (unsupported.count > 0)
      throw refusal(part.path, `contains data that Piazza cannot store: ${unsupported.text}`);
    return bytes;
  } catch (error) {
    throw error instanceof DumpError ? refusal(part.path, error.message) : error;
  }
}

export function stepsAt(
  { path }: AofPart,
  replay: AofReplay,
  { args, offset }: LoggedCommand,
): readonly ReplayStep[] {
  try {
    return replay.stepsOf(args);
  } catch (error) {
    throw error instanceof ApplyError ? refusalAt(path, offset, error.message) : error;
  }
}

export async function* chunksOf({ path, bytes }: AofPart): AsyncIterable<Buffer> {
  // A stream without an encoding yields Buffers.
  if (bytes > 0)
    yield* createReadStream(path, { end: bytes - 1, highWaterMark: CHUNK_BYTES }) as AsyncIterable<Buffer>;
}

export const refusal = (path: string, why: string): Error =>
  new Error(`the append-only data cannot be loaded: ${path} ${why}. The files are unchanged`);

export const refusalAt = (path: string, offset: number, why: string): Error =>
  refusal(path, `has a command at offset ${offset} that cannot be applied: ${why}`);
