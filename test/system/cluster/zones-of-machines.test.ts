/** Four `piazza-server` in three zones. The first two share one, and the first leads. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { decodeStatus } from '../../../src/common/message/admin.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const ZONES = ['a', 'a', 'b', 'c'];

describe('four machines in three zones', () => {
  const servers = piazzaServers(ZONES.length);
  const last = servers.at(-1) as PiazzaServer;
  const now = (): string => servers.map(({ program }) => program.tail).join('\n');
  const clients: Redis[] = [];

  function clientAt(port: number): Redis {
    const client = new Redis({ host: last.host, port });
    clients.push(client);
    return client;
  }

  before(async () => {
    servers.forEach((server, place) => {
      server.args = [...server.args, '--availability-zone', ZONES[place] ?? ''];
    });
    await Promise.all(servers.map((server) => server.start()));
    const isSafe = async (): Promise<boolean> => {
      const status = decodeStatus((await last.get('/status')).text);
      // It can be safe for a moment while a replica is still on its way to the last zone.
      const isSettled = status?.slaves.length === ZONES.length && status.state === 'healthy';
      return isSettled && status.zoneSafety?.isSafe === true;
    };
    await until('safe to lose a zone', isSafe, { now });
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await removeAll(servers);
  });

  it('tell their zone as Valkey does, also at the port for reads', async () => {
    for (const client of [clientAt(last.port), clientAt(last.readPort)]) {
      expect(await client.info('server')).to.contain('\r\navailability_zone:c\r\n');
      expect(await client.call('HELLO')).to.include.members(['availability_zone', 'c']);
      expect(await client.config('GET', 'availability-zone')).to.deep.equal(['availability-zone', 'c']);
    }
  });

  it('say in the status and the metrics that any zone may be lost', async () => {
    expect((await last.get('/')).text)
      .to.contain('\nsafe to lose any one zone\n')
      .and.match(/^MACHINE +ZONE /m);
    const metrics = await Promise.all(servers.map(async (server) => (await server.get('/metrics')).text));
    expect(metrics.join('')).to.contain('\npiazza_zone_safe 1\n').and.contain('\npiazza_zones 3\n');
  });

  it('take writes without the zone of two machines', async () => {
    const client = clientAt(last.port);
    await client.set('before', 1);
    await Promise.all(servers.slice(0, 2).map((server) => server.kill()));
    await until('a write', async () => (await client.set('after', 2)) === 'OK', { now });
    expect(await client.mget('before', 'after')).to.deep.equal(['1', '2']);
  });
});
