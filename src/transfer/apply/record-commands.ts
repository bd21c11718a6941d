/**
 * The commands that store a record of a Redis dump during a migration. A large value is written directly to its key,
 * part by part. This is safe because no client reads the key before the migration ends. No part is added twice, because
 * each partition records how far it has applied the commands.
 *
 * Invariant: a record yields the same commands in the same order in every run, since progress is saved as a count of
 * commands.
 */
import { invariant } from '../../common/invariant.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { type RecordContents, decodeContents } from '../../redis/keyspace/record.ts';
import { NEVER } from '../../redis/keyspace/time.ts';
import type { DumpRecord } from '../../redis/dumps/reader.ts';
import type { TypeDescriptor } from '../../redis/datatypes/descriptor.ts';
import { hashType } from '../../redis/datatypes/hash/type.ts';
import { typeOfRecord } from '../../redis/datatypes/table.ts';
import { isHeavy, isPart } from '../load/large-collection.ts';
import { restoring } from '../load/restoring.ts';
import type { Args } from '../../client/args.ts';

/**
 * With `splitsHeavy`, a collection that would fit one RESTORE is still stored in steps if the RESTORE would be slow.
 */
export function commandsOf(record: DumpRecord, splitsHeavy = false): Iterable<Args> {
  const { key, value = EMPTY, isCollection } = record;
  // Commands accept no expiry time before 1970.
  const expiresAtMs = record.expiresAtMs === undefined ? undefined : Math.max(1, record.expiresAtMs);
  const isWhole = !isPart(record) && !(splitsHeavy && isHeavy({ value, isCollection }));
  if (isWhole) return [restoring({ key, value, isCollection, expiresAtMs })];
  return commandsOfPart(key, value, record.goesOn === true ? undefined : expiresAtMs);
}

function* commandsOfPart(key: Buffer, value: Buffer, expiresAtMs: number | undefined): Generator<Args> {
  const type = typeOfRecord(value);
  const part = type && decodeContents(type.layout, value);
  invariant(type !== undefined && part !== undefined, 'a record is whole');
  yield* commandsOfContents(key, type, part);
  if (expiresAtMs !== undefined) yield ['PEXPIREAT', key, `${expiresAtMs}`];
}

/** The commands that add these elements to the key. */
export function* commandsOfContents(
  key: Buffer,
  type: TypeDescriptor,
  part: RecordContents,
): Generator<Args> {
  if (type.hasTimes === true) yield* commandsOfTimedHash(key, part);
  else for (const { args } of type.restore.commands(key, part)) yield args;
}

/**
 * Stores a hash with expiring fields. The `restore` command uses a script for that, but a migration's batches cannot
 * contain scripts. HSETEX is no option: Redis 7.4 lacks it, and Valkey's HSETEX misreads a key named `fields`.
 */
function* commandsOfTimedHash(key: Buffer, { texts, scores }: RecordContents): Generator<Args> {
  for (const { args } of hashType.restore.commands(key, { texts, scores: [] })) yield args;
  for (const [index, time] of scores.entries())
    if (time !== NEVER) yield ['HPEXPIREAT', key, `${time}`, 'FIELDS', '1', texts[2 * index] ?? EMPTY];
}
