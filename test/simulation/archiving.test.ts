/** An archive, among faults (A1 to A4, A9). `ARCHIVE_SEEDS=200` tries more worlds, from `ARCHIVE_SEED` on. */
import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { Archiver } from './archiver.ts';
import type { FaultKind } from './fault-kinds.ts';
import { planOf, USUAL_PACE } from './plan.ts';
import { complaintOf, Trial } from './trial.ts';

const SEEDS = Number(process.env.ARCHIVE_SEEDS ?? 1);
const FIRST = Number(process.env.ARCHIVE_SEED ?? 1);

const KINDS: readonly FaultKind[] = [
  'crash',
  'crash-two',
  'crash-all',
  'crash-behind',
  'pause',
  'cut',
  'cut-off',
  'slow-disk',
  'wipe',
  'join',
  'drain',
  'forfeit',
  'wall-jump',
];

describe('an archive, with kills, joins, forfeits and an archiver that is sometimes away', () => {
  const shapes = [...REPLICATIONS.map((replication) => [replication, 4] as const), ['successor', 1] as const];
  const met = new Set<FaultKind | 'absence'>();
  for (let seed = FIRST; seed < FIRST + SEEDS; seed += 1)
    for (const [index, [replication, partitions]] of shapes.entries())
      it(`replays what was committed: ${replication}, ${partitions} partitions, seed ${seed}`, () => {
        const clients = ['gateway', 'gateway', 'gateway', 'gateway'] as const;
        const choice = { replication, partitions, kinds: KINDS, clients, pace: USUAL_PACE, servers: 1 };
        const plan = planOf(seed * shapes.length + index, { ...choice, everyMs: 1_000, troubledMs: 12_000 });
        const trial = new Trial(plan);
        const archiver = new Archiver(trial.cluster);
        trial.runTo(Infinity);
        expect(complaintOf(trial.outcome())).to.equal(undefined);
        const { world } = trial.cluster;
        const end = world.now;
        world.runUntil(end + 30_000, () => archiver.upTo >= end);
        expect(archiver.upTo, 'the archive goes on in the end').to.be.at.least(end);
        archiver.check();
        expect(archiver.counts.compared).to.be.at.least(partitions);
        for (const { kind } of plan.faults) met.add(kind);
        if (archiver.counts.absences > 0) met.add('absence');
      });

  it('has met each of these faults in some run', () => {
    expect([...met]).to.include.members(['crash', 'join', 'forfeit', 'absence']);
  });
});
