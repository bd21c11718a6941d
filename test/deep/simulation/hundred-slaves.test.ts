/** A ring of a hundred slaves with the default settings, under load. One slave dies, one joins, and the dead one returns. */
import { expect } from 'chai';

import { slaveId, type SlaveId } from '../../../src/common/ids.ts';
import type { Configuration } from '../../../src/common/view.ts';
import { QUIET_POLICY } from '../../../src/coordination/membership/grace.ts';
import { type Plan, QUIET_MS, USUAL_PACE } from '../../simulation/plan.ts';
import { complaintOf, Trial } from '../../simulation/trial.ts';
import { QUIET } from '../../simulation/weather.ts';
import { MANNERS } from '../../simulation/workload.ts';

const [DYING, JOINING] = [slaveId('s1'), slaveId('s101')];

/** The death and the join must each be over in this time. A simulated second takes about one of processor time. */
const HEALING_MS = 2_000;
const DEATH_AT = QUIET_MS + 500;
const JOIN_AT = DEATH_AT + HEALING_MS;
const PEACE_AT = JOIN_AT + HEALING_MS;

/** The crashed slave stays down until the faults end. */
const DOWN_MS = 1e9;

const PLAN: Plan = {
  seed: 1,
  replication: 'successor',
  servers: 1,
  slaves: 100,
  replicas: 2,
  partitions: 256,
  tokens: 32,
  weather: QUIET,
  pace: USUAL_PACE,
  clients: MANNERS,
  readFrom: 'owner',
  zones: 0,
  graces: QUIET_POLICY,
  hasRightClocks: true,
  troubledMs: PEACE_AT - QUIET_MS,
  faults: [{ at: DEATH_AT, kind: 'crash', slave: 1, other: 1, ms: DOWN_MS }],
};

const configurationsOf = ({ cluster }: Trial): readonly Configuration[] =>
  cluster.coordination.state.view.configurations;

const replicasAt = (trial: Trial, id: SlaveId): number =>
  configurationsOf(trial).filter(({ members }) => members.some(({ slave }) => slave === id)).length;

/** Runs until just before `at`. Clients must have been answered meanwhile, and every partition must be whole then. */
function expectWholeBefore(trial: Trial, at: number): void {
  const before = trial.acknowledged;
  trial.runTo(at - 1);
  expect(trial.broken).to.equal(undefined);
  expect(trial.cluster.health).to.equal('healthy');
  expect(configurationsOf(trial).filter(({ members }) => members.length !== PLAN.replicas)).to.deep.equal([]);
  expect(trial.acknowledged - before, 'commands that were answered').to.be.above(20);
}

describe('a hundred slaves', () => {
  it('heal after a death and take a new slave in, while clients go on', () => {
    const trial = new Trial(PLAN);
    const { cluster } = trial;
    expectWholeBefore(trial, DEATH_AT);
    expect(cluster.coordination.state.view.slaves.size).to.equal(PLAN.slaves);

    expectWholeBefore(trial, JOIN_AT);
    expect(cluster.coordination.state.view.slaves.get(DYING)?.stage).to.equal('dead');
    expect(cluster.coverage.failovers).to.be.above(0);
    expect(replicasAt(trial, DYING)).to.equal(0);

    cluster.addSlave(JOINING, true);
    expectWholeBefore(trial, PEACE_AT);
    expect(replicasAt(trial, JOINING)).to.be.above(0);

    trial.runTo(Infinity);
    expect(complaintOf(trial.outcome())).to.equal(undefined);
    expect(replicasAt(trial, DYING), 'replicas of the slave that has returned').to.be.above(0);
    expect(cluster.invariants.deaths, 'slaves that were declared dead').to.equal(1);
  });
});
