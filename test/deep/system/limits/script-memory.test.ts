/**
 * No script ends a server of 512 MiB (L4, L14). `HOARDS=1-500` runs the random scripts of those seeds instead of a few.
 */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { prng } from '../../../../src/common/util/prng.ts';
import { hoardOf } from '../../../redis/lua/hoarding-scripts.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { piazzaServers, removeAll, untilHealthy } from '../../../support/processes/piazza-servers.ts';
import { type Program, until } from '../../../support/processes/program.ts';
import { smallMachine } from '../../../support/processes/small-machine.ts';

const [FIRST_SEED, LAST_SEED] = (process.env['HOARDS'] ?? '1-6').split('-').map(Number);
const SEEDS = Array.from({ length: LAST_SEED - FIRST_SEED + 1 }, (_, at) => FIRST_SEED + at);

/** A script, or the calls of a random function, end after this time, since some are slow without keeping anything. */
const HOARD_MS = 3_000;

const documentOf = (bytes: number): string => JSON.stringify({ id: 'i'.repeat(36), text: 't'.repeat(bytes) });

const TIME_LIMIT = ['--script-time-limit', `${HOARD_MS}`];

/** All keys that the tests write, and the replies when these and the libraries are deleted. */
const KEYS = ['k', 'declared', 'undeclared'];
const EMPTIED = /^OK,\d$/;

const LARGE_WORK = ['EVAL', "return #('x'):rep(4e7)", '1', 'declared'];

interface Servers {
  readonly host: string;
  readonly port: number;
  readonly programs: readonly Program[];
  readonly end: () => Promise<unknown>;
}

async function oneServer(options: string[]): Promise<Servers> {
  const servers = piazzaServers(1, options);
  const [server] = servers;
  server.prefix = smallMachine(512);
  await server.start();
  await untilHealthy(servers);
  return { host: server.host, port: server.port, programs: [server.program], end: () => removeAll(servers) };
}

/** Here a script without keys runs in the coordination server. */
async function ring(options: string[]): Promise<Servers> {
  const cluster = await ClusterProcesses.start({
    slaves: 2,
    coordination: options,
    prefix: smallMachine(512),
  });
  const programs = [cluster.coordination, ...cluster.ids.map((id) => cluster.slave(id))];
  return { host: HOST, port: cluster.ports.port, programs, end: () => cluster.end() };
}

for (const [title, start, seeds] of [
  ['scripts at a piazza-server of 512 MiB', oneServer, SEEDS.filter((seed) => seed % 3 !== 0)],
  ['scripts at a ring of servers of 512 MiB', ring, SEEDS.filter((seed) => seed % 3 === 0)],
] as const)
  describe(title, () => {
    let servers: Servers | undefined;
    let client: Redis;
    let options: string[] = [];

    /** The reply, or the text of the error. */
    const outcomeOf = ([name, ...args]: readonly string[]): Promise<unknown> =>
      client.callBuffer(name, ...args).catch((error: Error) => error.message);

    const load = (body: string): Promise<unknown> =>
      client.call(
        'FUNCTION',
        'LOAD',
        `#!lua name=f\nlocal kept = {} redis.register_function('f', function(k, a) ${body} end)`,
      );

    /** Sends commands in batches, so that they share commits. */
    async function outcomesOf(
      count: number,
      commandAt: (at: number) => readonly string[],
    ): Promise<unknown[]> {
      const outcomes: unknown[] = [];
      while (outcomes.length < count) {
        const batch = Array.from({ length: 100 }, (_, at) => commandAt(outcomes.length + at));
        outcomes.push(...(await Promise.all(batch.map(outcomeOf))));
      }
      return outcomes;
    }

    // The tests share their servers, as long as those live.
    beforeEach(async () => {
      if (servers !== undefined) return;
      servers = await start(options);
      client = new Redis({ host: servers.host, port: servers.port, retryStrategy: () => undefined });
    });

    async function stop(): Promise<void> {
      client?.disconnect();
      await servers?.end();
      servers = undefined;
    }

    /** Fails if a server has ended, and otherwise empties the servers. */
    async function expectAlive(): Promise<void> {
      const replies = [await outcomeOf(['FUNCTION', 'FLUSH']), await outcomeOf(['DEL', ...KEYS])].join();
      const ended = servers?.programs.filter(({ isOver }) => isOver).map(({ tail }) => tail);
      if (!EMPTIED.test(replies) || ended?.length !== 0) await stop();
      expect(ended).to.deep.equal([]);
      expect(replies).to.match(EMPTIED);
      // For a moment after its memory was full, a server refuses large work untried. The next test would prove nothing.
      await until('the memory is free again', async () => (await outcomeOf(LARGE_WORK)) === 4e7);
    }

    after(stop);

    /** Like `it`, for a test after which the server must still answer. */
    const survives = (name: string, test: () => Promise<void>): void =>
      void it(name, () => test().finally(expectAlive));

    survives('collect one field of each of 4,000 documents of 100 kB', async () => {
      await client.set('k', documentOf(100_000));
      for (const field of ['cjson.decode(TEXT).id', 'TEXT:sub(8, 43)', `TEXT:match('"id":"(%w+)')`]) {
        const id = field.replace('TEXT', "redis.call('GET',KEYS[1])");
        const script = `local ids={} for i=1,4000 do ids[i]=${id} end return #ids`;
        expect(await outcomeOf(['EVAL', script, '1', 'k']), field).to.equal(4_000);
      }
    });

    // A slave of a ring runs scripts as a piazza-server does, so the slow tests with keys are left out there.
    const isRing = start === ring;

    if (!isRing)
      survives('keep one field of a document in a library, in each of 20,000 calls', async () => {
        await client.set('k', documentOf(20_000));
        await load("kept[#kept + 1] = cjson.decode(redis.call('GET', k[1])).id return #kept");
        expect((await outcomesOf(20_000, () => ['FCALL', 'f', '1', 'k'])).at(-1)).to.equal(20_000);
      });

    for (const keys of isRing ? [['0']] : [['1', 'k'], ['0']]) {
      survives(`are refused when a library has kept too much, and go on, with ${keys[0]} keys`, async () => {
        await load('kept[a[1]] = a[2] return 1');
        const value = 'v'.repeat(16_000);
        const outcomes = await outcomesOf(18_000, (at) => ['FCALL', 'f', ...keys, `name${at}`, value]);
        const errors = outcomes.filter((outcome) => outcome !== 1);
        expect(errors.length).to.be.within(1, 5);
        for (const error of errors) expect(error).to.match(/^LIMIT .*its library keeps too much/);
      });

      survives(`are refused when escapes make a string six times as long, with ${keys[0]} keys`, async () => {
        for (const text of [
          "cjson.encode(('\\0'):rep(49e6))",
          "('%q'):format(('\\0'):rep(3e7))",
          "cjson.encode(('\\0'):rep(1e8))",
        ])
          expect(await outcomeOf(['EVAL', `return #${text}`, ...keys]), text).to.match(/^LIMIT /);
      });
    }

    // The tests above have the default time limit, which a slow machine does not reach before the limit of memory.
    describe('with a short time limit', () => {
      before(() => {
        options = TIME_LIMIT;
        return stop();
      });

      for (const seed of seeds)
        survives(`end with a reply or an error, whatever they keep: seed ${seed}`, async () => {
          const { text, commands, batch } = hoardOf(prng(seed));
          /* eslint-disable eslint-js/no-restricted-syntax -- The clock only ends the sending, and fails nothing. */
          const began = Date.now();
          for (let at = 0; at < commands.length && Date.now() - began < HOARD_MS; at += batch)
            for (const outcome of await Promise.all(commands.slice(at, at + batch).map(outcomeOf)))
              if (typeof outcome === 'string')
                expect(outcome, text).to.not.match(
                  /Connection is closed|Error compiling|^UNCERTAIN|internal/,
                );
          /* eslint-enable eslint-js/no-restricted-syntax */
        });
    });
  });
