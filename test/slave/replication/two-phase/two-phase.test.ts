/** What an owner answers when all members vote. */
import { expect } from 'chai';

import { threeSlaves } from '../../../support/fakes/chain-bench.ts';
import { exchange, K1 } from '../../../support/fakes/slave-bench.ts';

describe('an owner in two phases', () => {
  it('answers whoever reads an expired key as soon as all members have removed it', () => {
    const slaves = threeSlaves('two-phase');
    const [a] = slaves;
    a.ask(`SET ${K1} x PX 50`);
    exchange(slaves);
    a.wait(100);
    const [ticket = 0] = a.ask(`EXISTS ${K1}`);
    expect([a.replica.log.end.seq, a.answers.has(ticket)]).to.deep.equal([2, false]);
    exchange(slaves);
    expect(a.answers.get(ticket)).to.equal('0');
  });
});
