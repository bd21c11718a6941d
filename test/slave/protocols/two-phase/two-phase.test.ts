/** What an owner answers when all members vote. */
import { expect } from 'chai';

import { instant } from '../../../../src/common/time.ts';
import { mayReadHere } from '../../../../src/slave/serving/guards/authority.ts';
import { renewLeases, threeSlaves } from '../../../support/fakes/chain-bench.ts';
import { exchange, K1, P } from '../../../support/fakes/slave-bench.ts';

describe('an owner in two phases', () => {
  it('answers whoever reads an expired key as soon as all members have removed it', () => {
    const slaves = threeSlaves('two-phase');
    const [a] = slaves;
    a.ask(`SET ${K1} x PX 50`);
    exchange(slaves);
    a.wait(100);
    const [ticket = 0] = a.ask(`EXISTS ${K1}`);
    expect([a.replica.log.end.seq, a.replies.has(ticket)]).to.deep.equal([2, false]);
    exchange(slaves);
    expect(a.replies.get(ticket)).to.equal('0');
  });
});

describe('a follower in two phases', () => {
  it("answers reads on the leases of all other members, and not on the owner's alone (V5)", () => {
    const slaves = threeSlaves('two-phase');
    const [a, b] = slaves;
    const mayRead = (): boolean => mayReadHere(b.state, P, instant(b.now));
    for (const slave of slaves) slave.wait(10_000);
    renewLeases([a, b]);
    expect(b.replica.peers.get(a.name).heldUntil).to.be.above(b.now);
    expect(mayRead()).to.equal(false);
    renewLeases(slaves);
    expect(mayRead()).to.equal(true);
  });
});
