/** A machine of `piazza-server` that misses more than the others keep in memory (G6). */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

/** At a byte a second, no full sync would ever be finished. */
const OPTIONS = ['--copy-rate', '1', '--log-keep', '65536'];

const NAMES = Array.from({ length: 5_000 }, (_, index) => `key:${index}`);

const backlogOf = ({ dir }: PiazzaServer): readonly string[] =>
  readdirSync(join(dir, 'piazza-server/slave')).filter((name) => name.startsWith('backlog.'));

const untilSafe = (server: PiazzaServer): Promise<unknown> =>
  until('safe', async () => (await server.get('/safez')).status === 200, { now: () => server.program.tail });

describe('a machine that was away', () => {
  let servers: readonly PiazzaServer[] = [];
  const clients: Redis[] = [];

  function connect(host: string, port: number): Redis {
    const client = new Redis({ host, port, retryStrategy: () => undefined });
    clients.push(client);
    return client;
  }

  after(async () => {
    for (const client of clients) client.disconnect();
    await removeAll(servers);
  });

  it('catches up from the backlog, which exists only meanwhile', async () => {
    servers = await startPiazzaServers(3, OPTIONS);
    const [a, b, c] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    await untilSafe(a);
    const client = connect(a.host, a.port);
    const setAll = (value: string): Promise<unknown> =>
      Promise.all(NAMES.map((name) => client.set(name, value)));
    await setAll('old');
    await c.stop();
    for (const digit of '123') await setAll(digit.repeat(200));
    await client.del('key:7');
    await until('in the backlog', () => [a, b].every((server) => backlogOf(server).length > 0));

    writeFileSync(join(c.dir, 'piazza-server/slave/backlog.99'), 'of an earlier start');
    await c.start();
    await untilSafe(c);
    const found = await connect(c.host, c.readPort).mget(NAMES);
    expect(NAMES.filter((_, at) => found[at] !== '3'.repeat(200))).to.deep.equal(['key:7']);
    await until('deleted', () => servers.flatMap(backlogOf).length === 0);
  });
});
