/** The cluster of the laboratory: what is done to it happens, and the same again gives the same. */
import { expect } from 'chai';

import { REPLICATIONS } from '../../../src/common/replication.ts';
import { SceneHistory } from '../../../src/dashboard/scene-history.ts';
import type { Deed, Setup, Told } from '../../../src/dashboard/lab/messages.ts';
import { countsOf } from '../../../src/dashboard/scene.ts';
import { firstReaching } from '../situations.ts';
import { LabWorld } from './lab-world.ts';

const SETUP: Setup = { seed: 1, hasFaults: false, replication: 'successor', slaves: 3, copies: 2 };

interface Run {
  readonly world: LabWorld;
  readonly sceneHistory: SceneHistory;
  readonly told: Told;
}

function run(setup: Setup, deeds: readonly Deed[], to: number, untilAnswered = false): Run {
  const world = new LabWorld(setup, deeds);
  const sceneHistory = new SceneHistory();
  const told = world.run({ kind: 'run', to, untilAnswered }, () => false);
  for (const update of told.moments) sceneHistory.take(update);
  return { world, sceneHistory, told };
}

describe('the world of the laboratory', () => {
  it('shows a death, the moment in which keys are unavailable, and the healing', () => {
    const stateAt = (history: SceneHistory, at: number): string | undefined =>
      history.sceneAt(at)?.slaves.find(({ id }) => id === 's3')?.state;
    // The seed decides whether the coordination server sees the slave's link close, or has to wait for a timeout.
    const { sceneHistory, told } = firstReaching('a death that is noticed at once', (seed) => {
      const one = run({ ...SETUP, seed }, [{ kind: 'crash', slave: 3, at: 2_000 }], 6_000);
      return stateAt(one.sceneHistory, 2_100) === 'dead' ? one : undefined;
    });
    expect(stateAt(sceneHistory, 1_990)).to.equal('alive');
    const scene = sceneHistory.sceneAt(2_100);
    expect(scene && countsOf(scene).unavailable).to.be.above(0);
    expect(sceneHistory.latest?.head.state).to.equal('healthy');
    expect(told.truth['s3'], 'it stays down').to.equal('down');
    expect(sceneHistory.eventsUntil(2_100).some(({ kind }) => kind === 'declared-dead')).to.equal(true);
  });

  it('is the same again with the same setup and deeds, however often it is interrupted', () => {
    const deeds: readonly Deed[] = [
      { kind: 'pause', slave: 1, at: 2_000 },
      { kind: 'write', slave: 0, at: 2_300 },
    ];
    const once = run(SETUP, deeds, 5_000);
    const world = new LabWorld(SETUP, []);
    for (const deed of deeds) {
      for (let at = 0; at < deed.at; at += 333) world.run({ kind: 'run', to: at }, () => true);
      world.run({ kind: 'run', to: deed.at }, () => false);
      world.do(deed);
    }
    const { trail } = world.run({ kind: 'run', to: 5_000 }, () => false);
    expect(trail).to.deep.equal(once.told.trail);
    expect(world.scene).to.deep.equal(once.world.scene);
  });

  for (const replication of REPLICATIONS) {
    it(`follows a write to its OK with ${replication}`, () => {
      const copies = 3;
      const setup = { ...SETUP, replication, copies };
      const { told } = run(setup, [{ kind: 'write', slave: 0, at: 2_000 }], 4_000, true);
      const { trail } = told;
      expect(trail?.answer?.text).to.equal('OK');
      expect(trail?.lanes).to.have.length(1 + copies);
      const answeredAt = trail?.answer?.at ?? 0;
      const needed = replication === 'raft' ? 2 : copies;
      expect(trail?.disks.filter(({ at }) => at < answeredAt).length).to.be.at.least(needed);
    });
  }

  it('tells all that the coordination server knows, in a run full of faults', () => {
    const setup = { seed: 5, hasFaults: true };
    const world = new LabWorld(setup, []);
    const sceneHistory = new SceneHistory();
    for (let at = 500; at <= 20_000; at += 500) {
      for (const update of world.run({ kind: 'run', to: at }, () => false).moments) sceneHistory.take(update);
      expect(sceneHistory.latest?.rows, `after ${at} ms`).to.deep.equal(world.scene.rows);
    }
    const events = sceneHistory.eventsUntil(20_000).map(({ kind }) => kind);
    expect(events, 'the faults have changed the cluster').to.include('declared-dead');
  });
});
