/** Dumps of a ring's archive, and a backup during a join, while clients write: each is of one instant. The gate has a plain backup. */
/* eslint-disable eslint-js/no-restricted-syntax -- An archive is addressed by the time of day. */
import { statSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import type { Redis } from 'ioredis';

import {
  archiveOutput,
  runArchive,
  startArchiver,
  untilArchived,
} from '../../../support/archive/programs.ts';
import type { ClusterProcesses } from '../../../support/processes/cluster-processes.ts';
import { Program, until } from '../../../support/processes/program.ts';
import {
  expectOneInstant,
  numbersInDump,
  startWrittenRing,
  STEPS,
  type WrittenRing,
} from '../../../system/backups/written-ring.ts';

/** `COPIES=100` makes as many. */
const COPIES = Number(process.env['COPIES'] ?? 3);

describe('a copy of a ring is of one instant', () => {
  let cluster: ClusterProcesses, redis: Redis, address: string;
  let ring: WrittenRing;
  let archiver: Program | undefined;

  const at = (name: string): string => join(cluster.dir, name);
  const archiving = (): Program =>
    startArchiver('--connect', address, '--to', at('archive'), '--dir', at('spool'));

  /** Waits until the writers have gone on, and returns their number and the time. */
  async function moment(): Promise<{ least: number; time: number }> {
    return { least: await ring.writers.goOn(), time: Date.now() };
  }

  before(async () => {
    ring = await startWrittenRing();
    ({ cluster, redis, address } = ring);
  });

  afterEach(() => archiver?.kill());

  after(() => ring.end());

  it('as a dump of an archive, at any time', async () => {
    archiver = archiving();
    await untilArchived(redis, archiver);
    const moments = [];
    for (let made = 0; made < COPIES; made += 1) {
      moments.push(await moment());
      await untilArchived(redis, archiver);
    }
    const { least, time } = await moment();
    await untilArchived(redis, archiver, time + 1_000);
    await archiver.kill();
    await archiveOutput('dump', at('last.rdb'), '--from', at('archive'));
    expectOneInstant(numbersInDump(at('last.rdb')), least);
    for (const one of moments) {
      const late = new Date(one.time + 1_000).toISOString();
      const { status, err } = await runArchive(
        'dump',
        at(`${one.time}.rdb`),
        '--from',
        at('archive'),
        '--at',
        late,
      );
      // On a busy machine, a cut may come late.
      if (status !== 0) expect(err).to.include('lacks the writes just before');
      expectOneInstant(numbersInDump(at(`${one.time}.rdb`)), status === 0 ? one.least : 1);
    }
  });

  it('as a dump of a time at which the archiver was down, which says what it lacks', async () => {
    const { least, time } = await moment();
    await until('the time has passed', () => Date.now() > time + 1_500);
    archiver = archiving();
    await untilArchived(redis, archiver);
    const args = ['--from', at('archive'), '--at', new Date(time + 1_500).toISOString()];
    const { status, err } = await runArchive('dump', at('before.rdb'), ...args);
    expect(`${status} ${err}`).to.match(/^1 [^]*lacks the writes just before .* --by-clocks/);
    expectOneInstant(numbersInDump(at('before.rdb')), 1);
    await archiveOutput('dump', at('clocks.rdb'), '--by-clocks', ...args);
    const [before, clocks] = ['before.rdb', 'clocks.rdb'].map((name) =>
      numbersInDump(at(name)).get(STEPS[0]),
    );
    expect([before < least, clocks >= least]).to.deep.equal([true, true]);
  });

  it('as a backup during which a slave joins, without beginning again', async () => {
    for (let index = 0; index < 64; index += 1) await redis.set(`filler ${index}`, 'x'.repeat(100_000));
    const { least } = await moment();
    const backup = new Program('piazza-client', [
      '--connect',
      address,
      'backup',
      at('joined'),
      '--rate=1048576',
    ]);
    await until('it has its cut, and has written keys', () => statSync(at('joined.tmp')).size > 0);
    backup.signal('SIGSTOP');
    const most = ring.writers.number + 1;
    await cluster.addSlave();
    await cluster.reach('healthy', ({ state }) => state === 'healthy');
    await moment();
    backup.signal('SIGCONT');
    expect((await backup.ended).status, backup.tail).to.equal(0);
    const numbers = numbersInDump(at('joined'));
    expectOneInstant(numbers, least);
    expect(numbers.get(STEPS[0])).to.be.at.most(most + 1);
  });
});
