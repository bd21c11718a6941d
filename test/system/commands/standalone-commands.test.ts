/** What programs ask of one Redis, and never of a cluster. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { checkSwapping } from '../../support/clients/swapping.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

describe('one machine of piazza-server', () => {
  let server: PiazzaServer;
  let client: Redis;

  const connect = (): Redis =>
    new Redis({ host: server.host, port: server.port, retryStrategy: () => undefined });

  before(async () => {
    [server] = (await startPiazzaServers(1, ['--databases', '4096'])) as [PiazzaServer];
    client = connect();
  });

  after(async () => {
    client.disconnect();
    await removeAll([server]);
  });

  it('counts a key in INFO as soon as it is written', async () => {
    for (const count of [1, 2, 3]) {
      await client.set(`counted${count}`, 'x');
      expect(await client.info('keyspace')).to.include(`db0:keys=${count},`);
    }
  });

  it('has every write on disk', async () => {
    expect(await client.call('WAITAOF', 1, 0, 0)).to.deep.equal([1, 0]);
  });

  it('lets a client wait for a replica until its timeout, or until it hangs up', async () => {
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A lower bound holds on any machine.
    const began = performance.now();
    expect(await client.wait(1, 300)).to.equal(0);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A lower bound holds on any machine.
    expect(performance.now() - began).to.be.above(290);
    const untilBlocked = (count: number): Promise<unknown> =>
      until(`${count} are blocked`, async () =>
        (await client.info('clients')).includes(`blocked_clients:${count}`),
      );
    const waiter = connect();
    const ended = waiter.wait(1, 0).catch(String);
    await untilBlocked(1);
    waiter.disconnect();
    await untilBlocked(0);
    expect(await ended).to.include('closed');
  });

  it('tells of its memory, also in a transaction and a script', async () => {
    const [[, queued] = []] = (await client.multi().memory('STATS').get('a').exec()) ?? [];
    const scripted = await client.eval("return redis.call('MEMORY', 'STATS')", 0);
    for (const stats of [await client.memory('STATS'), queued, scripted])
      expect(stats).to.include('total.allocated');
  });

  it('swaps two of its many databases', () => checkSwapping(connect));

  it('names in a notification the database that clients select', async () => {
    const listener = connect();
    const heard = new Promise((resolve) => listener.once('pmessage', (_, channel) => resolve(channel)));
    await listener.psubscribe('__keyspace@*__:told');
    await client.multi().swapdb(0, 2_000).set('told', 1).swapdb(0, 3_000).exec();
    expect(await heard.finally(() => listener.disconnect())).to.equal('__keyspace@0__:told');
  });

  it('stops at SHUTDOWN of a user who may, with what was written before it', async () => {
    await client.acl('SETUSER', 'app', 'on', '>secret', '~*', '+@all', '-@admin');
    await client.auth('app', 'secret');
    expect(await client.shutdown().catch(String)).to.include('NOPERM');
    client.disconnect();
    client = connect();
    const [written, stopped] = await Promise.allSettled([client.set('last', 'x'), client.shutdown()]);
    expect([written.status, stopped.status]).to.deep.equal(['fulfilled', 'rejected']);
    expect((await server.program.ended).status).to.equal(0);
    await server.start();
    client = connect();
    expect(await client.get('last')).to.equal('x');
  });
});
