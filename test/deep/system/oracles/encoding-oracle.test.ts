/**
 * Beside a real Valkey with the same limits: collections have the same encoding, and while that is a compact one, the same order in
 * every reply, and a scan of one page. That holds for records and for pages, and also within scripts.
 */
import { expect } from 'chai';

import { below, type Prng, prng } from '../../../../src/common/util/prng.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { Settings } from '../../../../src/redis/settings/settings.ts';
import { argsOf, Model } from '../../../redis/datatypes/model.ts';
import { RedisConnection } from '../../../support/clients/redis-connection.ts';
import { connected, describeWith, startServer, valkey9 } from '../../../support/processes/real-redis.ts';

interface Scene {
  readonly name: string;
  readonly settings: string;
  readonly recordBytes: number;
  /** How many different elements there are, and how many a command names at most. */
  readonly elements: number;
  readonly atOnce: number;
  readonly textBytes: number;
  readonly steps: number;
}

const settingsOf = (intset: number, entries: number, bytes: number): string =>
  ['hash', 'set', 'zset']
    .map((type) => `${type}-max-listpack-entries ${entries} ${type}-max-listpack-value ${bytes}`)
    .concat(`set-max-intset-entries ${intset}`)
    .join(' ');

const few = { elements: 9, atOnce: 4, textBytes: 24, steps: 1_500 };
const many = { recordBytes: 4_096, textBytes: 64, steps: 250 };

const SCENES: readonly Scene[] = [
  { name: 'low limits, in records', settings: settingsOf(8, 6, 24), recordBytes: 4_096, ...few },
  { name: 'low limits, on pages', settings: settingsOf(8, 6, 24), recordBytes: 0, ...few },
  { name: 'intsets that are smaller than listpacks', settings: settingsOf(3, 8, 24), recordBytes: 0, ...few },
  { name: 'the presets', settings: 'set-max-intset-entries 512', elements: 520, atOnce: 100, ...many },
  { name: 'high limits', settings: settingsOf(2_000, 1_500, 64), elements: 1_600, atOnce: 600, ...many },
];

const LISTING: Readonly<Record<string, readonly string[]>> = {
  s: ['SMEMBERS @', 'SSCAN @ 0 COUNT 1', 'SRANDMEMBER @ 9999', 'SORT @ BY nosort DESC LIMIT 1 50'],
  h: ['HGETALL @', 'HKEYS @', 'HSCAN @ 7 COUNT 1', 'HRANDFIELD @ 9999 WITHVALUES'],
  z: ['ZSCAN @ 0 COUNT 1', 'ZRANDMEMBER @ 9999 WITHSCORES'],
};

/** Its arguments are commands, each behind the number of its arguments. */
const CALLING = Buffer.from(`local at = 1
while at <= #ARGV do redis.call(unpack(ARGV, at + 1, at + ARGV[at])) at = at + ARGV[at] + 1 end`);

/** Commands that change the key. Those with a single element may make it outgrow its encoding. */
function changesOf(key: string, { elements, atOnce, textBytes }: Scene, random: Prng): readonly string[] {
  const some = (text: () => string): string =>
    Array.from({ length: 1 + below(random, atOnce) }, text).join(' ');
  const number = (): number => below(random, elements);
  const integer = (): string => `${BigInt(number() - 4) * 1_000_000_000_000_003n}`;
  const text = (): string => `${number()}`.padEnd(textBytes, 'x');
  const any = (): string => (below(random, 3) === 0 ? text() : integer());
  const rare = below(random, 8) === 0 ? 'y'.repeat(textBytes + 1) : text();
  const { s, h, z } = {
    s: [`SADD @ ${some(integer)}`, `SADD @ ${some(any)}`, `SREM @ ${some(any)}`, `SADD @ ${rare}`],
    h: [`HSET @ ${some(() => `${text()} ${any()}`)}`, `HDEL @ ${some(text)}`, `HSETNX @ ${text()} ${rare}`],
    z: [`ZADD @ ${some(() => `${number()} ${text()}`)}`, `ZREM @ ${some(text)}`, `ZINCRBY @ 1 ${rare}`],
  };
  const moving = key === 's1' ? [`SMOVE s2 @ ${any()}`] : [];
  const all = key.startsWith('s') ? [...s, ...moving] : key.startsWith('h') ? h : z;
  return [...all, ...all, 'DEL @'].map((line) => line.replace('@', key));
}

describeWith(valkey9(), 'compact encodings beside a real Valkey', function (program) {
  let redis: Awaited<ReturnType<typeof startServer>>;
  let connection: RedisConnection;
  let model: Model;

  beforeEach(async () => {
    redis = await startServer(program);
    connection = new RedisConnection(await connected(redis.port));
    model = new Model();
  });

  afterEach(() => {
    connection.close();
    redis.stop();
  });

  /** Returns the reply of both. */
  async function alike(args: readonly Buffer[]): Promise<string> {
    const theirs = `${await connection.ask([args])}`;
    expect(`${encodeReply(model.answer(args), 2)}`, args.join(' ').slice(0, 300)).to.equal(theirs);
    return theirs;
  }

  const encodingOf = (key: string): Promise<string> => alike(argsOf(`OBJECT ENCODING ${key}`));

  /** Returns whether it is compact, or absent. */
  async function compare(key: string): Promise<boolean> {
    if (/hashtable|skiplist/.test(await encodingOf(key))) return false;
    for (const line of LISTING[key.charAt(0)] ?? []) await alike(argsOf(line.replace('@', key)));
    return true;
  }

  async function combine(keys: readonly string[], random: Prng): Promise<void> {
    const encodings: string[] = [];
    for (const key of keys) encodings.push(await encodingOf(key));
    if (encodings.some((one) => one.includes('hashtable'))) return;
    await alike(argsOf(`SINTER ${keys.join(' ')}`));
    const name = ['SDIFF', 'SINTER', 'SUNION'][below(random, 3)] ?? '';
    await alike(argsOf(`${name}STORE s4 ${keys.join(' ')}`));
    // Otherwise Valkey gathers the reply in a hash table.
    if ((await compare('s4')) && !encodings.some((one) => one.includes('listpack')))
      await alike(argsOf(`${name} ${keys.join(' ')}`));
    if ((await encodingOf('s4')).includes('intset')) await alike(argsOf('SPOP s4 9999'));
  }

  for (const scene of SCENES)
    it(`agree with ${scene.name}`, async () => {
      const settings = new Settings();
      settings.set(argsOf(scene.settings));
      expect(`${await connection.ask([argsOf(`CONFIG SET ${scene.settings}`)])}`).to.equal('+OK\r\n');
      Object.assign(model, {
        encodingLimits: settings.tuning.encodingLimits,
        recordBytes: scene.recordBytes,
      });
      const random = prng(20_260_101);
      const pick = (from: readonly string[]): string => from[below(random, from.length)] ?? '';
      const seen = new Set<boolean>();
      for (let step = 0; step < scene.steps; step += 1) {
        const key = pick(['s1', 's2', 's3', 'h', 'z']);
        const change = (): readonly Buffer[] => argsOf(pick(changesOf(key, scene, random)));
        const inScript = [change(), change(), change()].flatMap((args) => [
          Buffer.from(`${args.length}`),
          ...args,
        ]);
        await alike(
          below(random, 3) === 0 ? [Buffer.from('EVAL'), CALLING, Buffer.from('0'), ...inScript] : change(),
        );
        seen.add(await compare(key));
        const sets = Array.from({ length: 1 + below(random, 4) }, () => pick(['s1', 's2', 's3']));
        if (key.startsWith('s')) await combine(sets, random);
      }
      expect(seen.size).to.equal(2);
    });
});
