/** Workers that wait for jobs, at gateways and at slaves: each job is done once, whoever dies. */
import { createConnection } from 'node:net';

import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';

import { CLAIM_MS_MAX } from '../../../../src/slave/owner-state/claim.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { until } from '../../../support/processes/program.ts';

const WORKERS = 20;
const JOBS = 400;

// eslint-disable-next-line eslint-js/no-restricted-syntax -- Only a lower bound is asserted.
const now = (): number => performance.now();

describe('clients that wait for an element', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;
  const others: (Redis | Cluster)[] = [];

  const connect = (): Redis => {
    const client = new Redis({ host: HOST, port: cluster.ports.port });
    others.push(client);
    return client;
  };

  const waiting = (count: number): Promise<unknown> =>
    until(`${count} wait`, async () => (await redis.info('clients')).includes(`blocked_clients:${count}\r`));

  /** Everything that a client hears until its connection is closed. `isLast`: it ends its own side at once. */
  const heardBy = async (args: string, isLast = false): Promise<string> => {
    const socket = createConnection(cluster.ports.port, HOST);
    socket.write(args);
    if (isLast) socket.end();
    return Buffer.concat(await socket.toArray()).toString();
  };

  before(async () => {
    const coordination = ['--partitions', '32'];
    cluster = await ClusterProcesses.start({ slaves: 3, coordination, slave: ['--durability', 'os'] });
    redis = new Redis({ host: HOST, port: cluster.ports.port });
  });

  afterEach(() => {
    for (const client of others.splice(0)) client.disconnect();
  });

  after(async () => {
    redis?.disconnect();
    await cluster?.end();
  });

  it('get what another client brings, also a client of a slave', async () => {
    const direct = new Cluster([{ host: HOST, port: cluster.location('s1').port }]);
    others.push(direct);
    const popping = [connect().blpop('mail', 0), direct.brpop('letters', 0)];
    const lowest = connect().bzpopmin('ranks', 0);
    await until('three wait', async () => /blocked_clients:2/.test(await redis.info('clients')));
    await Promise.all([redis.rpush('mail', 'a'), redis.rpush('letters', 'b'), redis.zadd('ranks', 2, 'm')]);
    expect(await Promise.all(popping)).to.deep.equal([
      ['mail', 'a'],
      ['letters', 'b'],
    ]);
    expect(await lowest).to.deep.equal(['ranks', 'm', '2']);
    expect(await redis.blpop('mail', 0.05)).to.equal(null);
  });

  it('take nothing once they have hung up, whatever they have sent before', async () => {
    const sent = ['BLPOP post 0\r\n', 'BLMOVE post {post}other LEFT LEFT 0\r\nPING\r\n'];
    const sockets = sent.map((args) => {
      const socket = createConnection(cluster.ports.port, HOST);
      socket.write(args);
      return socket;
    });
    await waiting(sent.length);
    for (const socket of sockets) socket.end();
    await waiting(0);
    await redis.rpush('post', 'letter');
    expect(await redis.lrange('post', 0, -1)).to.deep.equal(['letter']);
  });

  it('get what is there although they end their side of the connection', async () => {
    await redis.rpush('last', 'a');
    expect(await heardBy('BLPOP last 0\r\nPING\r\n', true)).to.equal(
      '*2\r\n$4\r\nlast\r\n$1\r\na\r\n+PONG\r\n',
    );
    expect(await heardBy('BLPOP last 0\r\nPING\r\n', true)).to.equal('');
  });

  it('get what is there in several partitions although they end their side of the connection', async () => {
    await redis.rpush('low', 'a');
    expect(await heardBy('BLPOP high low 0\r\n', true)).to.equal('*2\r\n$3\r\nlow\r\n$1\r\na\r\n');
    expect(await heardBy('BLPOP high low 0\r\n', true)).to.equal('');
  });

  it('are served in their turn and before a later pop, also if they block on several partitions', async () => {
    const popping: Promise<unknown>[] = [];
    for (const keys of [['high', 'low'], ['low'], ['low', 'high']]) {
      popping.push(connect().blpop(...keys, 0));
      await waiting(popping.length);
      // The count includes a client whose wait is still on its way to the owner.
      await redis.set('low', '', 'XX');
    }
    const began = now();
    const [[, length], [, popped]] = await redis.pipeline().rpush('low', 1, 2, 3).rpop('low').exec();
    expect(length).to.equal(3);
    if (popped === null)
      return expect(await Promise.all(popping)).to.deep.equal(['1', '2', '3'].map((job) => ['low', job]));
    // A busy machine may outlast the claims (Y10). The pop must then have waited for them.
    expect(now() - began, 'the wait of the pop').to.be.at.least(CLAIM_MS_MAX);
    await redis.rpush('low', 4);
    const served = (await Promise.all(popping)).map(([, job]) => job);
    expect([popped, ...served]).to.have.members(['1', '2', '3', '4']);
  });

  it('are closed at once by CLIENT KILL and ACL DELUSER, and take nothing', async () => {
    for (const order of ['CLIENT KILL USER ann', 'ACL DELUSER ann']) {
      await redis.acl('SETUSER', 'ann', 'on', 'nopass', '~*', '+@all');
      const heard = heardBy('AUTH ann x\r\nBLPOP killed 0\r\nPING\r\n');
      await waiting(1);
      const [name = '', ...args] = order.split(' ');
      expect(await redis.call(name, args), order).to.equal(1);
      await redis.rpush('killed', 'v');
      expect([await heard, await redis.lpop('killed')], order).to.deep.equal(['+OK\r\n', 'v']);
    }
  });

  it('hear what is wrong with their command although another client is blocked', async () => {
    const first = connect().brpoplpush('src', '{src}dst', 0);
    await waiting(1);
    const said = (args: string): Promise<string> => heardBy(`${args}\r\nQUIT\r\n`);
    expect(await said('BLMOVE src {src}dst up down 0')).to.equal('-ERR syntax error\r\n+OK\r\n');
    expect(await said('BLMOVE src other up down 0')).to.equal('-ERR syntax error\r\n+OK\r\n');
    expect(await said('BLMOVE src other LEFT LEFT 0.01')).to.equal('*-1\r\n+OK\r\n');
    expect(await said('BLMOVE src {src}dst LEFT LEFT 0.01')).to.equal('*-1\r\n+OK\r\n');
    expect(await said('SET src x\r\nBLPOP src 0')).to.match(/^\+OK\r\n-WRONGTYPE /);
    await redis.del('src');
    await redis.rpush('src', 'v');
    expect(await first).to.equal('v');
  });

  it('hear that an element cannot be moved, and leave it', async () => {
    const moved = connect().brpoplpush('from', '{from}to', 9007199254740991).catch(String);
    await waiting(1);
    await redis.set('{from}to', 'x');
    await redis.rpush('from', 'v');
    expect(await moved).to.match(/WRONGTYPE/);
    expect(await redis.llen('from')).to.equal(1);
  });

  it('get no nil from a full list', async () => {
    await redis.rpush('full', ...Array.from({ length: 200 }, (_, job) => job));
    const taken = await Promise.all(Array.from({ length: 100 }, () => connect().blpop('full', 0.001)));
    expect(new Set(taken.map((each) => each?.[1]))).to.have.length(100);
    expect(taken).not.to.include(null);
  });

  it('are not counted as slow for the time in which they were blocked', async () => {
    await redis.config('RESETSTAT');
    await redis.config('SET', 'slowlog-log-slower-than', 2_000_000);
    await redis.slowlog('RESET');
    expect(await redis.brpop('idle', 2.1)).to.equal(null);
    const [, usec] = /cmdstat_brpop:calls=1,usec=(\d+)/.exec(await redis.info('commandstats')) ?? [];
    expect(Number(usec)).to.be.below(2_000_000);
    expect(String(await redis.slowlog('GET'))).not.to.include('brpop');
  });

  it('do each job once, while the owner of the queue is killed', async () => {
    const done: string[] = [];
    const work = async (): Promise<void> => {
      const client = connect();
      for (;;) {
        const [, job] = (await client.blpop('jobs', 0)) ?? [];
        if (job === undefined || job === 'end') return;
        done.push(job);
      }
    };
    const workers = Array.from({ length: WORKERS }, work);
    const { owner } = await cluster.where('jobs');
    for (let job = 0; job < JOBS; job += 1) {
      await redis.rpush('jobs', job);
      if (job === JOBS / 4) await cluster.kill(owner.id);
      // Now and then the workers catch up, and block again.
      if (job % 10 === 5) await until('all jobs are done', () => done.length > job);
    }
    await redis.rpush('jobs', ...workers.map(() => 'end'));
    await Promise.all(workers);
    expect(done.map(Number).sort((a, b) => a - b)).to.deep.equal(
      Array.from({ length: JOBS }, (_, job) => job),
    );
  });
});
