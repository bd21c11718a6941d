/**
 * Beside a real Valkey, and a Redis 8 for what only that has: the same commands, the same replies, byte for byte, and
 * the same keys left.
 *
 * What is left to differ on purpose: times to live may differ by the moment between two clocks (and by what a double cannot
 * hold, beyond the year 287,396).
 */
import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { checkCommand } from '../../../src/redis/commands/check.ts';
import { sessionCommandOf } from '../../../src/redis/frontend/session/session-commands.ts';
import { description } from '../../../src/redis/frontend/session/command-listing.ts';
import { STRING_BYTES_MAX } from '../../../src/common/limits.ts';
import { commandMetadata } from '../../../src/redis/commands/command-metadata.ts';
import { redisMetadata } from '../../../src/redis/commands/redis-metadata.ts';
import { key, keyIn } from '../../../src/common/ids.ts';
import { prng } from '../../../src/common/util/prng.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { stamp } from '../../../src/common/time.ts';
import { encodeReply, type Protocol } from '../../../src/redis/resp/writer.ts';
import { fakeSession, depsOf } from '../../redis/commands/fake-session.ts';
import { withoutReply } from '../../redis/commands/without-answer.ts';
import { Model } from '../../redis/datatypes/model.ts';
import { keys as generalKeys, randomCommands } from '../../redis/datatypes/random-commands.ts';
import { geoKeys } from '../../redis/datatypes/random-geo.ts';
import { hyperLogLogKeys } from '../../redis/datatypes/random-hyperloglogs.ts';
import { listKeys } from '../../redis/datatypes/random-lists.ts';
import { randomRedis8Commands } from '../../redis/datatypes/random-redis-8.ts';
import { setKeys } from '../../redis/datatypes/random-sets.ts';
import { sortedSetKeys } from '../../redis/datatypes/random-sorted-sets.ts';
import { streamKeys } from '../../redis/datatypes/random-streams.ts';
import { ClusterProcesses } from '../../support/processes/cluster-processes.ts';
import { CONNECTION_LINES } from '../../support/connection-lines.ts';
import { connected, describeWith, redis7, redis8, valkey9 } from '../../support/processes/real-redis.ts';
import { METADATA_FILE, metadataFile } from '../../tools/redis-metadata.ts';
import { ONLY_IN_REDIS } from '../../support/only-in-redis.ts';
import { RedisConnection } from '../../support/clients/redis-connection.ts';
import { command, expectAlike, only, randomForValkey, type Redis, saidBy, startOracle } from './oracle.ts';

const [SEED, COMMANDS] = [20_260_101, 20_000];
/** Of these, through real servers. */
const SHORT = 2_000;
/** Few enough that the clocks do not part within a batch, many enough to be quick. */
const BATCH = 50;

const keys = [
  ...generalKeys,
  ...listKeys,
  ...setKeys,
  ...sortedSetKeys,
  ...streamKeys,
  ...geoKeys,
  ...hyperLogLogKeys,
];

const wireOf = (reply: Reply, protocol: Protocol = 2): string =>
  encodeReply(reply, protocol).toString('latin1');

/** Their replies look different in RESP3. */
const SHAPED = [
  command('SET', 'x{s}', 'ohmytext'),
  command('SET', 'y{s}', 'mynewtext'),
  command('LCS', 'x{s}', 'y{s}', 'IDX', 'WITHMATCHLEN'),
  command('MULTI'),
  command('LCS', 'x{s}', 'y{s}', 'IDX'),
  command('GET', 'none{s}'),
  command('EXEC'),
  command('MULTI'),
  command('PING'),
  command('LCS', 'x{s}', 'y{s}', 'IDX'),
  command('EXEC'),
];

for (const [server, what, random] of [
  [redis8(), 'the commands that Valkey lacks', randomRedis8Commands(prng(SEED))],
  [
    redis7(),
    'SORT and what it reads',
    only(randomCommands(prng(SEED)), /^(sort(_ro)?|rpush|[sz]add|[mh]set|del)$/i),
  ],
] as const)
  describeWith(server, `${what}, beside a real ${server.name}`, (program) => {
    it(`answer ${SHORT} random commands alike`, async () => {
      const redis = await startOracle(program);
      try {
        const model = new Model();
        const batch = Array.from({ length: SHORT }, random.next);
        const mine = batch.map((args) => wireOf(model.answer(args)));
        expectAlike(batch, mine, await saidBy(redis, batch));
      } finally {
        redis.stop();
      }
    });
  });

for (const server of [redis7(), redis8()])
  describeWith(server, `the commands that ${server.name} lists`, (program) => {
    it('are built, or refused with advice', async () => {
      const redis = await startOracle(program);
      try {
        const [list = ''] = await redis.connection.ask([command('COMMAND', 'LIST')]);
        const names = `${list}`.toLowerCase().match(/^[a-z].*(?=\r)/gm) ?? [];
        expect(names).to.include('client|id');
        expect(withoutReply(names)).to.deep.equal([]);
      } finally {
        redis.stop();
      }
    });
  });

describeWith(redis8(), 'the commands of Redis 8', () => {
  describeWith(valkey9(), 'and those of Valkey', () => {
    it('have their facts in a file that is as `npm run facts` writes it', async () => {
      expect(readFileSync(METADATA_FILE, 'utf8')).to.equal(await metadataFile());
    });
  });
});

describeWith(valkey9(), 'the commands beside a real Valkey', function (program) {
  let redis: Redis;
  let protocol: Protocol;

  beforeEach(async () => {
    redis = await startOracle(program);
    protocol = 2;
  });

  afterEach(() => redis.stop());

  async function expectSame(
    model: Model,
    batch: readonly (readonly Buffer[])[],
    database = 0,
  ): Promise<void> {
    await redis.connection.ask([[Buffer.from('SELECT'), Buffer.from(`${database}`)]]);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The model needs the real server's time.
    model.now = stamp(Date.now());
    const mine = batch.map((args) => wireOf(model.answer(args, database), protocol));
    expectAlike(batch, mine, await saidBy(redis, batch));
  }

  const answersAlike = async (spoken: Protocol, recordBytes: number): Promise<void> => {
    protocol = spoken;
    await redis.connection.ask([command('HELLO', `${spoken}`)]);
    const model = new Model();
    model.recordBytes = recordBytes;
    const random = randomForValkey(prng(Number(process.env['FC_SEED'] ?? SEED) || SEED));
    for (let count = 0; count < COMMANDS; count += BATCH) {
      await expectSame(model, Array.from({ length: BATCH }, random.next), (count / BATCH) % 2);
    }
    const looks = keys.flatMap((bytes) => {
      const reading = hyperLogLogKeys.includes(bytes) ? 'STRLEN' : 'GET';
      return [reading, 'HGETALL', 'TYPE', 'PEXPIRETIME'].map((arg) => [Buffer.from(arg), bytes]);
    });
    for (const database of [0, 1, 2]) {
      await expectSame(model, looks, database);
      const [size] = await redis.connection.ask([[Buffer.from('DBSIZE')]]);
      const present = keys.filter((bytes) => model.find(keyIn(database, key(bytes))) !== undefined);
      expect(size?.toString()).to.equal(`:${present.length}\r\n`);
    }
  };

  for (const [spoken, recordBytes, form] of [
    [2, Infinity, 'in records'],
    [3, Infinity, 'in records'],
    [2, 0, 'on pages'],
  ] as const)
    it(`answer ${COMMANDS} random commands alike in RESP${spoken}, with collections ${form}, and leave the same keys`, () =>
      answersAlike(spoken, recordBytes));

  it('answer alike if a script calls them, and passes on what it gets', async () => {
    const script = command('EVAL', 'return redis.pcall(unpack(ARGV))', '0');
    const model = new Model();
    const random = randomForValkey(prng(SEED));
    for (let count = 0; count < COMMANDS / 4; count += BATCH) {
      const batch = Array.from({ length: BATCH }, random.next);
      const calls = batch.map((args) => [...script, ...args]);
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The model needs the real server's time.
      model.now = stamp(Date.now());
      const mine = calls.map((args) => wireOf(model.answer(args)));
      expectAlike(batch, mine, await redis.connection.ask(calls));
    }
  });

  it('answer alike about parts of large sorted sets on pages', async () => {
    const model = new Model();
    model.recordBytes = 0;
    const random = randomForValkey(prng(SEED));
    const names = Array.from({ length: 500 }, (_, number) => `${'abcdefg'[number % 7]}${number}`);
    const filling = [
      command('ZADD', 'z1', ...names.flatMap((name, number) => [`${(number % 60) / 10 - 1}`, name])),
      command('ZADD', 'even', ...names.flatMap((name) => ['0', name])),
    ];
    for (let count = 0; count < SHORT; count += BATCH) {
      const batch = [...filling];
      while (batch.length < BATCH) {
        const args = random.next();
        if (/^z(pop|(rev|rem)?range)/i.test(args[0]?.toString() ?? '')) batch.push(args);
      }
      await expectSame(model, batch);
    }
  });

  it('say alike how collections are kept', async () => {
    const fields = Array.from({ length: 512 }, (_, number) => [`${number}`, '']).flat();
    const looks = ['a', 'b', 'c'].map((name) => command('OBJECT', 'ENCODING', name));
    await expectSame(new Model(), [
      command('HSET', 'a', 'f', 'x'.repeat(64)),
      command('HSET', 'b', 'x'.repeat(64), ''),
      command('HSET', 'c', ...fields),
      ...looks,
      command('HSET', 'a', 'f', 'x'.repeat(65)),
      command('HSETNX', 'b', 'x'.repeat(65), ''),
      command('HINCRBY', 'c', 'another', '1'),
      ...looks,
      command('HDEL', 'c', '1', '2'),
      ...looks,
    ]);
  });

  it('refuse alike what would grow past the limit', async () => {
    await expectSame(new Model(), [
      command('SETRANGE', 'k', String(STRING_BYTES_MAX - 1), 'xy'),
      command('SETBIT', 'k', String(8 * STRING_BYTES_MAX), '1'),
      command('GETBIT', 'k', String(8 * STRING_BYTES_MAX - 1)),
      command('EXISTS', 'k'),
    ]);
  });

  it('are described to clients alike, also those that are not here yet', async () => {
    const names = redisMetadata
      .trim()
      .replace(/ .*/g, '')
      .split('\n')
      .filter((arg) => !ONLY_IN_REDIS.has(arg));
    const theirs = await redis.connection.ask(
      names.map((arg) => ['COMMAND', 'INFO', arg].map((part) => Buffer.from(part))),
    );
    for (const [index, arg] of names.entries()) {
      const told = commandMetadata.get(arg);
      // The list of subcommands comes last, and each is in this loop.
      const mine = told && wireOf([description(told)]).replace(/\*0\r\n$/, '');
      // Redis adds remarks in prose to some key specifications.
      const withoutNotes = theirs[index]
        ?.toString('latin1')
        .replace(/\*8\r\n\$5\r\nnotes\r\n\$\d+\r\n[^\r]*\r\n/g, '*6\r\n');
      // Valkey 9.1.0 does not say that HGETEX updates its key.
      const mended =
        arg === 'hgetex'
          ? withoutNotes?.replace('*2\r\n+RW\r\n+access', '*3\r\n+RW\r\n+access\r\n+update')
          : withoutNotes;
      expect(mended?.slice(0, mine?.length)).to.equal(mine);
    }
  });

  it('about the connection are refused and answered alike', async () => {
    const lines = CONNECTION_LINES.trim().split('\n');
    for (const line of lines) {
      const args = line
        .trim()
        .split(' ')
        .map((arg) => Buffer.from(arg === "''" ? '' : arg));
      const [theirs] = await redis.connection.ask([args]);
      expect(`${line} → ${answerAlone(args)}`).to.equal(`${line} → ${theirs?.toString('latin1')}`);
    }
  });

  for (const protocol of ['2', '3'])
    it(`answer alike through a gateway and at a slave with RESP${protocol}`, async () => {
      const cluster = await ClusterProcesses.start({
        slaves: 1,
        coordination: ['--partitions', '1', '--replicas', '1'],
      });
      const open = async (port: number): Promise<RedisConnection> => {
        const connection = new RedisConnection(await connected(port));
        await connection.ask([command('HELLO', protocol)]);
        return connection;
      };
      const ours = [await open(cluster.ports.port), await open(cluster.location('s1').port)];
      try {
        await redis.connection.ask([command('HELLO', protocol)]);
        const random = randomForValkey(prng(SEED));
        for (let count = 0; count < SHORT; count += BATCH) {
          const batch = [...Array.from({ length: BATCH }, random.next), ...SHAPED];
          // The keys are the same for both, so one of them gets each batch.
          const mine = (await ours[(count / BATCH) % ours.length]?.ask(batch)) ?? [];
          const texts = mine.map((reply) => reply.toString('latin1'));
          expectAlike(batch, texts, await saidBy(redis, batch));
        }
      } finally {
        for (const connection of ours) connection.close();
        await cluster.end();
      }
    });

  const session = fakeSession(1);
  const deps = depsOf(session);

  function answerAlone(args: readonly Buffer[]): string {
    const checked = checkCommand(args);
    if (checked instanceof Failure) return wireOf(checked);
    return wireOf(sessionCommandOf(checked.spec)?.(args, session, deps));
  }
});
