/** INFO, MONITOR and the logs tell the same at every machine of one Redis, and what Valkey would. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const fieldsIn = (info: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Array.from(info.matchAll(/^([\w|]+):(.*)\r$/gm), ([, name = '', value = '']) => [name, value]),
  );

const ttlIn = (line = ''): number => Number(/avg_ttl=(\d+)/.exec(line)?.[1]);

for (const count of [1, 3])
  describe(`what ${count} machines say of themselves`, () => {
    let servers: readonly PiazzaServer[];
    /** Of three machines, the other two are not the master. */
    let [master, here, there] = [] as unknown as [PiazzaServer, PiazzaServer, PiazzaServer];
    const clients: Redis[] = [];

    before(async () => {
      servers = await startPiazzaServers(count);
      const named = await servers[0]?.namedMaster();
      const isMaster = ({ host }: PiazzaServer): boolean =>
        count === 1 || named?.startsWith(`${host}:`) === true;
      const others = servers.filter((server) => count === 1 || !isMaster(server));
      [master, here, there] = [servers.find(isMaster), others[0], others.at(-1)] as [
        PiazzaServer,
        PiazzaServer,
        PiazzaServer,
      ];
    });

    afterEach(() => {
      for (const client of clients.splice(0)) client.disconnect();
    });

    after(() => removeAll(servers));

    function connect({ host, port }: PiazzaServer): Redis {
      const client = new Redis({
        host,
        port,
        protocol: 2,
        retryStrategy: null,
        enableReadyCheck: false,
        disableClientInfo: true,
      });
      // A command on a lost connection fails by itself.
      client.on('error', () => undefined);
      clients.push(client);
      return client;
    }

    /** The reply, which must be the same everywhere as far as `seen` looks at it. */
    async function sameAtAll<Seen>(
      argv: readonly [string, ...string[]],
      seen: (reply: unknown) => Seen,
    ): Promise<Seen> {
      const [name, ...args] = argv;
      const first = seen(await connect(there).call(name, ...args));
      for (const server of [master, here])
        expect(seen(await connect(server).call(name, ...args))).to.deep.equal(first);
      return first;
    }

    const fieldAtAll = (name: string): Promise<string | undefined> =>
      sameAtAll(['INFO', 'all'], (info) => fieldsIn(String(info))[name]);

    it('count keys and their times to live right behind a write', async () => {
      const replies = await connect(here)
        .pipeline()
        .set('a', 1)
        .set('b', 1, 'EX', 1_000)
        .info('keyspace')
        .exec();
      const { db0 } = fieldsIn(String(replies?.[2]?.[1]));
      expect(db0).to.match(/^keys=2,expires=1,/);
      expect(ttlIn(db0)).to.be.within(900_000, 1_000_000);
      await connect(there).multi().persist('b').select(3).set('c', 1, 'EX', 5_000).exec();
      const lines = await sameAtAll(['INFO', 'keyspace'], (info) =>
        String(info).replace(/avg_ttl=[1-9]\d*/, 'avg_ttl=some'),
      );
      expect(fieldsIn(lines)).to.deep.equal({
        db0: 'keys=2,expires=0,avg_ttl=0,keys_with_volatile_items=0',
        db3: 'keys=1,expires=1,avg_ttl=some,keys_with_volatile_items=0',
      });
    });

    it('count the hashes whose fields expire', async () => {
      const client = connect(here);
      await client.multi().select(5).hset('h', 'f', 1).call('HEXPIRE', 'h', 5_000, 'FIELDS', 1, 'f').exec();
      await client.swapdb(5, 6);
      expect(await fieldAtAll('db6')).to.equal('keys=1,expires=0,avg_ttl=0,keys_with_volatile_items=1');
      await client.multi().select(6).call('HPERSIST', 'h', 'FIELDS', 1, 'f').exec();
      expect(await fieldAtAll('db6')).to.equal('keys=1,expires=0,avg_ttl=0,keys_with_volatile_items=0');
    });

    it('count each command once, also those of scripts, until a reset at any machine', async () => {
      await connect(there).config('RESETSTAT');
      for (const server of [master, here, there]) await connect(server).incr('n');
      await connect(here).eval("redis.call('time') return redis.call('incr', 'n')", 0);
      await connect(there).lpush('n', 1).catch(String);
      expect(await fieldAtAll('cmdstat_incr')).to.match(/^calls=4,/);
      expect(await fieldAtAll('cmdstat_time')).to.match(/^calls=1,/);
      expect(await fieldAtAll('errorstat_WRONGTYPE')).to.equal('count=1');
      expect(await sameAtAll(['LATENCY', 'HISTOGRAM', 'incr'], String)).to.match(/^incr,calls,4,/);
      await connect(here).config('RESETSTAT');
      expect(await fieldAtAll('cmdstat_incr')).to.equal(undefined);
    });

    it('have the fields that monitoring templates read, and count no traffic between machines', async () => {
      const client = connect(here);
      await client.watch('a', 'b');
      const before = fieldsIn(await connect(there).info());
      await connect(here).set('long', 'x'.repeat(100_000));
      const fields = fieldsIn(await connect(there).info());
      expect(fields).to.include({ watching_clients: '1', total_watched_keys: '2', paused_reason: 'none' });
      expect(fields).to.include.keys(
        'used_memory_lua',
        'used_memory_peak_perc',
        'allocator_frag_ratio',
        'used_cpu_sys_children',
        'redis_git_sha1',
      );
      expect(Number(fields.total_net_input_bytes) - Number(before.total_net_input_bytes)).to.be.within(
        100_000,
        110_000,
      );
      expect(await client.client('INFO')).to.match(
        / capa= .* watch=2 .* tot-net-in=\d\d tot-net-out=5 tot-cmds=1\n$/,
      );
    });

    it("show a monitor a script's commands, and a transaction's only when it runs", async () => {
      const client = connect(here);
      await client.ping();
      const monitor = await connect(there).monitor();
      clients.push(monitor);
      const seen: string[] = [];
      monitor.on('monitor', (_, [name = '', arg = '']: string[], source: string, database: string) =>
        seen.push(
          `${source === 'lua' ? 'lua ' : ''}${database} ${name} ${name === 'eval' ? '' : arg}`.trim(),
        ),
      );
      const script = "redis.call('set', KEYS[1], 1) return redis.call('get', KEYS[1])";
      const commands = [
        ['eval', script, 1, 'first'],
        ['multi'],
        ['set', 'discarded', 1],
        ['discard'],
        ['watch', 'w'],
        ['set', 'w', 1],
        ['multi'],
        ['set', 'aborted', 1],
        ['exec'],
        ['multi'],
        ['select', 2],
        ['eval', script, 1, 'second'],
        ['del', 'x'],
        ['exec'],
        ['echo', 'end'],
      ];
      await Promise.all(commands.map(([name, ...args]) => client.call(String(name), ...args)));
      await until('all is shown', () => seen.includes('2 echo end'));
      expect(seen).to.deep.equal([
        '0 eval',
        'lua 0 set first',
        'lua 0 get first',
        '0 multi',
        '0 discard',
        '0 watch w',
        '0 set w',
        '0 multi',
        '0 exec',
        '0 multi',
        '2 select 2',
        '2 eval',
        'lua 2 set second',
        'lua 2 get second',
        '2 del x',
        '2 exec',
        '2 echo end',
      ]);
    });

    it('have one ACL LOG, with what a script was denied', async () => {
      const admin = connect(there);
      await admin.acl('SETUSER', 'app', 'on', '>p', '~*', '+@all', '-incr');
      for (const server of [master, here, there]) {
        const client = connect(server);
        await client.auth('app', 'p');
        await client.incr('n').catch(String);
        await admin.acl('LOG');
      }
      const client = connect(here);
      await client.auth('app', 'p');
      await client.eval("redis.pcall('incr', 'n') redis.call('get', 'n')", 0);
      const entries = (log: unknown) =>
        (log as unknown[][]).map((entry) => [1, 5, 7, 9, 15].map((at) => entry[at]).join(' '));
      expect(await sameAtAll(['ACL', 'LOG'], entries)).to.deep.equal([
        '1 lua incr app 1',
        '3 toplevel incr app 0',
      ]);
      expect(await fieldAtAll('acl_access_denied_cmd')).to.equal('4');
      await connect(master).acl('LOG', 'RESET');
      expect(await sameAtAll(['ACL', 'LOG'], entries)).to.deep.equal([]);
    });

    it('log large requests and replies with their sizes', async () => {
      const limits = (bytes: number) => [
        'commandlog-request-larger-than',
        bytes,
        'commandlog-reply-larger-than',
        bytes,
      ];
      await connect(there).call('CONFIG', 'SET', ...limits(2_000));
      await connect(here).set('large', 'x'.repeat(2_048));
      await connect(master).get('large');
      await connect(there).call('CONFIG', 'SET', ...limits(-1));
      const sizes = (log: unknown) =>
        (log as [number, number, number, string[]][]).map(([, , bytes, [name]]) =>
          `${name} ${bytes}`.toLowerCase(),
        );
      expect(await sameAtAll(['COMMANDLOG', 'GET', '-1', 'large-request'], sizes)).to.deep.equal([
        'set 2081',
      ]);
      expect(await sameAtAll(['COMMANDLOG', 'GET', '-1', 'large-reply'], sizes)).to.deep.equal(['get 2057']);
    });

    it('close a client whose command is above client-query-buffer-limit', async () => {
      await connect(there).config('SET', 'client-query-buffer-limit', '1mb');
      expect(
        await connect(here)
          .echo('x'.repeat(8 << 20))
          .catch(String),
      ).to.include('Connection is closed');
      expect(await fieldAtAll('client_query_buffer_limit_disconnections')).to.equal('1');
    });

    if (count > 1)
      it('answer INFO while the master hangs, and keep its slow commands when it is dead', async () => {
        const client = connect(here);
        await client.config('SET', 'slowlog-log-slower-than', 0);
        await connect(master).echo('at the master');
        await client.config('SET', 'slowlog-log-slower-than', -1);
        const log = await sameAtAll(['SLOWLOG', 'GET'], String);
        expect(log).to.include('at the master');
        const countsIn = (info: string) => fieldsIn(info).db0?.replace(/,avg.*/, '');
        const counts = countsIn(await client.info());
        master.program.signal('SIGSTOP');
        expect(countsIn(await client.info())).to.equal(counts);
        await master.kill();
        expect(countsIn(await client.info())).to.equal(counts);
        expect(String(await client.slowlog('GET'))).to.equal(log);
      });
  });
