/** Machines of `piazza-server` that are stopped and started while clients count. `RESTART_ROUNDS=10` goes round ten times. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { ClusterEvent } from '../../../../src/common/message/admin.ts';
import { Conversation } from '../../../support/clients/conversation.ts';
import { CountingClients } from '../../../support/clients/counting-clients.ts';
import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const ROUNDS = Number(process.env['RESTART_ROUNDS'] ?? 1);

/** At a byte a second, no full copy of these would ever be finished. */
const OPTIONS = ['--copy-rate', '1'];
const KEYS = 5_000;

async function ask({ host, port }: PiazzaServer, name: string, ...args: readonly string[]): Promise<unknown> {
  const client = new Redis({ host, port, retryStrategy: () => undefined });
  try {
    return await client.call(name, ...args);
  } finally {
    client.disconnect();
  }
}

async function untilSafe(server: PiazzaServer): Promise<void> {
  let reply = { status: 0, text: 'no answer\n' };
  await until('safe', async () => (reply = await server.get('/safez')).status === 200, {
    now: () => reply.text + server.program.tail,
  });
}

const tailsOf = (servers: readonly PiazzaServer[]): string =>
  servers.map(({ program }) => program.tail).join('\n');

describe('three machines of piazza-server that are stopped', () => {
  let [a, b, c] = [] as readonly PiazzaServer[] as [PiazzaServer, PiazzaServer, PiazzaServer]; // Set before the tests.
  let clients: CountingClients | undefined;

  before(async () => {
    [a, b, c] = (await startPiazzaServers(3, OPTIONS)) as [PiazzaServer, PiazzaServer, PiazzaServer]; // As many as asked for.
    await ask(a, 'EVAL', `for i = 1, ${KEYS} do redis.call('SET', 'key' .. i, i) end`, '0');
    await untilHealthy([a, b, c]);
    await untilSafe(a);
  });

  after(async () => {
    await removeAll([a, b, c]);
    await clients?.stop();
  });

  it('one after the other give no error, no warning and no full copy, and answer all that they have taken', async () => {
    const eventsSince = async (number: number): Promise<readonly ClusterEvent[]> =>
      JSON.parse(String(await ask(a, 'PIAZZA', 'EVENTS', `${number}`))) as ClusterEvent[]; // As the command promises.
    const before = (await eventsSince(0)).at(-1)?.number ?? 0;
    clients = new CountingClients([a, b, c]);
    await clients.goOn();
    for (let round = 0; round < ROUNDS; round += 1)
      for (const server of [a, b, c]) {
        expect(await server.stop(), server.program.tail).to.equal(0);
        await server.start();
        await untilSafe(server);
        expect(clients.wrong, tailsOf([a, b, c])).to.deep.equal([]);
      }
    await clients.goOn();
    await clients.stop();
    expect(clients.wrong).to.deep.equal([]);
    const events = await eventsSince(before);
    expect(events.filter(({ level }) => level === 'warn')).to.deep.equal([]);
    expect(events.filter(({ kind }) => kind === 'stepped-down')).to.have.length(3 * ROUNDS);
    if (ROUNDS > 1)
      console.log(`${clients.total} increments, longest wait ${Math.round(clients.longestMs)} ms`);
  });

  it('all at once leave the newest data where any two of them find it', async () => {
    await ask(a, 'SET', 'last', 'word');
    expect(await Promise.all([a, b, c].map((server) => server.stop()))).to.deep.equal([0, 0, 0]);
    // The one that stopped last may be missing.
    await Promise.all([a, b].map((server) => server.start()));
    await until('served', async () => (await ask(a, 'GET', 'last')) === 'word', {
      now: () => a.program.tail,
    });
  });

  it('by a kill answer in RESP3 the commands that a machine has taken before its first view', async () => {
    await ask(a, 'HSET', 'h', 'f', 'v');
    await ask(a, 'ZADD', 'z', '1.5', 'm');
    await Promise.all([a, b, c].map((server) => server.kill()));
    await a.start();
    const talk = new Conversation(a);
    await talk.say('HELLO 3');
    const started = Promise.all([b.start(), c.start()]);
    // Commands time out if the others take long to start, so they are sent until they are served.
    let replies: readonly string[] = [];
    await until('served', async () => {
      replies = await talk.say('HGETALL h', 'ZSCORE z m');
      return replies.every((reply) => !reply.startsWith('-'));
    });
    await started;
    talk.close();
    expect(replies).to.deep.equal(['%1 $1 f $1 v', ',1.5']);
  });
});

describe('one machine of piazza-server', () => {
  const [first, lone, third] = piazzaServers(3) as [PiazzaServer, PiazzaServer, PiazzaServer]; // As many as asked for.

  after(() => removeAll([first, lone, third]));

  it('grows to three while it serves, if it is the first in their list', async () => {
    lone.args = [];
    await lone.start();
    const clients = new CountingClients([lone]);
    try {
      await clients.goOn();
      const refusal = await first.start().catch((error: unknown) => String(error));
      expect(refusal).to.contain(`${lone.host}:${lone.port} runs without --servers`);
      const args = ['--servers', [lone, first, third].map(({ host }) => host).join(',')];
      for (const server of [first, lone, third]) server.args = args;
      await Promise.all([first.start(), third.start()]);
      expect(await lone.stop()).to.equal(0);
      await lone.start();
      await untilSafe(lone);
      await clients.goOn();
    } finally {
      await clients.stop();
    }
    expect(clients.wrong).to.deep.equal([]);
    await lone.kill();
    await until('served by the others', async () => Number(await ask(third, 'DBSIZE')) > 0);
  });
});
