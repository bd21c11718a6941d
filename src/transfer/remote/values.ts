/**
 * Reads the values of keys from a remote Redis or Piazza, in bounded memory.
 *
 *     MEMORY USAGE of each key ─► small ones: DUMP, several MiB at a time
 *                                 large ones: page by page
 *                                 a large stream with idempotent producers: DUMP, alone
 *
 * Reads are not atomic: a key that changes meanwhile may be read as a value that it never had. So the caller must track
 * changes, and read such a key again.
 */
import { type Key, keyBytes } from '../../common/ids.ts';
import { type Reply, Simple } from '../../common/reply.ts';
import { PART_BYTES_MAX } from '../../common/limits.ts';
import { isIntact } from '../../redis/dumps/payload.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Part } from '../parts.ts';
import { type RemoteDatabase, strange } from './database.ts';
import { chunksOf, instantIn, isOfOtherType, isPaged, pagesOf } from './pages.ts';
import { pagedStreamOf } from './stream-pages.ts';

/** The maximum size of the values that are read together. A single value above it counts as large. */
const GROUP_BYTES_MAX = 4 << 20;

/**
 * On servers where DUMP is slow and blocks other clients (Piazza), a collection counts as this many times its size
 * toward `GROUP_BYTES_MAX`, so that less is dumped at once.
 */
const SLOW_TIMES = 32;

/** The assumed size of a value if the server does not say. */
const UNKNOWN_BYTES = 64 << 10;

const ABSENT = -2;

export type RemoteValue = {
  /** In milliseconds since 1970. */
  readonly expiresAtMs: number | undefined;
} & (
  | { readonly payload: Buffer }
  | { readonly pages: AsyncIterable<Part>; readonly groupsChecksum?: number }
  | { readonly chunks: AsyncIterable<Buffer> }
);

export interface RemoteKey {
  readonly key: Key;
  /** Undefined if the key does not exist. */
  readonly value: RemoteValue | undefined;
}

/** The approximate size of each key's value, or undefined for a key that does not exist. */
export async function sizesOf(
  database: RemoteDatabase,
  keys: readonly Key[],
): Promise<readonly (number | undefined)[]> {
  return Promise.all(keys.map(async (key) => (await sizeOf(database, key))?.bytes));
}

interface Size {
  readonly bytes: number;
  /** How much the value counts against `GROUP_BYTES_MAX`. */
  readonly weight: number;
}

async function sizeOf(database: RemoteDatabase, key: Key): Promise<Size | undefined> {
  const { hasSizes, hasSparseStrings, hasSlowDumps } = database.abilities;
  if (!hasSizes) return { bytes: UNKNOWN_BYTES, weight: UNKNOWN_BYTES };
  if (hasSparseStrings && (await typeOf(database, key)) === 'string') {
    const bytes = await database.demand('STRLEN', key).then(Number, (error: unknown) => {
      if (!isOfOtherType(error)) throw error;
      return UNKNOWN_BYTES;
    });
    return { bytes, weight: bytes };
  }
  const reply = await database.serverOf(key).demand(['MEMORY', 'USAGE', keyBytes(key)]);
  if (reply === undefined) return undefined;
  return { bytes: Number(reply), weight: Number(reply) * (hasSlowDumps ? SLOW_TIMES : 1) };
}

async function typeOf(database: RemoteDatabase, key: Key): Promise<string> {
  const reply = await database.demand('TYPE', key);
  if (!(reply instanceof Simple)) throw strange(database.serverOf(key));
  return reply.text;
}

/** Yields each key once, in groups, in no particular order. Finish with a group before requesting the next. */
export async function* valuesOf(
  database: RemoteDatabase,
  keys: readonly Key[],
  wallMs: () => number,
): AsyncGenerator<readonly RemoteKey[]> {
  const sizes = await Promise.all(keys.map((key) => sizeOf(database, key)));
  const read = (key: Key, size: Size | undefined): Promise<RemoteKey> => {
    if (size === undefined) return Promise.resolve({ key, value: undefined });
    if (size.weight > GROUP_BYTES_MAX) return large(database, key, size.bytes, wallMs);
    return dumped(database, key, wallMs).catch((error: unknown) => {
      // The value has meanwhile grown too large for Piazza's DUMP.
      if (!(error instanceof RefusedError && error.code === 'LIMIT')) throw error;
      return large(database, key, PART_BYTES_MAX, wallMs);
    });
  };
  let group: Promise<RemoteKey>[] = [];
  let groupBytes = 0;
  for (const [index, key] of keys.entries()) {
    const size = sizes[index];
    if (group.length > 0 && groupBytes + (size?.weight ?? 0) > GROUP_BYTES_MAX) {
      yield await Promise.all(group);
      group = [];
      groupBytes = 0;
    }
    group.push(read(key, size));
    groupBytes += size?.weight ?? 0;
  }
  yield await Promise.all(group);
}

async function dumped(database: RemoteDatabase, key: Key, wallMs: () => number): Promise<RemoteKey> {
  const [payload, time] = await Promise.all([database.demand('DUMP', key), timeOf(database, key)]);
  if (payload === undefined || time === ABSENT) return { key, value: undefined };
  if (!(payload instanceof Buffer && isIntact(payload))) throw strange(database.serverOf(key));
  return { key, value: { payload, expiresAtMs: expiryOf(time, database, wallMs) } };
}

async function large(
  database: RemoteDatabase,
  key: Key,
  bytes: number,
  wallMs: () => number,
): Promise<RemoteKey> {
  const [type, time] = await Promise.all([typeOf(database, key), timeOf(database, key)]);
  if (time === ABSENT) return { key, value: undefined };
  const expiresAtMs = expiryOf(time, database, wallMs);
  if (type === 'string') return { key, value: { chunks: chunksOf(database, key), expiresAtMs } };
  const stream =
    type === 'stream' ? await pagedStreamOf(database, key, { bytes, nowMs: wallMs() }) : undefined;
  if (stream !== undefined) return { key, value: { ...stream, expiresAtMs } };
  if (!isPaged(type)) return dumped(database, key, wallMs);
  return { key, value: { pages: pagesOf({ database, key, type, bytes }), expiresAtMs } };
}

const timeOf = (database: RemoteDatabase, key: Key): Promise<Reply> =>
  database.demand(database.abilities.hasInstants ? 'PEXPIRETIME' : 'PTTL', key);

function expiryOf(time: Reply, { abilities }: RemoteDatabase, wallMs: () => number): number | undefined {
  const ms = instantIn(time);
  if (ms === undefined || abilities.hasInstants) return ms;
  return Math.min(Number.MAX_SAFE_INTEGER, Math.ceil(wallMs()) + ms);
}
