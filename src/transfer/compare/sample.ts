/**
 * The quick comparison of source and target at the end of a live migration (the cut-over): key counts, and a sample of
 * the keys. Its duration does not depend on the size of the data.
 */
import { randomInt } from 'node:crypto';

import { type Key, key as keyOf, SLOTS } from '../../common/ids.ts';
import type { Reply } from '../../common/reply.ts';
import { addAll } from '../../common/util/add-to.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { Context } from '../context.ts';
import { skipping, skipsKeys } from '../skipped-keys.ts';
import type { Endpoint } from '../remote/server.ts';
import { type RemoteDatabase, pageIn } from '../remote/database.ts';
import { inScope } from '../tasks.ts';
import { keysInAll, type Keyspace } from '../remote/keyspace.ts';
import { ownEndpoints, RemoteStore } from '../remote/store.ts';
import { sizesOf } from '../remote/values.ts';
import { keyText } from '../key-text.ts';
import { countDifference } from './counts.ts';
import { KeyComparer } from './key-comparer.ts';

const SAMPLE_KEYS = 1_000;

/** The maximum bytes compared, smallest values first. Writers are waiting meanwhile. */
const SAMPLE_BYTES_MAX = 2 << 20;

/** The number of consecutive keys sampled from each random slot of a Piazza. */
const RUN_KEYS = 25;

export interface SampleOptions {
  /** Any node of the other side. */
  readonly other: Endpoint;
  readonly direction: 'in' | 'out';
  /** Patterns of keys that were left out, as in KEYS. */
  readonly skip: readonly string[];
  /**
   * Resolves when all of the source's changes before the call have reached the target. Needed because keys keep
   * expiring while writers are stopped.
   */
  readonly catchUp: () => Promise<void>;
  /** Whether the target may count keys that have expired, and that the source has removed. */
  readonly mayKeepExpired?: boolean;
}

/** Returns one line for each difference. Writers must be stopped. `context.call.signal` aborts the comparison. */
export function sampleDifferences(context: Context, options: SampleOptions): Promise<readonly string[]> {
  return inScope(context.call.signal, async (signal) => {
    const [here, there] = await Promise.all([
      RemoteStore.open(ownEndpoints(context), signal),
      RemoteStore.open([options.other], signal),
    ]);
    const [source, target] = options.direction === 'in' ? [there, here] : [here, there];
    const comparer = new KeyComparer({
      here,
      there,
      signal,
      skip: options.skip,
      catchUp: options.catchUp,
      wallMs: () => context.world.wallMs(),
    });
    const counts = await source.counts();
    const lines = [...(await countDifferences(source, target, counts, options))];
    const inAll = keysInAll(counts);
    for (const [number, { keys }] of counts) {
      const sample = await sampleOf(source, number, { share: keys / inAll, inAll }, options);
      const { differences, changing } = await comparer.verdict(
        number,
        await comparer.suspects(number, sample),
      );
      for (const { key, what } of differences) lines.push(`${keyText(number, key)}: ${what}`);
      for (const key of changing) lines.push(`${keyText(number, key)}: it is still being written`);
    }
    const indexes = await comparer.indexes();
    // What a side does not show is no difference: a move by scan stops at it, and a dump has all of it.
    return [...lines, ...(await comparer.libraries()).lines, ...indexes.lines];
  });
}

async function countDifferences(
  source: RemoteStore,
  target: RemoteStore,
  before: Keyspace,
  { catchUp, direction, skip, mayKeepExpired = false }: SampleOptions,
): Promise<readonly string[]> {
  await catchUp();
  const copied = await target.counts();
  const after = await source.counts();
  // A replica and a Piazza count keys that have expired, although they do not show them.
  const isExact = direction === 'in' && !source.isPiazza && !(await isReplica(source));
  return [...new Set([...before.keys(), ...copied.keys()])].flatMap((database) => {
    const keysIn = (counts: Keyspace): number => counts.get(database)?.keys ?? 0;
    const expiring = isExact ? 0 : (before.get(database)?.expiring ?? Infinity);
    const difference = countDifference({
      database,
      before: keysIn(before),
      after: keysIn(after),
      target: keysIn(copied),
      missingMax: skipsKeys(skip) ? Infinity : expiring,
      surplusMax: mayKeepExpired ? (copied.get(database)?.expiring ?? Infinity) : 0,
    });
    return difference ?? [];
  });
}

const isReplica = async ({ main }: RemoteStore): Promise<boolean> =>
  (await main.first.info('replication')).get('role') === 'slave';

/** `inAll` is the number of keys in all databases, and `share` this database's fraction of them. */
async function sampleOf(
  source: RemoteStore,
  number: number,
  { share, inAll }: { readonly share: number; readonly inAll: number },
  { skip }: SampleOptions,
): Promise<readonly Key[]> {
  const database = await source.database(number);
  if (database === undefined) return [];
  const isSkipped = skipping(skip);
  const draw = inAll <= SAMPLE_KEYS ? allKeys : source.isPiazza ? keysOfRandomSlots : randomKeys;
  const drawn = await draw(database, share * SAMPLE_KEYS);
  const keys = [...KeyMap.of(drawn).keys()].filter((key) => !isSkipped(key));
  if (!database.abilities.hasSizes) return keys;
  const sizes = await sizesOf(database, keys);
  let room = share * SAMPLE_BYTES_MAX;
  return keys
    .map((key, index) => ({ key, bytes: sizes[index] ?? 0 }))
    .sort((one, other) => one.bytes - other.bytes)
    .filter(({ bytes }) => (room -= bytes) >= 0)
    .map(({ key }) => key);
}

async function allKeys(database: RemoteDatabase): Promise<readonly Key[]> {
  const keys: Key[] = [];
  for await (const page of database.scan()) addAll(keys, page);
  return keys;
}

async function randomKeys({ servers }: RemoteDatabase, count: number): Promise<readonly Key[]> {
  const length = Math.ceil(count / servers.length);
  const replies = await Promise.all(
    servers.flatMap((server) => Array.from({ length }, () => server.demand(['RANDOMKEY']))),
  );
  return replies.filter((name) => Buffer.isBuffer(name)).map(keyOf);
}

/** Samples a Piazza, where RANDOMKEY is slow, by using random slot numbers as SCAN cursors. */
async function keysOfRandomSlots({ first }: RemoteDatabase, count: number): Promise<readonly Key[]> {
  const scan = (): Promise<Reply> => first.demand(['SCAN', `${randomInt(SLOTS)}`, 'COUNT', `${RUN_KEYS}`]);
  const replies = await Promise.all(Array.from({ length: Math.ceil(count / RUN_KEYS) }, scan));
  return replies.flatMap((reply) => pageIn(reply, first).texts.slice(0, RUN_KEYS).map(keyOf));
}
