/** The master of `piazza-server --local 3` hangs, and so closes none of its connections. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { placesAbove } from '../../../../src/testing/io/servers.ts';
import { Program, until } from '../../../support/processes/program.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

/** This port and all that follow from it are below those that `free-port.ts` gives out, and apart from the tutorial's. */
const PORT = 1_620;

describe('a local cluster', () => {
  let dir: string, cluster: Program, redis: Redis | undefined;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-local-'));
    cluster = new Program('piazza-server', ['--local', '3', '--port', `${PORT}`, '--dir', dir]);
    await cluster.line('ready ');
  });

  after(async () => {
    redis?.disconnect();
    cluster.signal('SIGTERM');
    await cluster.ended;
    rmSync(dir, { recursive: true });
  });

  it('leads a connected client from a master that hangs to the next one', async () => {
    redis = new Redis(PORT, '127.0.0.1').on('error', () => undefined);
    await redis.set('key', 'kept');
    const master = Number(readFileSync(join(dir, 'local/master.pid'), 'utf8'));
    process.kill(master, 'SIGSTOP');
    let value: unknown;
    void redis
      .get('key')
      .catch(String)
      .then((reply) => (value = reply));
    await until('answered', () => value === 'kept', { now: () => cluster.tail });
    await until('ended', () => cluster.lines.some((line) => line.includes('has ended')));
    expect(() => process.kill(master, 'SIGCONT')).to.throw('ESRCH');
  });

  it('also kills a former master that hangs only later, since its clients have stayed', async () => {
    const pidOfMaster = (): number => Number(readFileSync(join(dir, 'local/master.pid'), 'utf8'));
    const countOf = (args: string): number => cluster.lines.filter((line) => line.includes(args)).length;
    await until('safe', async () => (await fetch(`http://127.0.0.1:${PORT + 80}/safez`)).ok);
    const [former, masters, kills] = [pidOfMaster(), countOf('the master is'), countOf('is killed')];
    const sentinel = new Redis(placesAbove(PORT)[0].sentinelPort, '127.0.0.1');
    await sentinel.call('SENTINEL', 'FAILOVER', 'mymaster').finally(() => sentinel.disconnect());
    await until('failed over', () => countOf('the master is') > masters);
    process.kill(former, 'SIGSTOP');
    await until('killed', () => countOf('is killed') > kills);
    expect(await redis.get('key')).to.equal('kept');
  });

  it('ties no directory to ports that are in use', async () => {
    const other = join(dir, 'other');
    const second = new Program('piazza-server', ['--local', '3', '--port', `${PORT - 1}`, '--dir', other]);
    await second.ended;
    expect(second.tail).to.include('the nine ports above it');
    expect(existsSync(join(other, 'local/port'))).to.equal(false);
  });
});

describe('the stop of a local cluster', () => {
  it('waits for the dumps that its signal asks for, and fails if a machine has written none', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-local-'));
    const dumpOf = (machine: number): string => join(dir, `local/machine-${machine}/dump.rdb`);
    const saving = ['--save', '', '--shutdown-on-sigint', 'save'];
    const cluster = new Program('piazza-server', [
      '--local',
      '3',
      '--port',
      `${PORT + 10}`,
      '--dir',
      dir,
      ...saving,
    ]);
    try {
      await cluster.line('ready ');
      const redis = new Redis(PORT + 10, '127.0.0.1');
      await redis.set('key', 'kept').finally(() => redis.disconnect());
      mkdirSync(join(dumpOf(3), 'obstacle'), { recursive: true });
    } finally {
      cluster.signal('SIGINT');
    }
    expect(await cluster.ended, cluster.tail).to.include({ status: 1 });
    expect(cluster.tail).to.match(/ machine-3 did not stop cleanly/);
    for (const machine of [1, 2]) expect(readFileSync(dumpOf(machine), 'latin1')).to.include('kept');
    rmSync(dir, { recursive: true });
  });
});
