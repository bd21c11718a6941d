/**
 * What the owner does for a MIGRATE, which the client's server directs (`migration.ts`). Each step is a MIGRATE without a host, so it
 * is routed and checked like the command itself.
 *
 *     MIGRATE "" DUMP "" family "" KEYS key …       → for each key nil, or its time to live, its payload, and a digest of
 *                                                     both and of its count of restores
 *     MIGRATE "" DEL "" family digests KEYS key …   → for each key 1 if it has another digest now, and so stays; otherwise 0
 */
import { type Key, key } from '../../common/ids.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { isWord } from '../commands/parse/word.ts';
import { type Row, write } from '../commands/row.ts';
import { argument } from '../keyspace/data.ts';
import { tooEarly } from '../keyspace/refusal.ts';
import { NEVER } from '../keyspace/time.ts';
import type { Write, WriteSet } from '../keyspace/write-set.ts';
import { sha1 } from '../lua/sha1.ts';
import type { Family } from '../rdb/opening.ts';
import { Gathering } from '../types/gathering.ts';
import { dumpOf } from '../types/generic/dumps.ts';
import { firstMigratedIn } from './options.ts';

type Args = readonly Buffer[];

const DIGEST_BYTES = 20;

const notAlone = new Failure(
  'ERR MIGRATE waits for another server, so it cannot be part of a transaction, a script or a PIAZZA command',
);

const stepOf = (step: string, family: Family, digests: Buffer, keys: Args): Args =>
  ['MIGRATE', '', step, '', family]
    .map((word): Buffer => Buffer.from(word))
    .concat(digests, Buffer.from('KEYS'), keys);

export const dumpStepOf = (family: Family, keys: Args): Args => stepOf('DUMP', family, EMPTY, keys);

export const deleteStepOf = (family: Family, keys: Args, digests: Args): Args =>
  stepOf('DEL', family, Buffer.concat(digests), keys);

interface Dump {
  /** 0: it does not expire. */
  readonly ttlMs: number;
  readonly payload: Buffer;
  readonly digest: Buffer;
}

function dumpAt(name: Key, family: Family, writeSet: WriteSet): Dump | undefined {
  const entry = writeSet.entry(name);
  if (entry === undefined) return undefined;
  const { expiresAt } = entry;
  const payload = dumpOf(entry, writeSet, family);
  const restores = writeSet.restoreCounts(true)?.versionOf(writeSet.keyOf(name));
  return {
    ttlMs: expiresAt === NEVER ? 0 : Math.max(1, Math.floor(expiresAt - writeSet.now)),
    payload,
    digest: Buffer.from(sha1(Buffer.from(`${expiresAt} ${restores} ${sha1(payload)}`)), 'hex'),
  };
}

function dumpAll(names: readonly Key[], family: Family, writeSet: WriteSet): Reply {
  const gathering = new Gathering(names.length);
  return names.map((name) => {
    const dump = dumpAt(name, family, writeSet);
    gathering.add(dump?.payload.length ?? 0);
    return dump && [dump.ttlMs, dump.payload, dump.digest];
  });
}

function deleteUnchanged(names: readonly Key[], family: Family, digests: Buffer, writeSet: WriteSet): Reply {
  const changed = names.map((name, at) => {
    const sent = digests.subarray(at * DIGEST_BYTES, (at + 1) * DIGEST_BYTES);
    return dumpAt(name, family, writeSet)?.digest.equals(sent) === false;
  });
  for (const [at, name] of names.entries()) if (changed[at] === false) writeSet.delete(name);
  return changed.map(Number);
}

const migrate: Write = (args, writeSet) => {
  const from = firstMigratedIn(args);
  if (argument(args, 1).length > 0 || from === 0) return notAlone;
  if (!writeSet.supports('migrate')) throw tooEarly('MIGRATE');
  const names = args.slice(from).map(key);
  const family = isWord(argument(args, 4), 'valkey') ? 'valkey' : 'redis';
  return isWord(argument(args, 2), 'del')
    ? deleteUnchanged(names, family, argument(args, 5), writeSet)
    : dumpAll(names, family, writeSet);
};

export const migrateRow: Row = write('migrate', migrate, 'Move or copy keys to another server', {
  remark: 'all keys in one partition; other clients do not wait for it, so it is [not atomic](#migrate)',
});
