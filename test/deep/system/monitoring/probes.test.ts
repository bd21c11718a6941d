/** What operators see of three machines: the probes, the status and the events, also through `piazza-client`. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { PiazzaClient } from '../../../../src/client/client.ts';
import { withServer } from '../../../../src/cli/default-server.ts';
import { settingsOf } from '../../../../src/cli/settings.ts';
import { repliesTo } from '../../../../src/client/io/replies.ts';
import type { Status } from '../../../../src/common/message/admin.ts';
import { mapCluster, stringWorld } from '../../../cli/string-world.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

async function statusAt({ host, port }: PiazzaServer): Promise<Status> {
  const client = await PiazzaClient.connect({ addresses: [`${host}:${port}`] });
  return client.status().finally(() => client.close());
}

const codesOf = (path: string, servers: readonly PiazzaServer[]): Promise<readonly number[]> =>
  Promise.all(servers.map(async (server) => (await server.get(path)).status));

async function untilSafe(server: PiazzaServer): Promise<void> {
  let text = '';
  await until('safe', async () => (text = (await server.get('/safez')).text) === 'ok\n', { now: () => text });
}

describe('three machines with a ring', () => {
  let servers: readonly PiazzaServer[] = [];
  let leader: PiazzaServer;
  let standbys: readonly PiazzaServer[];

  before(async () => {
    servers = await startPiazzaServers(3, ['--partitions', '4']);
    for (const server of servers) await untilSafe(server);
    const { machines = [] } = await statusAt(servers[0]);
    const leads = machines.find((machine) => machine.servers[0].state === 'leads');
    [leader] = servers.filter(({ host, port }) => leads?.address === `${host}:${port}`);
    standbys = servers.filter((server) => server !== leader);
  });

  after(() => removeAll(servers));

  it('are ready and safe, the leader like the standbys, and the status says the same', async () => {
    expect(await codesOf('/readyz', servers)).to.deep.equal([200, 200, 200]);
    const { text } = await standbys[0].get('/');
    expect(text.split('\n')).to.include('safe to lose any one machine');
    expect(text.match(/^[\d.:]+ +(leads|standby) +\S+ alive$/gm)).to.have.length(3);
  });

  it('take keys of several partitions, whichever machine a client uses', async () => {
    const clients = servers.map(
      ({ host, port }, at) => new Redis({ host, port, connectionName: `app-${at}` }),
    );
    await clients[0].mset('a', 1, 'b', 2);
    await clients[1].multi().set('a', 1).incr('b').exec();
    expect(await clients[2].eval("return redis.call('get', 'b')", 1, 'a')).to.equal('3');
    expect(await clients[0].call('PIAZZA', 'TRACE', 'DEL', 'a', 'b')).to.have.property('0', 2);
    for (const client of clients) client.disconnect();
  });

  it('are found by piazza-client if nobody listens at its first port', async () => {
    const world = stringWorld(mapCluster(), { repliesTo });
    const fallback = `${leader.host}:${leader.port}`;
    const settings = {
      ...(await settingsOf({}, world)),
      addresses: [`${leader.host}:${leader.port + 1}`],
      fallback,
    };
    expect((await withServer(settings, world)).addresses).to.deep.equal([fallback]);
  });

  it('are not safe once one stands still, before anybody suspects it', async () => {
    standbys[0].program.signal('SIGSTOP');
    const replies = Promise.all([
      codesOf('/safez', [leader, standbys[1]]),
      codesOf('/readyz', [leader, standbys[1]]),
    ]);
    expect(await replies.finally(() => standbys[0].program.signal('SIGCONT'))).to.deep.equal([
      [503, 503],
      [200, 200],
    ]);
    await untilSafe(standbys[0]);
    // The probes have a thread of their own. The main one drops the connections that it finds when it wakes.
    await statusAt(standbys[0]);
  });

  it('let the machine of the leader restart without an error at the others', async () => {
    const client = new Redis({
      host: standbys[0].host,
      port: standbys[0].port,
      retryStrategy: () => undefined,
    });
    const state = { isOver: false, count: 0 };
    const counting = (async () => {
      while (!state.isOver) expect(await client.incr('count')).to.equal((state.count += 1));
    })();
    const restart = async (): Promise<void> => {
      await leader.stop();
      expect(await codesOf('/safez', standbys)).to.deep.equal([503, 503]);
      await leader.start();
      await untilSafe(leader);
      const { slaves } = await statusAt(leader);
      expect(slaves.map(({ own, previous }) => own.partitions + previous.partitions)).to.deep.equal([
        4, 4, 4,
      ]);
    };
    await Promise.all([counting, restart().finally(() => (state.isOver = true))]).finally(() =>
      client.disconnect(),
    );
  });

  it('are neither ready nor safe when one is left, whose status says who is down', async () => {
    const [last, ...others] = servers;
    await Promise.all(others.map((server) => server.kill()));
    expect([...(await codesOf('/readyz', [last])), ...(await codesOf('/safez', [last]))]).to.deep.equal([
      503, 503,
    ]);
    await until('unavailable', async () => (await statusAt(last)).state === 'unavailable');
    const { text } = await last.get('/');
    expect(text).to.match(/^unavailable {2}commands fail.*\nerror +quorum: the metadata log has no quorum/);
    expect(text.match(/^[\d.:]+ +down /gm)).to.have.length(2);
  });
});
