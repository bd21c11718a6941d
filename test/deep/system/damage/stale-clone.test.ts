/** An old copy of a data directory does not displace its running original when a new leader hears it first (I2). */
import { cpSync } from 'node:fs';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import { PiazzaServer, removeAll, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { Program, until } from '../../../support/processes/program.ts';

const KEYS = Array.from({ length: 200 }, (_, at) => `key:${at}`);

/** The original stands still until the clone has been heard, and must not be declared dead meanwhile. */
const TIMINGS = ['--failure-timeout', '10000', '--lease', '2500', '--request-timeout', '30000'];

const untilHeard = (clone: Program): Promise<void> =>
  until('heard', () => clone.tail.includes('may still be in use'), { now: () => clone.tail });

describe('an old copy of the directory of a running slave', () => {
  let cluster: ClusterProcesses;
  let clone: Program | undefined;
  let redis: Redis;

  before(async () => {
    const coordination = ['--replicas', '1', ...TIMINGS];
    cluster = await ClusterProcesses.start({ slaves: 3, coordination });
    redis = new Redis({ host: HOST, port: cluster.ports.port }).on('error', () => undefined);
  });

  after(async () => {
    redis.disconnect();
    await clone?.kill();
    await cluster.end();
  });

  async function startClone(dir: string): Promise<Program> {
    const ports = [
      '--port',
      await freePort(),
      '--peer-port',
      await freePort(),
      '--read-port',
      await freePort(),
    ];
    const server = ['--coordination', `${HOST}:${cluster.ports.peerPort}`];
    const program = new Program('slave-server', [
      '--id',
      's1',
      '--dir',
      dir,
      ...ports.map(String),
      ...server,
    ]);
    clone = program;
    await until('looking', () => program.tail.includes('looking for a coordination server'));
    return program;
  }

  it('is refused by a restarted coordination server that it reaches first', async () => {
    const { dir } = cluster.location('s1');
    await Promise.all(KEYS.map((key) => redis.set(key, 'old')));
    cluster.pause('s1');
    cpSync(dir, `${dir}-copy`, { recursive: true });
    cluster.resume('s1');
    await Promise.all(KEYS.map((key) => redis.set(key, 'new')));
    await cluster.killCoordination();
    const copy = await startClone(`${dir}-copy`);
    cluster.pause('s1');
    await cluster.startCoordination();
    await untilHeard(copy);
    cluster.resume('s1');
    await until('settled', () => copy.isOver || cluster.slave('s1').isOver, { now: () => cluster.story });
    expect(copy.tail).to.contain('its directory is a copy of the one in use');
    expect(cluster.slave('s1').isOver).to.equal(false);
    expect(new Set(await Promise.all(KEYS.map((key) => redis.get(key))))).to.deep.equal(new Set(['new']));
  });
});

describe('an old copy of the directory of a running piazza-server', () => {
  let servers: readonly PiazzaServer[] = [];

  after(() => removeAll(servers));

  it('is refused by restarted machines that it reaches first', async () => {
    servers = await startPiazzaServers(3, TIMINGS);
    const [original, ...others] = servers as readonly [PiazzaServer, PiazzaServer, PiazzaServer]; // Three have started.
    const clone = new PiazzaServer(original.host.replace(/\d+$/, (last) => `${Number(last) + 3}`));
    servers = [...servers, clone];
    clone.args = original.args.map((arg) => (arg.includes(',') ? `${arg},${clone.host}` : arg));
    original.program.signal('SIGSTOP');
    cpSync(original.dir, clone.dir, { recursive: true });
    original.program.signal('SIGCONT');
    await Promise.all(others.map((other) => other.kill()));
    original.program.signal('SIGSTOP');
    // The clone ends when it is refused, possibly before its ready line.
    void clone.start().catch(() => undefined);
    await Promise.all(others.map((other) => other.start()));
    await untilHeard(clone.program);
    original.program.signal('SIGCONT');
    await until('settled', () => clone.program.isOver || original.program.isOver, {
      now: () => servers.map(({ program }) => program.tail).join('\n'),
    });
    expect(clone.program.tail).to.contain('its directory is a copy of the one in use');
    expect(original.program.isOver).to.equal(false);
  });
});
