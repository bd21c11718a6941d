/** Three machines are one Redis for commands about clients, have replicas that run scripts, and a master that can be moved. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const READONLY = /^READONLY You can't write against a read only replica\./;

const errorOf = (reply: Promise<unknown>): Promise<string> =>
  reply.then(
    () => 'no error',
    (error: unknown) => (error as Error).message,
  );

describe('clients at three machines', () => {
  let servers: readonly [PiazzaServer, PiazzaServer, PiazzaServer];
  const clients: Redis[] = [];

  before(async () => {
    servers = (await startPiazzaServers(3)) as typeof servers;
  });

  afterEach(() => {
    for (const client of clients.splice(0)) client.disconnect();
  });

  after(() => removeAll(servers));

  /** It does not connect again, so that a closed connection shows. */
  function connect({ host, port }: { readonly host: string; readonly port: number }): Redis {
    const client = new Redis({ host, port, protocol: 2, retryStrategy: null });
    clients.push(client);
    return client;
  }

  const atAll = (): readonly [Redis, Redis, Redis] => servers.map(connect) as [Redis, Redis, Redis];

  it('are one list without the links between servers, which INFO counts', async () => {
    const all = atAll();
    const ids = await Promise.all(all.map((client) => client.client('ID')));
    const wanted = [...new Set(ids)].sort((x, y) => x - y).join();
    const listedAt = async (client: Redis): Promise<string> =>
      Array.from(String(await client.client('LIST')).matchAll(/^id=(\d+)/gm), ([, id]) => id).join();
    // A server that has just connected counts as a client until it has greeted.
    for (const client of all) {
      await until('all are listed', async () => (await listedAt(client)) === wanted);
      await until('all count', async () => (await client.info('clients')).includes('connected_clients:3\r'));
    }
  });

  it('lose a user who is switched off and killed at another machine', async () => {
    const [admin, ...users] = atAll();
    await admin.acl('SETUSER', 'app', 'on', '>secret', '~*', '+@all');
    for (const user of users) await user.auth('app', 'secret');
    await admin.acl('SETUSER', 'app', 'off');
    expect(await admin.client('KILL', 'USER', 'app')).to.equal(2);
    await until('both are closed', () => users.every(({ status }) => status === 'end'));
  });

  it('are unblocked and monitored from another machine', async () => {
    const [admin, blocked, writer] = atAll();
    const [id] = await Promise.all([blocked.client('ID'), writer.ping(), admin.ping()]);
    const monitor = await admin.monitor();
    clients.push(monitor);
    const seen: string[] = [];
    monitor.on('monitor', (_, args: string[]) => seen.push(args.join(' ')));
    const popped = blocked.blpop('nothing', 0);
    await until('it is unblocked', async () => (await admin.client('UNBLOCK', id)) === 1);
    expect(await popped).to.equal(null);
    await writer.set('seen', '1');
    await writer.get('seen');
    await until('all are seen', () => seen.includes('get seen') && seen.includes('blpop nothing 0'));
    expect(seen.sort()).to.deep.equal(['blpop nothing 0', 'get seen', 'set seen 1']);
  });

  it('get their invalidations at another machine', async () => {
    const [reader, target, writer] = atAll();
    const id = await target.client('ID');
    const heard: string[] = [];
    target.on('messageBuffer', (_, keys: unknown) => heard.push(String(keys)));
    await target.subscribe('__redis__:invalidate');
    await reader.call('CLIENT', 'TRACKING', 'ON', 'REDIRECT', id);
    await reader.get('cached');
    await writer.set('cached', '1');
    await until('it is told', () => heard.includes('cached'));
  });

  it('run a script at a port for reads until it writes', async () => {
    await connect(servers[0]).set('read', 'x');
    const [get, set] = ["return redis.call('get', KEYS[1])", "return redis.call('set', KEYS[1], 'y')"];
    for (const replica of servers.map(({ host, readPort }) => connect({ host, port: readPort }))) {
      const sha = String(await replica.script('LOAD', get));
      await until('it has the key', async () => (await replica.eval(get, 1, 'read')) === 'x');
      expect([await replica.evalsha(sha, 1, 'read'), await replica.eval('return 1', 0)]).to.deep.equal([
        'x',
        1,
      ]);
      expect(await errorOf(replica.eval(set, 1, 'read'))).to.match(READONLY);
      expect(await errorOf(replica.eval("return redis.call('del', 'read')", 0))).to.match(READONLY);
      expect(await errorOf(replica.eval('#!lua\nreturn 1', 0))).to.match(READONLY);
      expect(await errorOf(replica.eval_ro(set, 1, 'read'))).to.match(/^ERR Write commands are not allowed/);
      const elsewhere = "redis.call('select', 3) return redis.call('exists', 'read')";
      expect(await replica.eval(elsewhere, 0)).to.equal(0);
      expect(await errorOf(replica.call('FUNCTION', 'FLUSH'))).to.match(READONLY);
      const [first, second] = (await replica.multi().eval(get, 1, 'read').eval(set, 1, 'read').exec()) ?? [];
      expect(first).to.deep.equal([null, 'x']);
      expect(second?.[0]?.message).to.match(READONLY);
    }
  });

  it('lose no write while SENTINEL FAILOVER moves the master', async () => {
    const [server] = servers;
    const before = await server.namedMaster();
    const all = atAll();
    let rounds = 0;
    expect(
      await connect({ host: server.host, port: server.sentinelPort }).call(
        'SENTINEL',
        'FAILOVER',
        'mymaster',
      ),
    ).to.equal('OK');
    await until('another is the master', async () => {
      await Promise.all(all.map((client) => client.incr('moved')));
      rounds += 1;
      return (await server.namedMaster()) !== before;
    });
    expect(await all[0].get('moved')).to.equal(`${3 * rounds}`);
    await untilHealthy(servers);
  });

  it('stay paused at a machine that restarts, which repeats no id', async () => {
    const [first, , last] = servers;
    const [admin, oldId] = [connect(first), await connect(last).client('ID')];
    await admin.call('CLIENT', 'PAUSE', 3_600_000, 'WRITE');
    await last.stop();
    await last.start();
    const writer = connect(last);
    expect(await writer.client('ID')).to.be.above(oldId);
    const adminId = await admin.client('ID');
    await until('they have met', async () => (await writer.client('LIST', 'ID', adminId)) !== '');
    const written = writer.set('paused', '1');
    await until('it waits', async () => (await admin.info('clients')).includes('blocked_clients:1\r'));
    expect(await admin.get('paused')).to.equal(null);
    await admin.call('CLIENT', 'UNPAUSE');
    expect(await written).to.equal('OK');
  });
});
