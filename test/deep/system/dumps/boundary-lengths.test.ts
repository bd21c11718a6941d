/**
 * Real servers read back what Piazza has dumped, with elements of each length and size at which an encoding changes. Those
 * servers lack the modules for JSON, time series and Bloom filters.
 */
import { spawnSync } from 'node:child_process';

import { expect } from 'chai';

import { decodeReply } from '../../../../src/redis/resp/scanner.ts';
import { RedisConnection } from '../../../support/clients/redis-connection.ts';
import { removeAll, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import {
  connected,
  describeWith,
  redis7,
  redis8,
  startServer,
} from '../../../support/processes/real-redis.ts';
import { sortedReply } from '../../../support/unordered.ts';

type Command = readonly (string | Buffer)[];

/** A key's commands, without the key, which is their first argument. */
interface Value {
  readonly name: string;
  readonly writes: readonly Command[];
  readonly reads: readonly Command[];
}

const around = (...numbers: readonly number[]): readonly number[] =>
  numbers.flatMap((at) => [at - 1, at, at + 1]);

/** With their heads, listpack items of these lengths have a back length that begins with a zero byte. */
const [ZERO_LED, LONG_ZERO_LED] = [16_378, 2_097_146];

/** Of a dump's strings and their compression, of a listpack's items and their back lengths, and of Piazza's records and pages. */
const LENGTHS = around(1, 20, 64, 126, 254, 4_096, 8_192, ZERO_LED, 16_384, 65_536);

const INTEGERS = [7n, 12n, 15n, 23n, 31n, 63n].flatMap((bits) =>
  [2n ** bits - 1n, 2n ** bits, -(2n ** bits), -(2n ** bits) - 1n].map(String),
);

const textOf = (length: number): string => 'the quick brown fox'.repeat(length / 19 + 1).slice(0, length);

const LATER = '4000000000123';

/** Each element stands between two others, so that a wrong length spoils the reading in one direction or the other. */
const streamWith = (text: string): Value => ({
  name: 'stream',
  writes: [
    ['XADD', '1-1', 'f', text],
    ['XADD', '1-2', text, 'v', 'g', text],
    ['XADD', '2-1', 'f', 'last'],
  ],
  reads: [
    ['XRANGE', '-', '+'],
    ['XREVRANGE', '+', '-'],
  ],
});

const valuesWith = (text: string): readonly Value[] => [
  { name: 'string', writes: [['SET', text, 'PXAT', LATER]], reads: [['GET'], ['PEXPIRETIME']] },
  {
    name: 'list',
    writes: [['RPUSH', 'first', text, 'last']],
    reads: [
      ['LRANGE', '0', '-1'],
      ['LPOS', 'first', 'RANK', '-1'],
    ],
  },
  { name: 'set', writes: [['SADD', '5', text, '6']], reads: [['SCARD'], ['SMISMEMBER', '5', text, '6']] },
  { name: 'hash', writes: [['HSET', 'first', text, text, 'v', 'last', '']], reads: [['HGETALL']] },
  {
    name: 'zset',
    writes: [['ZADD', '-1.5', 'first', '2', text, 'inf', 'last']],
    reads: [
      ['ZRANGE', '0', '-1', 'WITHSCORES'],
      ['ZREVRANGE', '0', '-1'],
    ],
  },
  streamWith(text),
];

const laterValuesWith = (text: string): readonly Value[] => [
  {
    name: 'expiring hash',
    writes: [
      ['HSET', 'first', text, text, 'v', 'last', ''],
      ['HPEXPIREAT', LATER, 'FIELDS', '2', text, 'first'],
    ],
    reads: [['HGETALL'], ['HPEXPIRETIME', 'FIELDS', '3', 'first', text, 'last']],
  },
  {
    name: 'vector set',
    writes: [['VADD', 'VALUES', '2', '1', '0', text, 'NOQUANT', 'SETATTR', JSON.stringify({ text })]],
    reads: [['VCARD'], ['VEMB', text], ['VGETATTR', text]],
  },
  {
    name: 'stream with producers',
    writes: [['XADD', 'IDMP', 'p', '1', '*', 'f', text]],
    reads: streamWith(text).reads,
  },
];

/** Redis 8.8.0 to 8.8.4 misread such an item of a stream, whichever other release has written it. */
const misreads = (program: string, { length }: string, { name }: Value): boolean =>
  name.startsWith('stream') &&
  [ZERO_LED, LONG_ZERO_LED].includes(length) &&
  / v=8\.8\.[0-4] /.test(`${spawnSync(program, ['--version']).stdout}`);

function valuesFor(program: string, isLater: boolean): readonly Value[] {
  const usual = (text: string): readonly Value[] => [
    ...valuesWith(text),
    ...(isLater ? laterValuesWith(text) : []),
  ];
  const named = (text: string, values: readonly Value[]): readonly Value[] =>
    values
      .filter((value) => !misreads(program, text, value))
      .map(({ name, ...rest }) => ({ name: `${name} ${text.length} ${text.slice(0, 20)}`, ...rest }));
  return [
    ...[...LENGTHS.map(textOf), ...INTEGERS].flatMap((text) => named(text, usual(text))),
    // Only streams are dumped as listpacks.
    ...around(LONG_ZERO_LED)
      .map(textOf)
      .flatMap((text) => named(text, [streamWith(text)])),
  ];
}

const commandsOf = (values: readonly Value[], part: 'writes' | 'reads'): readonly Command[] =>
  values.flatMap((value) => value[part].map(([command = '', ...args]) => [command, value.name, ...args]));

async function ask(connection: RedisConnection, commands: readonly Command[]): Promise<readonly Buffer[]> {
  const replies = await connection.ask(commands.map((args) => args.map((arg) => Buffer.from(arg))));
  expect(replies.filter((reply) => reply.toString('latin1', 0, 1) === '-').map(String)).to.deep.equal([]);
  return replies;
}

async function contentsAt(
  connection: RedisConnection,
  reads: readonly Command[],
): Promise<readonly string[]> {
  const replies = await ask(connection, reads);
  return replies.map((reply, at) => sortedReply(`${reads[at]?.[0]}`.toLowerCase(), reply.toString('latin1')));
}

/** Has Piazza store the values and save them. */
async function saved(
  ours: RedisConnection,
  values: readonly Value[],
): Promise<{ dir: string; restores: Command[] }> {
  await ask(ours, [...commandsOf(values, 'writes'), ['SAVE']]);
  const [setting = Buffer.of(), ...payloads] = await ask(ours, [
    ['CONFIG', 'GET', 'dir'],
    ...values.map(({ name }) => ['DUMP', name]),
  ]);
  return {
    dir: `${setting}`.split('\r\n').at(-2) ?? '',
    restores: payloads.map((raw, at) => ['RESTORE', values[at]?.name ?? '', '0', decodeReply(raw) as Buffer]),
  };
}

for (const server of [redis7(), redis8()])
  describeWith(server, `a real ${server.name}`, (program) => {
    const endings: (() => unknown)[] = [];

    afterEach(async () => {
      for (const end of endings.splice(0).reverse()) await end();
    });

    async function connectionTo({ port, host }: { port: number; host?: string }): Promise<RedisConnection> {
      const connection = new RedisConnection(await connected(port, host));
      endings.push(() => connection.close());
      return connection;
    }

    async function loadedFrom(dir: string): Promise<RedisConnection> {
      const real = await startServer(program, '--dir', dir, '--sanitize-dump-payload', 'yes');
      endings.push(() => real.stop());
      const theirs = await connectionTo(real);
      await until('it has loaded the dump', async () =>
        `${await theirs.ask([[Buffer.from('PING')]])}`.startsWith('+'),
      );
      return theirs;
    }

    it('reads back dumps and payloads of every type, with elements at the limits of all encodings', async () => {
      const servers = await startPiazzaServers(1);
      endings.push(() => removeAll(servers));
      const ours = await connectionTo(servers[0] ?? expect.fail('no server'));
      const values = valuesFor(program, server.name === redis8().name);
      const { dir, restores } = await saved(ours, values);
      const theirs = await loadedFrom(dir);
      const expectEqual = async (reads: readonly Command[]): Promise<void> => {
        const [mine, said] = await Promise.all([contentsAt(ours, reads), contentsAt(theirs, reads)]);
        const unequal = reads.filter((_, at) => mine[at] !== said[at]);
        expect(unequal.map((args) => args.slice(0, 2).join(' '))).to.deep.equal([]);
      };
      const reads = [['DBSIZE'], ...commandsOf(values, 'reads')];
      await expectEqual(reads);
      await ask(theirs, [['FLUSHALL'], ...restores]);
      // A payload has no expiry.
      await expectEqual(reads.filter(([command]) => command !== 'PEXPIRETIME'));
    });
  });
