/**
 * The steps of a MIGRATE that run at the keys' owner; the client's server drives them
 * (`frontend/migrate/migration.ts`). Each step is encoded as a MIGRATE with an empty host, so that it is routed and
 * checked like the real command. `family` is the dump format: `redis` or `valkey`.
 *
 *     MIGRATE "" DUMP "" family "" KEYS key …             → for each key nil, or its time to live, its payload and its fingerprint
 *     MIGRATE "" COPY "" family "" KEYS key …             → the same for keys that will not be deleted
 *     MIGRATE "" DEL "" family fingerprints KEYS key …    → for each key its `FATES`
 *
 * A fingerprint lets the DEL step detect that a key has changed since its dump. It holds a digest of the value and its
 * expiry time, the key's version (`keyspace/dumped-keys.ts`), and whether fields of the value expire.
 */
import { type Key, key } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { syntaxError } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { type Row, write } from '../../datatypes/row.ts';
import { argument } from '../../keyspace/data.ts';
import { hasTimes } from '../../keyspace/record.ts';
import { NEVER } from '../../keyspace/time.ts';
import type { Write, WriteSet } from '../../keyspace/write-set.ts';
import { sha1 } from '../../../common/util/sha1.ts';
import type { Family } from '../../rdb/header.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { dumpOf } from '../generic/dumps.ts';
import type { DumpedKeys } from '../../keyspace/dumped-keys.ts';
import { firstMigratedIn } from './options.ts';
import { checkVectorSet } from './vector-sets.ts';

type Args = readonly Buffer[];

const DIGEST_BYTES = 20;
const FIELD_TIMES_AT = DIGEST_BYTES + 8;
const FINGERPRINT_BYTES = FIELD_TIMES_AT + 1;

/** The outcome of the DEL step for a key. */
export const FATES = {
  gone: 0,
  /** The key stays, because it was written at this owner since its dump. */
  written: 1,
  /**
   * The key stays, because a RESTORE has replaced it since its dump, or this owner cannot tell whether it has changed.
   */
  doubted: 2,
} as const;

const KEYS_AT = 7;

const notAlone = new Failure(
  'ERR MIGRATE waits for another server, so it cannot be part of a transaction, a script or a PIAZZA command',
);

const stepOf = (step: string, family: Family, fingerprints: Buffer, keys: Args): Args =>
  ['MIGRATE', '', step, '', family]
    .map((arg): Buffer => Buffer.from(arg))
    .concat(fingerprints, Buffer.from('KEYS'), keys);

export const dumpStepOf = (family: Family, keys: Args, copies = false): Args =>
  stepOf(copies ? 'COPY' : 'DUMP', family, EMPTY, keys);

export const deleteStepOf = (family: Family, keys: Args, fingerprints: Args): Args =>
  stepOf('DEL', family, Buffer.concat(fingerprints), keys);

/** Whether these are the arguments of a step with this many keys. */
export const isMigrateStep = (args: Args, count: number): boolean =>
  args[1]?.length === 0 && args.length === KEYS_AT + count;

/** The part of a step that concerns the key at this position among its keys. */
export function migrateStepFor(args: Args, place: number): Args {
  const fingerprint = argument(args, 5).subarray(place * FINGERPRINT_BYTES, (place + 1) * FINGERPRINT_BYTES);
  return [...args.slice(0, 5), fingerprint, argument(args, 6), argument(args, KEYS_AT + place)];
}

interface Step {
  readonly names: readonly Key[];
  readonly family: Family;
  readonly writeSet: WriteSet;
  /** Undefined for a copy, and in a dry run. */
  readonly dumpedKeys: DumpedKeys | undefined;
}

interface Dump {
  /** 0 if the key does not expire. */
  readonly ttlMs: number;
  readonly payload: Buffer;
  readonly digest: Buffer;
  /** Whether the value is a hash with expiring fields, and so can change without a write. */
  readonly hasFieldTimes: boolean;
}

function dumpAt(name: Key, { family, writeSet }: Step): Dump | undefined {
  const entry = writeSet.entry(name);
  if (entry === undefined) return undefined;
  const { expiresAt } = entry;
  const payload = dumpOf(entry, writeSet, family);
  return {
    ttlMs: expiresAt === NEVER ? 0 : Math.max(1, Math.floor(expiresAt - writeSet.now)),
    payload,
    digest: Buffer.from(sha1(Buffer.from(`${expiresAt} ${sha1(payload)}`)), 'hex'),
    hasFieldTimes: entry.isCollection && hasTimes(entry.value),
  };
}

function fingerprintOf({ digest, hasFieldTimes }: Dump, version = 0): Buffer {
  const fingerprint = Buffer.concat([digest], FINGERPRINT_BYTES);
  fingerprint.writeDoubleBE(version, DIGEST_BYTES);
  fingerprint[FIELD_TIMES_AT] = Number(hasFieldTimes);
  return fingerprint;
}

function dumpAll(step: Step): Reply {
  const { names, writeSet, dumpedKeys } = step;
  const budget = new ResultBudget(names.length);
  for (const name of names) checkVectorSet(name, writeSet);
  dumpedKeys?.trim();
  return names.map((name) => {
    const dump = dumpAt(name, step);
    budget.add(dump?.payload.length ?? 0);
    if (dump === undefined) return undefined;
    return [dump.ttlMs, dump.payload, fingerprintOf(dump, dumpedKeys?.note(writeSet.keyOf(name)))];
  });
}

function fateOf(name: Key, sent: Buffer, step: Step): number {
  const dump = dumpAt(name, step);
  if (dump === undefined) return FATES.gone;
  const version = step.dumpedKeys?.versionOf(step.writeSet.keyOf(name));
  if (version !== sent.readDoubleBE(DIGEST_BYTES)) return FATES.doubted;
  if (dump.digest.equals(sent.subarray(0, DIGEST_BYTES))) return FATES.gone;
  return sent[FIELD_TIMES_AT] === 1 ? FATES.doubted : FATES.written;
}

function deleteUnchanged(fingerprints: Buffer, step: Step): Reply {
  const { names, writeSet, dumpedKeys } = step;
  if (fingerprints.length !== names.length * FINGERPRINT_BYTES) return syntaxError;
  const fates = names.map((name, at) => fateOf(name, fingerprints.subarray(at * FINGERPRINT_BYTES), step));
  for (const name of names.filter((_, at) => fates[at] === FATES.gone)) {
    writeSet.delete(name);
    dumpedKeys?.end(writeSet.keyOf(name));
  }
  return fates;
}

const migrate: Write = (args, writeSet) => {
  const from = firstMigratedIn(args);
  if (argument(args, 1).length > 0 || from === 0) return notAlone;
  const names = args.slice(from).map(key);
  const family = isKeyword(argument(args, 4), 'valkey') ? 'valkey' : 'redis';
  const arg = argument(args, 2);
  const dumpedKeys = isKeyword(arg, 'copy') ? undefined : writeSet.dumpedKeys(true);
  const step: Step = { names, family, writeSet, dumpedKeys };
  return isKeyword(arg, 'del') ? deleteUnchanged(argument(args, 5), step) : dumpAll(step);
};

export const migrateRow: Row = write('migrate', migrate, 'Move or copy keys to another server', {
  remark: 'other clients do not wait for it, so it is [not atomic](#migrate)',
});
