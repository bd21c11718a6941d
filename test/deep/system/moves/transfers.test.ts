/** Every way for data into Piazza, and every way out, with every type, small and large. A real server has what each must give. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import type { Redis } from 'ioredis';

import { changeEveryType, fillWithEveryType, TYPES } from '../../../support/moving/every-type.ts';
import { MoveFixture } from '../../../support/moving/move-fixture.ts';
import type { OldRedis } from '../../../support/moving/old-redis.ts';
import { startClient } from '../../../support/moving/trial.ts';
import { type Program, until } from '../../../support/processes/program.ts';
import {
  describeWith,
  type LaterServer,
  redis7,
  redis8,
  valkey9,
} from '../../../support/processes/real-redis.ts';
import { inTurn, withSeeds } from '../../../support/seeds.ts';

const KEYS = 2 * TYPES.length;

async function untilCaughtUp(move: Program): Promise<void> {
  await until('caught up', () => move.isOver || move.lines.includes('caught up'));
  expect(move.isOver, move.tail).to.equal(false);
}

/** What a server itself says of the large stream, and of all keys. */
async function factsAt(redis: Redis): Promise<unknown> {
  const about = (await redis.xinfo('STREAM', 'stream:large')) as unknown[];
  const counts = ['entries-added', 'max-deleted-entry-id'].map((name) => about[about.indexOf(name) + 1]);
  const pending = (await redis.xpending('stream:large', 'readers', '-', '+', 9)) as unknown[][];
  return [
    counts,
    await redis.xinfo('GROUPS', 'stream:large'),
    pending.map(([id, owner, , count]) => [id, owner, count]),
  ];
}

function describeTransfers(server: LaterServer, hasLarge: boolean): void {
  describeWith(
    server,
    `a transfer of every type, ${hasLarge ? 'small and large' : 'small'}, beside ${server.name}`,
    function (program) {
      const move = new MoveFixture(4);
      let old: OldRedis;

      async function done(...args: readonly string[]): Promise<void> {
        const { status, out, err } = await move.run(...args);
        expect(status, out + err).to.equal(0);
      }

      async function expectEqual(other = old): Promise<void> {
        const { out, err } = await move.run('compare', ...other.optionsAs('with'));
        expect(out + err).to.equal(`compared ${KEYS} keys: none differs\n`);
      }

      async function movedIn(by: string): Promise<void> {
        await untilCaughtUp(move.start(...old.optionsAs('from'), '--by', by));
        await done('move-in', '--dir', move.spool, '--cut-over', '--writers-stopped');
        await old.first.config('SET', 'min-replicas-to-write', 0);
        await expectEqual();
      }

      beforeEach(async () => {
        old = await move.startOld({ program });
        await fillWithEveryType(old.first, hasLarge);
      });

      async function expectEqualAfter(out: readonly string[], back: readonly string[]): Promise<void> {
        await done(...out);
        await move.piazza.flushall();
        await done(...back);
        await expectEqual();
      }

      // An export is the same whichever server the data came from, so it is tried with those that have the most.
      const hasExport = hasLarge || server.name === redis8().name;

      it(`comes by PSYNC, and goes through ${hasExport ? 'an export and ' : ''}a backup, back into Piazza and into that server`, async () => {
        await movedIn('psync');
        const [lines, dump] = [join(move.cluster.dir, 'all.ndjson'), join(move.cluster.dir, 'all.rdb')];
        const family = server.name.startsWith('Valkey') ? 'valkey' : 'redis';
        if (hasExport) await expectEqualAfter(['export', lines], ['import', lines]);
        await expectEqualAfter(['backup', dump, '--exact', '--for', family], ['restore', dump]);
        const loaded = await move.startOld({
          program,
          options: ['--dir', move.cluster.dir, '--dbfilename', 'all.rdb'],
        });
        await expectEqual(loaded);
        expect(await factsAt(loaded.first)).to.deep.equal(await factsAt(old.first));
      });

      it('comes by scan, moves out again, and a change of each is found', async () => {
        await movedIn('scan');
        const next = await move.startOld({ program });
        const dir = join(move.cluster.dir, 'out');
        const out = startClient(move.cluster.ports.port, 'move-out', '--dir', dir, ...next.optionsAs('to'));
        move.atEnd(() => out.kill().then(() => rmSync(dir, { recursive: true })));
        await untilCaughtUp(out);
        await out.kill();
        await expectEqual(next);
        expect(await factsAt(next.first)).to.deep.equal(await factsAt(old.first));
        await changeEveryType(next.first);
        const { err } = await move.run('compare', ...next.optionsAs('with'));
        expect(err).to.equal(`compared ${KEYS} keys: ${KEYS} differ\n`);
      });
    },
  );
}

// The large values have 30 MB, and take most of the time.
withSeeds('transfers', (seed) => {
  const servers = [redis7(), redis8(), valkey9()];
  const withLarge = inTurn(seed, servers, servers.length);
  for (const server of servers) describeTransfers(server, withLarge.includes(server));
});

describeWith(
  redis8(),
  'a move of vector sets, whose changed members Redis does not replicate',
  function (program) {
    const move = new MoveFixture(4);

    for (const way of ['in the dump', 'added later', 'restored later'])
      it(`stops at a set that is ${way}, and goes on by scan`, async () => {
        const old = await move.startOld({ program });
        const add = (x: number) => old.first.call('VADD', 'v', 'VALUES', 2, x, 1, 'a', 'NOQUANT');
        await add(1);
        const payload = await old.first.dumpBuffer('v');
        if (way !== 'in the dump') await old.first.del('v');
        const mover = move.start(...old.optionsAs('from'));
        if (way !== 'in the dump') await untilCaughtUp(mover);
        await (way === 'restored later' ? old.first.restore('v', 0, payload) : add(2));
        expect((await mover.ended).status).to.equal(1);
        expect(mover.tail).to.include('use --by scan');
        await untilCaughtUp(move.start(...old.optionsAs('from'), '--by', 'scan'));
        await add(3);
        await until('the change is copied', async () =>
          String(await move.piazza.call('VEMB', 'v', 'a')).startsWith('3'),
        );
      });

    it('stops at a set that is renamed from a skipped key', async () => {
      const old = await move.startOld({ program });
      const mover = move.start(...old.optionsAs('from'), '--skip', 'tmp:*');
      await untilCaughtUp(mover);
      await old.first.call('VADD', 'tmp:v', 'VALUES', 2, 1, 1, 'a');
      await old.first.rename('tmp:v', 'live');
      expect((await mover.ended).status).to.equal(1);
      expect(mover.tail).to.match(/live. is a vector set/);
    });
  },
);
