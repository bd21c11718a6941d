/** The master of `piazza-server --local 3` hangs, and so closes none of its connections. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Redis } from 'ioredis';

import { Program, until } from '../../support/processes/program.ts';

/** This port and all that follow from it are below those that `free-port.ts` gives out, and apart from the tutorial's. */
const PORT = 1_620;

describe('a local cluster', function () {
  this.timeout(120_000);
  let dir: string, cluster: Program, redis: Redis | undefined, master: number | undefined;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-local-'));
    cluster = new Program('piazza-server', ['--local', '3', '--port', `${PORT}`, '--dir', dir]);
    await cluster.line('ready ');
  });

  after(async () => {
    redis?.disconnect();
    if (master !== undefined) process.kill(master, 'SIGKILL');
    cluster.signal('SIGTERM');
    await cluster.ended;
    rmSync(dir, { recursive: true });
  });

  it('leads a connected client from a master that hangs to the next one', async () => {
    redis = new Redis(PORT, '127.0.0.1').on('error', () => undefined);
    await redis.set('key', 'kept');
    master = Number(readFileSync(join(dir, 'local/master.pid'), 'utf8'));
    process.kill(master, 'SIGSTOP');
    let value: unknown;
    void redis
      .get('key')
      .catch(String)
      .then((reply) => (value = reply));
    await until('answered', () => value === 'kept', { withinMs: 30_000, now: () => cluster.tail });
  });
});
