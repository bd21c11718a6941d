/** What caches and their monitoring ask of a Redis, with the results of Valkey, at one machine and at three. */
import { once } from 'node:events';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const OPTIONS = ['--maxmemory-policy', 'allkeys-lfu', '--lfu-decay-time', '0', '--slowlog-max-len', '50'];

for (const count of [1, 3])
  describe(`a cache of ${count} machines and its monitoring`, () => {
    let servers: readonly PiazzaServer[];
    /** Of three machines, neither is the owner. */
    let [here, there] = [] as unknown as [PiazzaServer, PiazzaServer];
    const clients: Redis[] = [];

    before(async () => {
      servers = await startPiazzaServers(count, OPTIONS);
      const master = await servers[0]?.namedMaster();
      const others = servers.filter(({ host }) => count === 1 || master?.startsWith(`${host}:`) !== true);
      [here, there] = [others[0], others.at(-1)] as [PiazzaServer, PiazzaServer];
    });

    afterEach(() => {
      for (const client of clients.splice(0)) client.disconnect();
    });

    after(() => removeAll(servers));

    function connect({ host, port }: PiazzaServer): Redis {
      const client = new Redis({ host, port, retryStrategy: null });
      // A command on a lost connection fails by itself.
      client.on('error', () => undefined);
      clients.push(client);
      return client;
    }

    const fieldOf = async (client: Redis, name: string): Promise<string | undefined> =>
      new RegExp(`^${name}:(.*)\r$`, 'm').exec(await client.info('all'))?.[1];

    it('counts hits and misses of all types', async () => {
      const [client, monitor] = [connect(here), connect(there)];
      await client.multi().hset('h', 'f', 1).rpush('l', 1).set('s', 1).exec();
      await client.pipeline().hget('h', 'f').lrange('l', 0, -1).hgetall('no').smembers('no').exec();
      await client.eval("return redis.call('get', KEYS[1])", 1, 's');
      await until('they are reported', async () => (await fieldOf(monitor, 'keyspace_hits')) === '3');
      expect(await fieldOf(monitor, 'keyspace_misses')).to.equal('2');
      await monitor.config('RESETSTAT');
      expect(await fieldOf(monitor, 'keyspace_hits')).to.equal('0');
    });

    it('counts the uses of a key, but not after CLIENT NO-TOUCH', async () => {
      const client = connect(here);
      await connect(there).config('SET', 'lfu-log-factor', 0);
      await client.pipeline().set('used', 1).get('used').get('used').incr('used').exec();
      await client.call('CLIENT', 'NO-TOUCH', 'ON');
      await client.pipeline().get('used').incr('used').exec();
      await client.multi().get('used').exec();
      expect(await client.object('FREQ', 'used')).to.equal(8);
      expect(await client.config('SET', 'maxmemory-policy', 'allkeys-lrm')).to.equal('OK');
      expect(await client.object('IDLETIME', 'used')).to.be.a('number');
    });

    it('sends events to a pattern that does not ask for them only when they are set', async () => {
      const [listener, client, heard] = [connect(here), connect(there), [] as string[]];
      listener.on('pmessage', (pattern: string, _, message: string) => heard.push(`${pattern} ${message}`));
      await listener.psubscribe('*', '__keyevent*');
      await client.set('before', 1);
      await until('the first is heard', () => heard.length > 0);
      await client.config('SET', 'notify-keyspace-events', 'E$');
      await client.set('after', 1);
      await until('the others are heard', () => heard.length >= 3);
      expect(heard).to.have.members(['__keyevent* before', '__keyevent* after', '* after']);
      await client.config('SET', 'notify-keyspace-events', '');
    });

    it('follows the thresholds of the slow log and of the latency monitor', async () => {
      const [client, operator] = [connect(here), connect(there)];
      await operator.config('SET', 'slowlog-log-slower-than', 0, 'latency-monitor-threshold', 1);
      await client.mget('a', 'b');
      expect(String(await client.slowlog('GET', -1))).to.include('mget,a,b');
      await Promise.all(Array.from({ length: 60 }, () => client.get('a')));
      expect(await client.slowlog('LEN')).to.equal(50);
      await client.eval('for i = 1, 1e7 do end', 0);
      expect(await client.call('LATENCY', 'HISTORY', 'command')).not.to.have.length(0);
      expect(await fieldOf(client, 'latency_percentiles_usec_get')).to.match(/^p50=[\d.]+,p99=[\d.]+,p99.9=/);
      await operator.config('SET', 'slowlog-log-slower-than', 10_000);
    });

    it('closes clients whose buffers are above their limits', async () => {
      const operator = connect(there);
      await operator.set('large', 'x'.repeat(300_000));
      await operator.call('CLIENT', 'NO-EVICT', 'ON');
      await operator.config(
        'SET',
        'client-output-buffer-limit',
        'normal 200kb 0 0',
        'maxmemory-clients',
        '200kb',
      );
      expect(await connect(here).get('large').catch(String)).to.include('Connection is closed');
      const hoarder = connect(here);
      const closed = new Promise((resolve) => hoarder.once('end', resolve));
      await once(hoarder, 'ready');
      hoarder.stream.write(`*2\r\n$4\r\nECHO\r\n$900000\r\n${'x'.repeat(800_000)}`);
      await closed;
      const client = connect(here);
      expect(await fieldOf(client, 'client_output_buffer_limit_disconnections')).to.equal('1');
      expect(await fieldOf(client, 'evicted_clients')).to.equal('1');
    });
  });
