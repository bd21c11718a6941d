/**
 * A command does the same wherever it runs. Here each runs at the conductor of a ring, on borrowed values: short ones,
 * long strings whose bytes are fetched on demand, and values on pages.
 */
import { expect } from 'chai';

import { prng } from '../../../../src/common/util/prng.ts';
import { runOf } from '../../../../src/redis/commands/registry.ts';
import { keys } from '../../../redis/datatypes/random-commands.ts';
import { listKeys } from '../../../redis/datatypes/random-lists.ts';
import { setKeys } from '../../../redis/datatypes/random-sets.ts';
import { sortedSetKeys } from '../../../redis/datatypes/random-sorted-sets.ts';
import { streamKeys } from '../../../redis/datatypes/random-streams.ts';
import { RedisConnection } from '../../../support/clients/redis-connection.ts';
import { formsOf, rows, SEEDS } from '../../../support/largest/forms.ts';
import { ONLY_IN_REDIS } from '../../../support/only-in-redis.ts';
import { ClusterProcesses } from '../../../support/processes/cluster-processes.ts';
import { connected, describeWith, valkey9 } from '../../../support/processes/real-redis.ts';
import {
  command,
  expectAlike,
  randomForValkey,
  type Redis,
  saidBy,
  startOracle,
} from '../../../system/oracles/oracle.ts';

type Args = readonly Buffer[];

const SEED = 20_270_110;
const COMMANDS = 2_000;

/** Later commands of a round find their keys borrowed, so a round has only a few. */
const ROUND = 5;
const REFILL_EVERY = 50;

/** Its keys are in different partitions, so it takes its whole pipeline to the conductor. */
const TANGLING = command('EVAL', 'return 0', '2', '{a}', '{b}');

const SIZES = { short: 10, long: 5_000, paged: 20_000 };

const range = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `${at + 1}`);

/** SETRANGE puts a string above 16 KiB on pages, and a long element does that to a collection. */
function fillingOf(bytes: number): readonly Args[] {
  const long = Buffer.alloc(bytes, 'v');
  const [hash, ...strings] = keys;
  const adding = (name: string, to: Args, ...before: readonly string[]): readonly Args[] =>
    to.map((key) => [...command(name), key, ...command(...before), long]);
  return [
    ...adding('SET', strings),
    ...strings.map((key) => [...command('SETRANGE'), key, ...command('1', 'x')]),
    [...command('DEL'), hash],
    ...adding('HSET', [hash], 'f1'),
    ...adding('RPUSH', listKeys),
    ...adding('SADD', setKeys),
    ...adding('ZADD', sortedSetKeys, '0'),
    ...adding('XADD', streamKeys, '1-*', 'f'),
  ];
}

/** The values of the types that Valkey lacks, beyond their seeds. */
function growthOf(bytes: number): readonly Args[] {
  const numbers = range(bytes / 10);
  return [
    command('JSON.SET', 'json', '$.long', `"${'v'.repeat(bytes)}"`),
    command('JSON.NUMINCRBY', 'json', '$.1', '1'),
    command('BF.MADD', 'bloom', ...numbers),
    command('TS.MADD', ...numbers.flatMap((number) => ['timeseries', `${number}0`, number])),
    command('VSETATTR', 'vectorset', '1', `{"a":"${'v'.repeat(bytes)}"}`),
    command('FT.SUGADD', 'suggestion', '2', '1', 'PAYLOAD', 'v'.repeat(bytes)),
    command('APPEND', 'string', 'v'.repeat(bytes)),
    command('XADD', 'stream', '2', 'f', 'v'.repeat(bytes)),
  ];
}

/** A long member makes a set a hash table, whose order is left to chance as that of SUNION is. */
const unordered = ([name, ...args]: Args): Args =>
  /^s(members|inter|randmember|scan)$/i.test(`${name}`) ? [...command('SUNION'), ...args] : [name, ...args];

const timeless = (reply: string): string => reply.replace(/^:\d{13}\r/, 'now');

const MODULES = ['json', 'bloom', 'timeseries', 'vectorset', 'suggestion'];

const LACKING_FORMS: readonly Args[] = rows
  .filter((spec) => runOf(spec) !== undefined && spec.keys.length > 0)
  .filter(({ name, group }) => MODULES.includes(group) || ONLY_IN_REDIS.has(name))
  .flatMap(formsOf)
  .map((form) =>
    command(
      ...form
        .replace(/[[\]]/g, '')
        .replace(/\bN\b|[#@]/g, '1')
        .split(' '),
    ),
  );

describeWith(valkey9(), 'commands at the conductor', (program) => {
  let cluster: ClusterProcesses;
  let redis: Redis;
  let ours: RedisConnection;

  before(async () => {
    [cluster, redis] = await Promise.all([ClusterProcesses.start({ slaves: 2 }), startOracle(program)]);
    ours = new RedisConnection(await connected(cluster.ports.port));
  });

  after(async () => {
    ours?.close();
    redis?.stop();
    await cluster?.end();
  });

  const textsOf = (replies: Args): readonly string[] => replies.map((reply) => reply.toString('latin1'));
  const conducted = async (batch: readonly Args[]): Promise<readonly string[]> =>
    textsOf(await ours.ask([TANGLING, ...batch])).slice(1);

  for (const [size, bytes] of Object.entries(SIZES)) {
    it(`are answered as by Valkey, on ${size} values`, async () => {
      await Promise.all([ours, redis.connection].map((one) => one.ask([command('FLUSHALL')])));
      const random = randomForValkey(prng(SEED + bytes));
      // The table of LCS grows with the product of the lengths.
      const isCheap = ([name]: Args): boolean => size === 'short' || !/^lcs$/i.test(`${name}`);
      for (let count = 0; count < COMMANDS; count += ROUND) {
        const filling = count % REFILL_EVERY === 0 ? fillingOf(bytes) : [];
        for (const batch of [filling, Array.from({ length: ROUND }, random.next).filter(isCheap)])
          if (batch.length > 0)
            expectAlike(
              size === 'short' ? batch : batch.map(unordered),
              await conducted(batch),
              await saidBy(redis, batch),
            );
      }
    });

    it(`that Valkey lacks are answered as by their owner, on ${size} values`, async () => {
      const seeds = SEEDS.filter((line) => !/^FT.CREATE|indexed/.test(line)).map((line) =>
        command(...line.split(' ')),
      );
      const kept = [...MODULES, 'string', 'stream'];
      await ours.ask([command('FLUSHALL'), ...seeds, ...growthOf(bytes)]);
      await ours.ask(kept.map((key) => command('RENAME', key, `{${key}}`)));
      for (const form of LACKING_FORMS) {
        const used = kept.filter((key) => form.some((arg) => `${arg}` === key));
        const reset = [
          command('DEL', 'new', '1'),
          ...used.map((key) => command('COPY', `{${key}}`, key, 'REPLACE')),
        ];
        await ours.ask(reset);
        const [alone] = textsOf(await ours.ask([form]));
        await ours.ask(reset);
        expect(`${form.join(' ')} → ${timeless((await conducted([form]))[0])}`).to.equal(
          `${form.join(' ')} → ${timeless(alone)}`,
        );
      }
    });
  }
});
