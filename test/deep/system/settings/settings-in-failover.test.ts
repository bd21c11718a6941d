/** A failover changes no setting that CONFIG SET can change, whatever the next leader was started with (M8). */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import { askOnce } from '../../../support/clients/asking.ts';
import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const fileOf = ({ dir }: PiazzaServer): string => join(dir, 'redis.conf');

const ask = ({ host, port }: PiazzaServer, command: string): Promise<string> =>
  askOnce({ host, port }, command);

describe('settings when the leader of three machines dies', () => {
  let servers: readonly PiazzaServer[] = [];
  let leader: PiazzaServer, a: PiazzaServer, b: PiazzaServer;

  beforeEach(async () => {
    servers = piazzaServers(3);
    for (const server of servers) writeFileSync((server.file = fileOf(server)), 'maxmemory 100000000\n');
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
    // Only the leader has this metric.
    const pages = await Promise.all(servers.map((server) => server.get('/metrics')));
    leader = servers[pages.findIndex(({ text }) => /^piazza_healthy /m.test(text))] ?? expect.fail();
    [a = expect.fail(), b = expect.fail()] = servers.filter((server) => server !== leader);
  });

  afterEach(() => removeAll(servers));

  async function restartStandbys(): Promise<void> {
    for (const server of [a, b]) {
      await server.kill();
      await server.start();
      await untilHealthy(servers);
    }
  }

  async function failOver(): Promise<void> {
    await leader.kill();
    // Only a leader can change the users.
    await until('another one leads', async () => (await ask(a, 'ACL SETUSER other')).startsWith('+OK'));
  }

  it('keep a min-replicas-to-write that was lowered after the standbys had started with it', async () => {
    expect(await ask(a, 'CONFIG SET min-replicas-to-write 2')).to.match(/^\+OK/);
    expect(await ask(a, 'CONFIG REWRITE')).to.match(/^\+OK/);
    await restartStandbys();
    await until('it is known that all are needed', async () =>
      (await leader.get('/safez')).text.includes('too few'),
    );
    expect(await ask(b, 'CONFIG SET min-replicas-to-write 0')).to.match(/^\+OK/);
    expect(await ask(b, 'CONFIG REWRITE')).to.match(/^\+OK/);
    await failOver();
    for (const server of [a, b]) expect(await ask(server, 'SET n 1')).to.match(/^\+OK/);
  });

  it('keep a rewritten min-replicas-to-write when all have stopped, until a lag of 0 is set', async () => {
    expect(await ask(a, 'CONFIG SET min-replicas-to-write 2')).to.match(/^\+OK/);
    expect(await ask(a, 'CONFIG REWRITE')).to.match(/^\+OK/);
    await Promise.all(servers.map((server) => server.kill()));
    await Promise.all([a, b].map((server) => server.start()));
    await until('the guard refuses writes', async () => (await ask(a, 'SET n 1')).startsWith('-NOREPLICAS '));
    expect(await ask(b, 'CONFIG SET min-replicas-max-lag 0')).to.match(/^\+OK/);
    for (const server of [a, b]) expect(await ask(server, 'SET n 1')).to.match(/^\+OK/);
  });

  it('keep a maxmemory that was set after the standbys had started with an edited one', async () => {
    for (const server of servers) writeFileSync(fileOf(server), 'maxmemory 500000000\n');
    await restartStandbys();
    const shownAt = (server: PiazzaServer): Promise<string> => ask(server, 'CONFIG GET maxmemory');
    await until('the edit counts', async () => (await shownAt(leader)).includes('500000000'));
    expect(await ask(b, 'CONFIG SET maxmemory 4000000000')).to.match(/^\+OK/);
    await failOver();
    await leader.start();
    await untilHealthy(servers);
    for (const server of servers) expect(await shownAt(server)).to.include('4000000000');
  });
});
