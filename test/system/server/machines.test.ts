import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/piazza-servers.ts';

describe('three machines of piazza-server', () => {
  let servers: readonly PiazzaServer[] = [];
  let clients: readonly Redis[] = [];

  before(async () => {
    servers = await startPiazzaServers(3);
    clients = servers.map(({ host, port }) => new Redis({ host, port, retryStrategy: () => undefined }));
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await removeAll(servers);
  });

  it('take any keys together at every port', async () => {
    for (const [at, client] of clients.entries()) {
      await client.mset('a', at, 'b', at);
      for (const other of clients) expect(await other.mget('a', 'b')).to.deep.equal([`${at}`, `${at}`]);
    }
  });
});
