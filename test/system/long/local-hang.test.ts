/** The master of `piazza-server --local 3` hangs, and so closes none of its connections. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { Program, until } from '../../support/processes/program.ts';

/** This port and all that follow from it are below those that `free-port.ts` gives out, and apart from the tutorial's. */
const PORT = 1_620;

describe('a local cluster', function () {
  this.timeout(120_000);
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
    await until('answered', () => value === 'kept', { withinMs: 30_000, now: () => cluster.tail });
    await until('ended', () => cluster.lines.some((line) => line.includes('has ended')));
    expect(() => process.kill(master, 'SIGCONT')).to.throw('ESRCH');
  });

  it('ties no directory to ports that are in use', async () => {
    const other = join(dir, 'other');
    const second = new Program('piazza-server', ['--local', '3', '--port', `${PORT - 1}`, '--dir', other]);
    await second.ended;
    expect(second.tail).to.include('the nine ports above it');
    expect(existsSync(join(other, 'local/port'))).to.equal(false);
  });
});
