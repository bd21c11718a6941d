/**
 * Builds the commands that overwrite a key at the target with the value read from the source. Rerunning a key's
 * commands from the start is safe.
 *
 * A key gets its expiry time with its value. If it expires at the target while the source extends its TTL, nothing is
 * lost: that change is reported, and the whole value is written again.
 */
import { keyBytes } from '../../common/ids.ts';
import { slicesOf } from '../../common/util/slices.ts';
import { PART_BYTES_MAX } from '../../common/limits.ts';
import { VERSIONS } from '../../redis/rdb/header.ts';
import { formatOfPayload } from '../../redis/dumps/payload.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Args } from '../../client/args.ts';
import { commandsOfContents } from '../apply/record-commands.ts';
import type { RemoteKey, RemoteValue } from '../remote/values.ts';
import { keyText } from '../key-text.ts';
import { isStream, type Part, unpacked } from '../parts.ts';
import { addingStream } from './stream-commands.ts';

/** A payload up to this size fits into one Piazza write, however well it is compressed. */
const SURE_BYTES_MAX = 32 << 10;

/**
 * Piazza's RESTORE accepts every format, but limits the size. Redis and Valkey accept any size, but no format newer
 * than their own.
 */
export type Dialect = 'piazza' | 'redis';

/** One command, or several steps. Each step is read from the source after the previous one is written. */
export type Replacement = { readonly args: Args } | { readonly steps: AsyncIterable<readonly Args[]> };

export function replacementOf(database: number, { key, value }: RemoteKey, dialect: Dialect): Replacement {
  const name = keyBytes(key);
  if (value === undefined) return { args: ['UNLINK', name] };
  const inSteps = (additions: AsyncIterable<Iterable<Args>>): Replacement => ({
    steps: stepsOf(name, additions, value),
  });
  if ('pages' in value) return inSteps(adderOf(value, dialect)(name, value.pages));
  if ('chunks' in value) return inSteps(addingChunks(name, value.chunks));
  const { payload, expiresAtMs = 0 } = value;
  const restore = { args: ['RESTORE', name, `${expiresAtMs}`, payload, 'REPLACE', 'ABSTTL'] };
  if (surelyTakes(dialect, payload)) return restore;
  const found = unpacked(payload);
  if (found.kind === 'unknown')
    throw new RefusedError(
      'ERR',
      `${keyText(database, key)} cannot be moved (${found.what}); --skip leaves it out`,
    );
  if (found.kind === 'string')
    return found.value.length <= PART_BYTES_MAX
      ? restore
      : inSteps(addingChunks(name, slicesOf(found.value)));
  return dialect === 'piazza' && found.count === 1 ? restore : inSteps(addingParts(name, found.parts));
}

/**
 * Chooses how a collection that is read page by page is written. A stream, recognised by its `groupsChecksum`, needs
 * special commands if the target is a Redis.
 */
const adderOf = ({ groupsChecksum }: { readonly groupsChecksum?: number }, dialect: Dialect) =>
  dialect === 'redis' && groupsChecksum !== undefined ? addingStream : addingParts;

function surelyTakes(dialect: Dialect, payload: Buffer): boolean {
  if (dialect === 'piazza') return payload.length <= SURE_BYTES_MAX;
  // Streams use RESTORE in any RDB version, since only a DUMP payload carries the deduplication state of their
  // idempotent producers.
  return formatOfPayload(payload).version <= VERSIONS.withFunctions || isStream(payload);
}

/**
 * Builds the value under its final key. Nobody sees it half built, since clients use the target only after the
 * migration.
 */
async function* stepsOf(
  name: Buffer,
  additions: AsyncIterable<Iterable<Args>>,
  { expiresAtMs }: RemoteValue,
): AsyncGenerator<readonly Args[]> {
  let start: readonly Args[] = [['UNLINK', name]];
  for await (const addition of additions) {
    yield [...start, ...addition];
    start = [];
  }
  yield expiresAtMs === undefined ? start : [...start, ['PEXPIREAT', name, `${expiresAtMs}`]];
}

async function* addingParts(
  name: Buffer,
  parts: Iterable<Part> | AsyncIterable<Part>,
): AsyncGenerator<Iterable<Args>> {
  for await (const part of parts) yield commandsOfContents(name, part.type, part);
}

async function* addingChunks(
  name: Buffer,
  chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
): AsyncGenerator<readonly Args[]> {
  let at = 0;
  for await (const chunk of chunks) {
    yield [['SETRANGE', name, `${at}`, chunk]];
    at += chunk.length;
  }
}
