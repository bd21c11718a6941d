/** A user who is limited to some keys changes nothing for others, and learns nothing of their search indexes. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const USERS = {
  tenant: '~a:* +@all',
  publisher: '&* +@all -@dangerous',
  reader: '~* +@read +@search -@write +piazza|status',
  monitor: '+piazza|status',
};

describe('a limited user', () => {
  let server: PiazzaServer, redis: Redis;

  before(async () => {
    [server] = await startPiazzaServers(1);
    redis = new Redis(server.port, server.host);
    for (const [name, rules] of Object.entries(USERS))
      await redis.call('ACL', 'SETUSER', name, 'on', '>password', ...rules.split(' '));
    await redis.call('FT.CREATE', 'payroll', 'PREFIX', '1', 'b:', 'SCHEMA', 'n', 'NUMERIC');
    await redis.call('straypassword').catch(String);
    for (const name of ['payroll', 'straypassword'])
      await until('reported', async () => String(await redis.call('PIAZZA', 'STATUS')).includes(name));
  });

  after(async () => {
    redis.disconnect();
    await server.remove();
  });

  async function statusesOf(user: string): Promise<readonly string[]> {
    await redis.auth(user, 'password');
    const headers = { authorization: `Basic ${btoa(`${user}:password`)}` };
    const pages = ['/', '/status', '/metrics'].map(async (path) => {
      const response = await fetch(`http://${server.host}:${server.httpPort}${path}`, { headers });
      expect(response.status, path).to.equal(200);
      return response.text();
    });
    return [String(await redis.call('PIAZZA', 'STATUS')), ...(await Promise.all(pages))];
  }

  it('sees no index in the status that FT._LIST hides, unlike a user for monitoring', async () => {
    for (const user of ['publisher', 'tenant'])
      for (const text of await statusesOf(user))
        expect(text, user)
          .to.include('healthy')
          .and.not.match(/payroll|straypassword/);
    expect(await redis.call('FT._LIST')).to.eql([]);
    for (const user of ['reader', 'monitor'])
      for (const text of await statusesOf(user)) expect(text, user).to.include('payroll');
  });

  it('hears only of its own keys until notifications are configured', async () => {
    await redis.auth('default', 'any');
    await redis.call('ACL', 'SETUSER', 'app', 'on', '>password', '~app:*', '&*', '+@read', '+@pubsub');
    const options = { username: 'app', password: 'password', enableReadyCheck: false };
    const app = new Redis(server.port, server.host, options);
    const heard: string[] = [];
    app.on('pmessage', (_, channel: string, payload: string) => heard.push(`${channel} ${payload}`));
    try {
      await app.psubscribe('__key*@0__:*');
      await redis.pipeline().set('session:7f3a9c', 'ada').set('app:1', 'x').exec();
      await until('its own key is heard', () => heard.includes('__keyevent@0__:set app:1'));
      expect(heard).to.eql(['__keyspace@0__:app:1 set', '__keyevent@0__:set app:1']);
      await redis.config('SET', 'notify-keyspace-events', 'E$');
      await redis.set('session:7f3a9c', 'ada');
      await until('all keys are heard, as in Redis', () => heard.join().includes('session:7f3a9c'));
    } finally {
      app.disconnect();
    }
  });

  it('neither swaps databases nor changes the settings of search, also in a script', async () => {
    await redis.auth('tenant', 'password');
    expect(await redis.swapdb(0, 1).catch(String)).to.include('NOPERM');
    expect(await redis.eval("return redis.call('swapdb', 0, 1)", 0).catch(String)).to.include('ACL failure');
    await redis.auth('reader', 'password');
    expect(await redis.call('FT.CONFIG', 'SET', 'MAXSEARCHRESULTS', 1).catch(String)).to.include('NOPERM');
    expect(String(await redis.call('FT.CONFIG', 'GET', 'MAXSEARCHRESULTS'))).to.equal(
      'MAXSEARCHRESULTS,1000000',
    );
  });

  it('learns no name from the pages that need no login, unless it logs in', async () => {
    await redis.auth('default', 'any');
    await redis.config('SET', 'requirepass', 'secret');
    const textOf = async (path: string, login?: string): Promise<string> => {
      const headers = login === undefined ? {} : { authorization: `Basic ${btoa(login)}` };
      return (await fetch(`http://${server.host}:${server.httpPort}${path}`, { headers })).text();
    };
    for (const login of [undefined, 'default:wrong', 'monitor:wrong']) {
      expect(await textOf('/metrics', login))
        .to.include('piazza_indexes{')
        .and.not.include('payroll');
      for (const path of ['/healthz', '/readyz', '/safez', '/status', '/'])
        expect(await textOf(path, login), path).not.to.include('payroll');
    }
    for (const login of ['default:secret', 'monitor:password'])
      expect(await textOf('/metrics', login)).to.include('payroll');
  });
});
