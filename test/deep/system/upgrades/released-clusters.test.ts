/**
 * What version 0.5.0 (commit aa2570f8) has stored opens whole. Each fixture has the same content: every type in one
 * record and on pages, users, functions and search indexes. The keys `stored:…` were written before a checkpoint, and
 * changed after it. The keys `logged:…` were written just before all servers were killed.
 *
 *     format-19-0.5.0-server           one Redis on one machine
 *     format-19-0.5.0-machines         one Redis on three machines, each in a folder that is named by its address
 *     format-19-0.5.0-ring-server      a ring on one machine
 *     format-19-0.5.0-ring-machines    a ring on three machines
 *     format-19-0.5.0-locks            the ring of `npm start`, with 16 decisions, and 14 locks of which 6 are decided
 *     backup-0.5.0, archive-1-0.5.0    a backup and the archive of a ring
 *
 * A fixture's `replies.json` has commands that read all content, change it and read it again, with the replies of a
 * server of 0.5.0 that was never stopped.
 *
 * Version 0.6.0 (commit af172461) has restored that backup, was stopped and started, has restored the keys `logged:…`
 * again, and was killed. `released-machines.test.ts` opens the last three, and the backup.
 *
 *     format-21-0.6.0-server           one Redis on one machine
 *     format-21-0.6.0-ring             the ring of `npm start`; `archive-2-0.6.0` is its archive
 *     format-21-0.6.0-machines         one Redis on three machines
 *     format-21-0.6.0-ring-server      a ring on one machine; `backup-0.6.0` is its backup
 *     format-21-0.6.0-ring-machines    a ring on three machines
 *
 * `format-21-0.6.0-seals` is the ring of `npm start`, which has restored the backup, and was killed amid transactions.
 *
 * Two clusters were created by version 0.4.0 (commit 8b58d00c), which wrote the keys `stored:…`. Version 0.5.0 then
 * wrote `logged:…`, and was killed before the upgrade was finished. Their `replies.json` reads all content, and then
 * uses what the unfinished upgrade refused.
 *
 *     format-16-0.5.0-machines         one Redis on three machines
 *     format-16-0.5.0-ring-machines    a ring on three machines
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import { archiveOutput } from '../../../support/archive/programs.ts';
import { noMachinesReason } from '../../../support/processes/machines.ts';
import { until } from '../../../support/processes/program.ts';
import { toolOutput } from '../../../support/processes/tools.ts';
import { machinesOfRing, startRing } from '../../../system/upgrades/released-machines.ts';
import { releasedOpeners, RING } from '../../../system/upgrades/released-openers.ts';
import { expectReplies } from '../../../system/upgrades/released-replies.ts';
import { releasedScene } from '../../../system/upgrades/released-scene.ts';

const numbers = (length: number): string[] => Array.from({ length }, (_, index) => String(index));

describe('what released versions have stored', () => {
  const { dir, unpack, expectWhole, openServer, openMachines, openLocalRing, restoredInto } =
    releasedOpeners();

  for (const [name, open, args] of [
    ['server', openServer, []],
    ['machines', openMachines, []],
    ['ring-server', openServer, RING],
    ['ring-machines', openMachines, RING],
  ] as const)
    it(`is whole: ${name}`, async () => {
      await unpack(`format-19-0.5.0-${name}`);
      await expectWhole(await open(args));
    });

  it('is whole with cluster-enabled yes, which gives no number of partitions: ring-machines', async () => {
    await unpack('format-19-0.5.0-ring-machines');
    await expectWhole(await openMachines(['--cluster-enabled', 'yes']));
  });

  for (const [name, args] of [
    ['machines', []],
    ['ring-machines', ['--partitions', '8']],
  ] as const)
    it(`is whole, though the upgrade from 0.4.0 was never finished: ${name}`, async () => {
      await unpack(`format-16-0.5.0-${name}`);
      await expectWhole(await openMachines(args));
    });

  // The transactions are transfers, and LMOVEs on a copy. `locks.json` lists their locks.
  it('has all of each decided transaction and nothing of the others, in a ring that held locks', async () => {
    await unpack('format-19-0.5.0-locks');
    const redis = await openLocalRing();
    const locks: readonly { key: string }[] = JSON.parse(readFileSync(join(dir, 'locks.json'), 'utf8'));
    const keys = locks.map(({ key }) => key);
    await redis.select(4);
    await until('the locks have ended', async () => (await redis.exists(keys)) === keys.length);
    await expectReplies(redis, join(dir, 'transactions.json'));
    await expectWhole(redis);
  });

  it('is whole after a restore of the backup into one Redis', async () => {
    await unpack('backup-0.5.0');
    await expectWhole(await restoredInto([]));
  });

  it('is whole after a restore from the archive into a ring', async () => {
    await unpack('archive-1-0.5.0');
    await archiveOutput('dump', join(dir, 'backup.rdb'), '--from', join(dir, 'plain'));
    await expectWhole(await restoredInto(RING));
  });

  it('is whole: one server of 0.6.0', async () => {
    await unpack('format-21-0.6.0-server');
    await expectWhole(await openServer([]));
  });

  it('is whole: the ring of npm start of 0.6.0', async () => {
    await unpack('format-21-0.6.0-ring');
    await expectWhole(await openLocalRing());
  });

  // Two transactions took turns, and eight of each were acknowledged. Both increment 12 counters, and the first also
  // renames a list on pages and moves an element. The eighth of the first is decided, and five partitions still have its
  // seal, two of them only at one replica. The ninth of the second has three seals, and no decision.
  it('has all of a decided round and nothing of an undecided one, in a ring of 0.6.0 that held seals', async () => {
    await unpack('format-21-0.6.0-seals');
    const redis = await openLocalRing();
    await redis.select(4);
    const counters = [0, 1].flatMap((group) => numbers(12).map((index) => `${group}:count:${index}`));
    expect(await redis.mget(counters)).to.deep.equal(counters.map(() => '8'));
    expect(await redis.lrange('0:long:0', 0, -1)).to.deep.equal(
      numbers(1_000).map((index) => `job ${index}`),
    );
    expect(await redis.lrange('0:target', 0, -1)).to.deep.equal(numbers(8));
    expect(await redis.lrange('0:source', 0, -1)).to.deep.equal(numbers(20).slice(8));
    expect(await redis.del(...counters, '0:long:0', '0:long:1', '0:source', '0:target')).to.equal(27);
    await redis.select(0);
    await expectWhole(redis);
  });

  it('is whole after a restore from the archive of 0.6.0', async () => {
    await unpack('archive-2-0.6.0');
    await archiveOutput('dump', join(dir, 'backup.rdb'), '--from', join(dir, 'plain'));
    await expectWhole(await restoredInto([]));
  });
});

const whyNot = noMachinesReason();

/**
 * `format-20` is a ring of separate programs on three machines, of which one has two slaves. It was killed and started
 * again, with another password for `app` in its users file. So it has the stored fields `machine`, `machinesMin`,
 * `followsMachines`, `given` and `superseded`.
 */
(whyNot === undefined ? describe : describe.skip)(`format 20${whyNot ? ` (${whyNot})` : ''}`, () => {
  const { dir, clients } = releasedScene();

  it('is whole, and has the three replicas of a ring on three machines', async () => {
    await toolOutput('tar', ['-xzf', 'test/fixtures/format-20.tar.gz', '-C', dir]);
    const machines = await machinesOfRing();
    try {
      const redis = await startRing(machines, dir);
      clients.push(redis);
      expect(JSON.parse(String(await redis.call('PIAZZA', 'STATUS')))).to.include({ replicas: 3 });
      await expectReplies(redis, join(dir, 'replies.json'));
    } finally {
      await machines.close();
    }
  });
});
