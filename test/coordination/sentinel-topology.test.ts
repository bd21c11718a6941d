/** Whom a coordination server names as the master. */
import { expect } from 'chai';

import {
  gatewaySentinelTopologyOf,
  type Knowledge,
  sentinelTopologyOf,
  type Situation,
} from '../../src/coordination/sentinel-topology.ts';
import { viewWith } from '../support/topologies.ts';

describe('the master that a coordination server names', () => {
  const slaves = { a: { arrival: 2 }, b: { arrival: 1 } };
  const known: Knowledge = {
    view: viewWith('a b', slaves),
    leader: { host: 'leader', port: 7000 },
    others: [{ host: 'other', port: 7000 }],
    isAlone: false,
  };
  const plain: Situation = { host: '0.0.0.0', advertise: undefined, isBeside: false };

  function masterOf(knowledge: Partial<Knowledge>, situation: Partial<Situation> = {}): string | undefined {
    const topology = sentinelTopologyOf({ ...known, ...knowledge }, { ...plain, ...situation });
    return topology?.isHostDialled === true ? 'as dialled' : topology?.master.host;
  }

  it('is the gateway of the leader', () => {
    expect(masterOf({})).to.equal('leader');
  });

  it('is the owner in piazza-server, with any protocol', () => {
    expect(masterOf({}, { isBeside: true })).to.equal('a');
    expect(masterOf({ view: viewWith('a b', slaves, 'raft') }, { isBeside: true })).to.equal('a');
  });

  it('is the slave that the slaves name, where they are gateways', () => {
    const view = viewWith('a b', slaves, 'raft');
    expect(masterOf({ view })).to.equal('b');
    const sentinels = gatewaySentinelTopologyOf({ ...known, view }, plain)?.sentinels;
    expect(sentinels?.map(({ host }) => host)).to.deep.equal(['other', 'b', 'a']);
  });

  it('is no slave that only this machine can reach, if others can reach this server', () => {
    const view = viewWith('a', { a: { host: '127.0.0.1' } }, 'raft');
    expect(masterOf({ view })).to.equal('leader');
    expect(masterOf({ view }, { host: '127.0.0.1' })).to.equal('127.0.0.1');
  });

  it('has the host that was dialled if it is on this machine, unless another is advertised', () => {
    expect(masterOf({ isAlone: true })).to.equal('as dialled');
    expect(masterOf({ isAlone: true }, { isBeside: true })).to.equal('as dialled');
    expect(masterOf({ leader: { host: '127.0.0.1', port: 7100 } })).to.equal('as dialled');
    expect(masterOf({ isAlone: true }, { advertise: 'leader' })).to.equal('leader');
  });
});
