/** One machine of three is put back to a snapshot, and starts with one that was away. The third has the only complete copy. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { runArchive } from '../../../support/archive/programs.ts';
import { manualStep } from '../../../support/manual-step.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const STEPS = 'emergencies.md#Two histories';
const LATE = Array.from({ length: 200 }, (_, number) => `late ${number}`);

describe('two histories', () => {
  let servers: readonly PiazzaServer[], dir: string;

  async function using<Result>(
    server: PiazzaServer,
    use: (redis: Redis) => Promise<Result>,
  ): Promise<Result> {
    const redis = new Redis(server.port, server.host);
    return use(redis).finally(() => redis.disconnect());
  }

  const untilWritten = (server: PiazzaServer, key: string): Promise<void> =>
    until('a write', async () => (await using(server, (redis) => redis.set(key, 1))) === 'OK');

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-histories-'));
    servers = await startPiazzaServers(3);
  });

  after(async () => {
    await removeAll(servers);
    rmSync(dir, { recursive: true });
  });

  it('are recognized, and the keys of the refused machine can be got back as the manual says', async () => {
    const [reverted, complete, away] = servers;
    await until('safe', async () => (await reverted.get('/safez')).status === 200);
    await untilWritten(reverted, 'early');
    reverted.program.signal('SIGSTOP');
    cpSync(reverted.dir, join(dir, 'snapshot'), { recursive: true });
    reverted.program.signal('SIGCONT');
    await away.kill();
    await untilWritten(complete, 'without the third');
    await using(complete, async (redis) => {
      for (const key of LATE) await redis.set(key, key);
      await redis.rpush('list', ...Array.from({ length: 5_000 }, (_, number) => number));
    });
    await Promise.all([reverted.kill(), complete.kill()]);

    rmSync(reverted.dir, { recursive: true });
    cpSync(join(dir, 'snapshot'), reverted.dir, { recursive: true });
    await Promise.all([reverted.start(), away.start()]);
    await untilWritten(reverted, 'of the second history');
    for (const _ of ['is refused', 'refuses to start']) {
      await complete.start().catch(String);
      await until('ended', () => complete.program.isOver);
      expect(complete.program.tail).to.include('see "two histories" in docs/emergencies.md');
    }
    expect(await reverted.statusText()).to.match(manualStep(STEPS, 'status').output);
    expect(await reverted.client('forget', `${complete.host}:${complete.port}`)).to.include({ status: 0 });
    expect(await reverted.statusText()).to.include('there are two histories: the forgotten machine');

    const dump = join(dir, 'lost.rdb');
    const extract = manualStep(STEPS, 'extract', { '/var/lib/piazza': complete.dir, 'lost.rdb': dump });
    expect(await runArchive(...extract.args))
      .to.include({ status: 0 })
      .and.property('err')
      .to.match(extract.output);
    const restore = manualStep(STEPS, 'restore', { 'lost.rdb': dump });
    expect(await reverted.client(...restore.args))
      .to.include({ status: 0 })
      .and.property('err')
      .to.match(restore.output);
    await using(reverted, async (redis) => {
      expect(await redis.mget(LATE)).to.deep.equal(LATE);
      expect([await redis.llen('list'), await redis.get('of the second history')]).to.deep.equal([
        5_000,
        '1',
      ]);
    });

    rmSync(join(complete.dir, 'piazza-server'), { recursive: true });
    await complete.start();
    await until('safe again', async () => (await reverted.get('/safez')).status === 200);
    expect(await reverted.statusText()).not.to.include('two histories');
  });

  it('leave the keys of a machine that was stopped in order to be extracted, too', async () => {
    await servers[2].stop();
    const { err } = await runArchive('extract', servers[2].dir, join(dir, 'stopped.rdb'));
    expect(Number(/^(\d+) keys/m.exec(err)?.[1]), err).to.be.above(LATE.length);
    expect(err).to.contain('had handed over 1 partition');
  });
});
