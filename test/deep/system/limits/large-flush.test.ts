/** FLUSHALL of a store that is large enough for its thread to clear it (I17). */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const KEYS = 40_000;
const BATCH_KEYS = 4_000;

const sizeOf = ({ dir }: PiazzaServer): number => statSync(join(dir, 'piazza-server/slave/data.mdb')).size;

describe('FLUSHALL of many keys', () => {
  let servers: readonly PiazzaServer[] = [];
  const clients: Redis[] = [];

  function connect({ host, port }: PiazzaServer): Redis {
    const client = new Redis({ host, port, retryStrategy: () => undefined }).on('error', () => undefined);
    clients.push(client);
    return client;
  }

  /** A dump waits for a checkpoint. */
  async function fill(client: Redis, value: string): Promise<void> {
    for (let first = 0; first < KEYS; first += BATCH_KEYS)
      await client.mset(
        Array.from({ length: BATCH_KEYS }, (_, at) => [`key:${first + at}`, value.repeat(200)]).flat(),
      );
    await client.save();
  }

  after(async () => {
    for (const client of clients) client.disconnect();
    await removeAll(servers);
  });

  it('reuses the space, and holds when the server is killed before or while it clears', async () => {
    const [server] = (servers = await startPiazzaServers(1));
    let client = connect(server);
    await fill(client, 'a');
    const size = sizeOf(server);
    for (const value of 'bcd') {
      await client.flushall();
      await client.set('new', value);
      if (value !== 'b') await client.save();
      await server.kill();
      await server.start();
      await untilHealthy(servers);
      client = connect(server);
      expect([await client.keys('*'), await client.get('new')]).to.deep.equal([['new'], value]);
      await client.save();
      await until('cleared', async () =>
        (await client.info('memory')).includes('lazyfree_pending_objects:0'),
      );
      await fill(client, value);
    }
    expect(await client.dbsize()).to.equal(KEYS + 1);
    expect(sizeOf(server)).to.be.below(2 * size);
  });
});
