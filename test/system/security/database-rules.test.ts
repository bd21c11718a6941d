/** A user of a `redis.conf` who has one database, at each of three machines. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { piazzaServers, removeAll, untilHealthy } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const USERS = 'user default on nopass ~* &* +@all\nuser app on >secret ~* &* +@all db=1\n';

describe('a user with one database', () => {
  const servers = piazzaServers(3);
  const clients: Redis[] = [];

  async function clientAt(at: number, isApp = true): Promise<Redis> {
    const { host, port } = servers[at];
    const client = new Redis({ host, port, retryStrategy: null });
    clients.push(client);
    if (isApp) await client.auth('app', 'secret');
    return client;
  }

  before(async () => {
    for (const server of servers) {
      writeFileSync(join(server.dir, 'secret'), 's'.repeat(44), { mode: 0o600 });
      server.args = [...server.args, '--secret-file', join(server.dir, 'secret')];
      server.file = join(server.dir, 'redis.conf');
      writeFileSync(server.file, USERS);
    }
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await removeAll(servers);
  });

  it('reaches no other at any machine', async () => {
    for (const at of servers.keys()) {
      const app = await clientAt(at);
      const tried = (...[name, ...args]: readonly string[]): Promise<string> =>
        app.call(name, ...args).then(String, (error: Error) => error.message);
      const denied = 'NOPERM No permissions to access database';
      expect([await tried('GET', 'a'), await tried('SET', 'a', '1')]).to.deep.equal([denied, denied]);
      expect([await tried('SELECT', '1'), await tried('SET', 'a', '1')]).to.deep.equal(['OK', 'OK']);
      for (const line of [
        'MOVE a 0',
        'COPY a a DB 0',
        'SWAPDB 0 1',
        'FLUSHALL',
        'PIAZZA IN 0 GET a',
        'PIAZZA SNAPSHOT OPEN',
      ])
        expect(await tried(...line.split(' ')), line).to.equal(denied);
      expect(await tried('EVAL', "return redis.call('get', KEYS[1])", '1', 'a')).to.equal('1');
      expect(await tried('EVAL', "redis.call('get', KEYS[1]) redis.call('select', 0)", '1', 'a')).to.match(
        /No permissions to access database/,
      );
      expect(await app.acl('LIST')).to.satisfy((lines: string[]) => lines[0].endsWith('~* &* db=1 +@all'));
    }
  });

  it('is refused what it has queued and may no longer do, and the rest is done', async () => {
    const [app, admin] = [await clientAt(1), await clientAt(2, false)];
    await app.select(1);
    await app.multi({ pipeline: false });
    for (const [name, ...args] of [
      ['SET', 'n', '1'],
      ['INCR', 'n'],
      ['GET', 'n'],
    ])
      await app.call(name, ...args);
    await admin.acl('SETUSER', 'app', '-incr');
    const replies = await app.exec();
    await admin.acl('SETUSER', 'app', '+@all');
    expect(String(replies)).to.match(/^,OK,ReplyError: NOPERM ACLs rules changed [^,]*,,1$/);
  });

  it('is notified of changes in its own only', async () => {
    const [app, admin] = [await clientAt(1), await clientAt(2, false)];
    const heard: string[] = [];
    app.on('pmessage', (_, channel) => heard.push(channel));
    await app.psubscribe('__keyspace@*');
    await admin.pipeline().set('theirs', 1).select(1).set('own', 1).exec();
    await until('it hears', () => heard.length > 0);
    expect(heard).to.deep.equal(['__keyspace@1__:own']);
  });
});
