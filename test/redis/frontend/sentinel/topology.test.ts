/** Who is the master in a view. */
import { expect } from 'chai';

import { slaveId } from '../../../../src/common/ids.ts';
import { ownerTopologyOf, slaveTopologyOf } from '../../../../src/redis/frontend/sentinel/topology.ts';
import { topologyOf, viewWith } from '../../../support/topologies.ts';

describe('the topology of one Redis', () => {
  it('has the owner as the master, and the ports for reads of the other members as replicas', () => {
    const view = viewWith('b c a', { a: { stage: 'dead' }, b: { stage: 'suspect' }, c: {}, d: {} });
    expect(ownerTopologyOf(view, [])).to.deep.equal(topologyOf('b? c a!'));
  });

  it('is not known before there is an owner', () => {
    expect(ownerTopologyOf(viewWith('', { a: {} }), [])).to.equal(undefined);
  });
});

describe('the topology where every slave is a gateway', () => {
  const slaves = { a: { arrival: 4 }, b: { arrival: 2 }, c: { arrival: 3 } };
  const masterAt = (self: string, view = viewWith('a b c', slaves), unreached = ''): string | undefined =>
    slaveTopologyOf(view, slaveId(self), (slave) => slave !== unreached)?.master.host;

  it('has the one that came first as the master, at all of them', () => {
    expect(['a', 'b', 'c'].map((self) => masterAt(self))).to.deep.equal(['b', 'b', 'b']);
  });

  it('has the next when that is dead, or cannot be reached', () => {
    expect(masterAt('a', viewWith('a c', { ...slaves, b: { arrival: 2, stage: 'dead' } }))).to.equal('c');
    expect(masterAt('a', undefined, 'b')).to.equal('c');
  });

  it('goes by their names among those that an earlier version has registered', () => {
    expect(masterAt('a', viewWith('a b c', { a: { arrival: 1 }, c: {}, b: {} }))).to.equal('b');
  });

  it('has the others as Sentinels', () => {
    const topology = slaveTopologyOf(viewWith('a b c', slaves), slaveId('c'), () => true);
    expect(topology?.sentinels.map(({ host }) => host)).to.deep.equal(['b', 'a']);
  });
});
