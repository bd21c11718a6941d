/** With no option set, both modes give these inputs the results that Valkey gives them. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import { describeWith, startServer, valkey9 } from '../../../support/processes/real-redis.ts';

interface Started {
  readonly host: string;
  readonly port: number;
  end(): unknown;
}

const LOGIN = `local tries = redis.call('INCR', KEYS[1])
  if tries > 3 then error('locked') end
  if ARGV[1] ~= '4711' then error('wrong code') end
  return 'welcome'`;

const IDS =
  "local ids = {} for i = 1, 4000 do ids[i] = cjson.decode(redis.call('GET', KEYS[1])).id end return #ids";

function behavesAsRedis(start: () => Promise<Started>): void {
  let server: Started;
  let redis: Redis;
  const clients: Redis[] = [];
  const connect = (login = {}): Redis => {
    clients.push(new Redis({ host: server.host, port: server.port, enableReadyCheck: false, ...login }));
    return clients.at(-1);
  };

  before(async () => {
    server = await start();
    redis = connect();
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await server?.end();
  });

  it('keeps the writes of a script that fails, so that its limit on attempts holds', async () => {
    const attempt = (code: string): Promise<string> =>
      redis.eval(LOGIN, 1, 'tries', code).then(String, String);
    for (const code of ['1', '2', '3', '4', '5']) await attempt(code);
    expect(await attempt('4711')).to.include('locked');
  });

  it('waits for replicas that it lacks until the timeout', async () => {
    await redis.set('awaited', '1');
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A lower bound holds on any machine.
    const beganAt = performance.now();
    expect(await redis.wait(5, 500)).to.be.below(5);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A lower bound holds on any machine.
    expect(performance.now() - beganAt).to.be.at.least(450);
  });

  it("gives a consumer's whole backlog", async () => {
    await redis.xgroup('CREATE', 'jobs', 'g', '0', 'MKSTREAM');
    for (let count = 0; count < 200; count += 1) {
      await redis.xadd('jobs', '*', 'body', 'x'.repeat(100_000));
      await redis.xreadgroup('GROUP', 'g', 'c', 'STREAMS', 'jobs', '>');
    }
    const [[, entries]] = await redis.xreadgroup('GROUP', 'g', 'c', 'STREAMS', 'jobs', '0');
    expect(entries).to.have.lengthOf(200);
  });

  it('flushes a database', async () => {
    const other = connect({ db: 3 });
    await other.set('a', '1');
    expect([await other.flushdb(), await other.exists('a')]).to.deep.equal(['OK', 0]);
  });

  it('tells a restricted user of no key that it may not read', async () => {
    await redis.acl(
      'SETUSER',
      'app',
      'on',
      '>pw',
      '~app:*',
      '&*',
      '+@read',
      '+@write',
      '+@pubsub',
      '-@dangerous',
    );
    const subscriber = connect({ username: 'app', password: 'pw' });
    const heard: string[] = [];
    subscriber.on('pmessage', (_pattern, _channel, message) => heard.push(message));
    await subscriber.psubscribe('__keyevent@0__:*', 'end');
    await redis.set('session:7f3a9c', 'ada');
    await redis.publish('end', 'end');
    await until('the last message comes', () => heard.includes('end'));
    expect(heard).to.deep.equal(['end']);
  });

  it('collects one short field of many long documents', async () => {
    await redis.set('document', JSON.stringify({ id: 'i'.repeat(36), body: 'b'.repeat(100_000) }));
    expect(await redis.eval(IDS, 1, 'document')).to.equal(4_000);
  });
}

describeWith(valkey9(), 'Valkey, by default', function (program) {
  behavesAsRedis(async () => {
    const server = await startServer(program);
    return { host: HOST, port: server.port, end: () => server.stop() };
  });
});

describe('piazza-server, by default', () => {
  behavesAsRedis(async () => {
    const [server] = await startPiazzaServers(1);
    return { host: server.host, port: server.port, end: () => server.remove() };
  });
});

describe('a ring, by default', () => {
  behavesAsRedis(async () => {
    const cluster = await ClusterProcesses.start({ slaves: 3 });
    return { host: HOST, port: cluster.ports.port, end: () => cluster.end() };
  });
});
