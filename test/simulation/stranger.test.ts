/** A stranger at all ports of a simulated cluster, and messages of slaves that come a second time. */
import { expect } from 'chai';

import { slaveId } from '../../src/common/ids.ts';
import { registrationClaim } from '../../src/common/message/claims.ts';
import type { Fault } from './fault-kinds.ts';
import { planOf } from './plan.ts';
import { signedBy } from './signatures.ts';
import { complaintOf, Trial } from './trial.ts';
import { QUIET } from './weather.ts';

const VISITED_MS = 4_500;

const faults: readonly Fault[] = [
  { at: 3_500, kind: 'stranger', slave: 1, other: 2, ms: 3_000 },
  { at: 3_500, kind: 'stranger', slave: 3, other: 1, ms: 3_000 },
  { at: 3_500, kind: 'repeat', slave: 2, other: 1, ms: 3_000 },
];

const trial = (): Trial => {
  const choice = { replication: 'successor', slaves: 3, replicas: 2, weather: QUIET } as const;
  return new Trial({ ...planOf(1, { ...choice, troubledMs: 3_000 }), faults });
};

describe('a stranger at the ports of a simulated cluster', () => {
  it('speaks for nobody, and costs no slave its place', () => {
    const visited = trial();
    visited.runTo(Infinity);
    expect(complaintOf(visited.outcome())).to.equal(undefined);
    expect(visited.cluster.control.forged).to.be.above(40);
    expect([...visited.cluster.coordination.state.view.slaves.keys()]).to.have.members(['s1', 's2', 's3']);
  });

  it('is noticed if it gets in', () => {
    const { cluster, ...visited } = withCluster();
    const slave = cluster.slaves.get(slaveId('s1'));
    if (slave === undefined) throw new Error('there is an s1');
    const store = cluster.stranger.newStore();
    // It has the address of a slave, so it can be reached.
    const itself = { ...slave.registration(), slave: slaveId('x'), store, host: slave.id };
    const registration = cluster.stranger.withVoter(itself);
    const proof = signedBy(store, registrationClaim(registration)).toString('base64');
    cluster.control.tellAsStranger(cluster.control.openForStranger(), { ...registration, proof });
    expect(visited.end()).to.contain('a stranger that nobody can reach is in the cluster as x');
  });

  it('is noticed if a slave dies of it', () => {
    const { cluster, ...visited } = withCluster();
    const slave = cluster.slaves.get(slaveId('s1'));
    if (slave !== undefined) cluster.crashSlave(slave);
    expect(visited.end()).to.contain('nothing was done to the slaves, but 1 died');
  });
});

function withCluster(): { readonly cluster: Trial['cluster']; readonly end: () => string } {
  const visited = trial();
  visited.runTo(VISITED_MS);
  return {
    cluster: visited.cluster,
    end: () => {
      visited.runTo(Infinity);
      return complaintOf(visited.outcome()) ?? '';
    },
  };
}
