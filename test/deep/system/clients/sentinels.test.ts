/** Gateways as Redis Sentinels: all name the same one as the master, and libraries go on at the next when it dies. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';

import { Authority } from '../../../support/certificates.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { Conversation } from '../../../support/clients/conversation.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import { PATIENCE_MS, Program, until } from '../../../support/processes/program.ts';
import { runTool, toolOutput } from '../../../support/processes/tools.ts';

const PYTHON = '/usr/bin/python3';

/** Counts to 100, and may kill its server at 50. Prints how often a count came back that was no higher. */
const COUNTING = `
import os, redis, redis.sentinel, time
c = redis.sentinel.Sentinel([SENTINELS], socket_timeout=${PATIENCE_MS / 1_000}, password=PASSWORD).master_for('mymaster')
last, odd, end = 0, 0, time.time() + ${PATIENCE_MS / 1_000}
while last < 100 and time.time() < end:
    try: count = c.incr('python')
    except redis.RedisError: time.sleep(0.1); continue
    if count <= last: odd += 1
    if last < 50 <= count and KILLS: os.kill(c.info('server')['process_id'], 9)
    last = count
print(last, odd)
`;

const hasPython = async (): Promise<boolean> =>
  (await runTool(PYTHON, ['-c', 'import redis.sentinel']).catch(() => undefined))?.status === 0;

function countInPython(ports: readonly number[], { kills = false, password = 'None' } = {}): Promise<string> {
  const sentinels = ports.map((port) => `('${HOST}', ${port})`).join();
  const script = COUNTING.replace('SENTINELS', sentinels).replace('PASSWORD', password);
  return toolOutput(PYTHON, ['-c', script.replace('KILLS', kills ? 'True' : 'False')]);
}

const placesOf = (ports: readonly number[]): { host: string; port: number }[] =>
  ports.map((port) => ({ host: HOST, port }));

/** The ports that these Sentinels give for the master, each once. */
async function mastersAt(ports: readonly number[]): Promise<readonly number[]> {
  const named = ports.map(async (port) => {
    const sentinel = new Conversation({ host: HOST, port });
    const [reply = ''] = await sentinel.say('SENTINEL GET-MASTER-ADDR-BY-NAME shop');
    sentinel.close();
    return Number(reply.split(' ').at(-1));
  });
  return [...new Set(await Promise.all(named))];
}

async function listenerAt(port: number): Promise<Conversation> {
  const listener = new Conversation({ host: HOST, port });
  await listener.say('SUBSCRIBE +switch-master');
  return listener;
}

describe('a coordination server as a Sentinel', function () {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-sentinels-'));
  const authority = new Authority(dir);
  let cluster: ClusterProcesses;
  let sentinelPort: number;

  before(async () => {
    const { cert, key } = authority.sign('server');
    sentinelPort = await freePort();
    const [secret, password] = [join(dir, 'secret'), join(dir, 'password')];
    writeFileSync(secret, 's'.repeat(44), { mode: 0o600 });
    writeFileSync(password, 'first', { mode: 0o600 });
    cluster = await ClusterProcesses.start({
      slaves: 2,
      password: 'first',
      coordination: [
        '--secret-file',
        secret,
        '--password-file',
        password,
        '--advertise',
        'localhost',
        '--tls-cert',
        cert,
        '--tls-key',
        key,
        '--tls-only',
        'no',
        '--sentinel-port',
        `${sentinelPort}`,
        '--sentinel-password',
        'second',
      ],
      slave: ['--secret-file', secret],
    });
  });

  after(async () => {
    await cluster?.end();
    rmSync(dir, { recursive: true });
  });

  it('is found by ioredis, with the password for both', async () => {
    const client = new Redis({
      sentinels: placesOf([cluster.ports.port]),
      name: 'any',
      password: 'first',
      sentinelPassword: 'first',
    });
    try {
      expect(await client.set('found', 'yes')).to.equal('OK');
      expect(await client.role()).to.deep.equal(['master', 0, []]);
    } finally {
      client.disconnect();
    }
  });

  it('has a port for that alone, with its own password and the same certificate', async () => {
    const tls = { ca: readFileSync(authority.files.cert) };
    const client = new Redis({
      sentinels: placesOf([sentinelPort]),
      name: 'any',
      sentinelTLS: tls,
      password: 'first',
      sentinelPassword: 'second',
    });
    const stranger = new Conversation({ host: HOST, port: sentinelPort });
    try {
      expect(await client.config('GET', 'sentinel-password')).to.deep.equal([]);
      const replies = await stranger.say('AUTH first', 'AUTH second', 'SENTINEL GET-MASTER-ADDR-BY-NAME any');
      expect(replies.join()).to.match(/^-WRONGPASS .*,\+OK,\*2 \$9 localhost /);
    } finally {
      client.disconnect();
      stranger.close();
    }
  });

  it('is found by redis-py, whose Sentinels have no password', async function () {
    if (!(await hasPython())) this.skip();
    expect(await countInPython([cluster.ports.port], { password: "'first'" })).to.equal('100 0\n');
  });

  it('is asked in vain at a slave that is no gateway', async () => {
    const slave = new Redis({ host: HOST, port: cluster.location('s1').port, password: 'first' });
    try {
      const refusal = await slave.call('SENTINEL', 'MASTERS').catch(String);
      expect(refusal).to.match(/ask the coordination server, at its --port/);
    } finally {
      slave.disconnect();
    }
  });
});

describe('two coordination servers as Sentinels', function () {
  let cluster: ClusterProcesses | undefined;
  let second: Program | undefined;

  after(async () => {
    await second?.kill();
    await cluster?.end();
  });

  it('name the gateway of the leader, and publish that it is another', async () => {
    const [port, peerPort] = [await freePort(), await freePort()];
    cluster = await ClusterProcesses.start({ slaves: 2, slave: ['--coordination', `${HOST}:${peerPort}`] });
    const first = cluster.ports;
    second = new Program('coordination-server', [
      '--dir',
      join(cluster.dir, 'second'),
      '--port',
      `${port}`,
      '--peer-port',
      `${peerPort}`,
      '--http-port',
      '0',
      '--sentinel-name',
      'one',
      '--sentinel-name',
      'two',
      '--coordination',
      `${HOST}:${first.peerPort},${HOST}:${peerPort}`,
    ]);
    await cluster.reach('kept by both', ({ journal }) => journal?.keepers.length === 3 && journal.away === 0);
    await until('agreed', async () => (await mastersAt([first.port, port])).join() === `${first.port}`);
    const listener = await listenerAt(port);
    await cluster.coordination.kill();
    for (const name of ['one', 'two', 'shop'])
      await listener.hears(`${name} ${HOST} ${first.port} ${HOST} ${port}`);
    listener.close();
  });
});

describe('slaves as Sentinels', function () {
  let cluster: ClusterProcesses;
  const ports = (): readonly number[] => cluster.ids.map((id) => cluster.location(id).port);

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--replication', 'raft'] });
  });

  afterEach(() => cluster?.startAll());

  after(() => cluster?.end());

  /** Counts to 100, and kills the client's server at 50. Every count must be higher than the one before. */
  async function countOn(count: () => Promise<number>, info: () => Promise<string>): Promise<void> {
    let last = 0;
    const next = async (): Promise<boolean> => {
      const found = await count();
      expect(found).to.be.above(last);
      last = found;
      return true;
    };
    for (let times = 0; times < 50; times += 1) await next();
    const port = Number(/tcp_port:(\d+)/.exec(await info())?.[1]);
    await cluster.kill(cluster.ids.find((id) => cluster.location(id).port === port) ?? 'none');
    for (let times = 0; times < 50; times += 1) await until('counted', next);
    expect(last).to.be.within(100, 101);
  }

  /** Kills the master that all name, and resolves with the next when the others have published it. */
  async function failOver(): Promise<number | undefined> {
    const [master, ...more] = await mastersAt(ports());
    expect(more).to.deep.equal([]);
    const others = ports().filter((port) => port !== master);
    const listeners = await Promise.all(others.map(listenerAt));
    await cluster.kill(cluster.ids.find((id) => cluster.location(id).port === master) ?? 'none');
    for (const listener of listeners) await listener.hears(`shop ${HOST} ${master} ${HOST} `);
    for (const listener of listeners) listener.close();
    const next = await mastersAt(others);
    expect(next).to.have.length(1).and.not.include(master);
    return next[0];
  }

  it('name one of them, as the coordination server does, and keep to the next when that one returns', async () => {
    const next = await failOver();
    await cluster.startAll();
    expect(await mastersAt([cluster.ports.port, ...ports()])).to.deep.equal([next]);
  });

  it('name the next one also without a coordination server', async () => {
    await cluster.coordination.kill();
    await failOver();
  });

  it('take over the clients of a dead one: ioredis, which knew only that one and has asked it for others', async () => {
    const client = new Redis({ sentinels: placesOf(await mastersAt(ports())), name: 'any' });
    client.on('error', () => undefined);
    try {
      await countOn(
        () => client.incr('ioredis'),
        () => client.info('server'),
      );
    } finally {
      client.disconnect();
    }
  });

  it('take over the clients of a dead one: node-redis', async () => {
    const client = createSentinel({ name: 'any', sentinelRootNodes: placesOf(ports()) });
    client.on('error', () => undefined);
    await client.connect();
    try {
      await countOn(
        () => client.incr('node-redis'),
        () => client.info('server'),
      );
    } finally {
      client.destroy();
    }
  });

  it('take over the clients of a dead one: redis-py', async function () {
    if (!(await hasPython())) this.skip();
    expect(await countInPython(ports(), { kills: true })).to.equal('100 0\n');
  });
});
