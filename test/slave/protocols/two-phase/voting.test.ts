/** The vote before a write: nothing is logged unless all members agree. */
import { expect } from 'chai';

import { epoch } from '../../../../src/common/ids.ts';
import { pass, readAt, threeSlaves } from '../../../support/fakes/chain-bench.ts';
import { exchange, K1, K2, type SlaveBench } from '../../../support/fakes/slave-bench.ts';

/** The owner asks, and these answer. */
function vote(owner: SlaveBench, ...members: readonly SlaveBench[]): void {
  for (const member of members) {
    pass(owner, member);
    pass(member, owner);
  }
}

const logged = ({ replica }: SlaveBench): number => replica.log.end.seq;

describe('a vote', () => {
  it('comes before the log: a write is logged when all members have said yes', () => {
    const [a, b, c] = threeSlaves('two-phase');
    const [ticket = 0] = a.ask(`SET ${K1} x`);
    expect(a.sentOf('vote-request')).to.have.length(2);
    vote(a, b);
    expect(logged(a)).to.equal(0);
    vote(a, c);
    expect(logged(a)).to.equal(1);
    exchange([a, b, c]);
    expect(a.replies.get(ticket)).to.equal('OK');
  });

  it('is one for all writes that came during the last one', () => {
    const [a, b, c] = threeSlaves('two-phase');
    a.ask(`SET ${K1} x`);
    a.wait(1);
    a.ask(`SET ${K1} y`);
    a.ask(`SET ${K2} z`);
    expect(a.sentOf('vote-request', 'b')).to.have.length(1);
    vote(a, b, c);
    expect([logged(a), a.sentOf('vote-request', 'b').length]).to.deep.equal([1, 1]);
    vote(a, b, c);
    expect(logged(a)).to.equal(2);
    expect([...a.replica.prepared]).to.have.length(2);
  });

  it('is asked for again if it was lost, and counts however late it comes', () => {
    const [a, b, c] = threeSlaves('two-phase');
    a.ask(`SET ${K1} x`);
    vote(a, c);
    const [first] = a.sentOf('vote-request', 'b');
    a.sent = [];
    a.wait(60);
    a.tick();
    expect(a.sentOf('vote-request')).to.deep.equal([first]);
    vote(a, b);
    expect(logged(a)).to.equal(1);
  });

  it('does not count for a later request, nor under another epoch (V2)', () => {
    const [a, b, c] = threeSlaves('two-phase');
    a.ask(`SET ${K1} x`);
    pass(a, b);
    const old = b.lastSent('vote');
    vote(a, b, c);
    a.wait(1);
    a.ask(`SET ${K1} y`);
    vote(a, c);
    a.from('b', old);
    a.from('b', { kind: 'vote', items: old.items.map((item) => ({ ...item, epoch: epoch(9), number: 2 })) });
    expect(logged(a)).to.equal(1);
    vote(a, b);
    expect(logged(a)).to.equal(2);
  });
});

type Objection = Parameters<SlaveBench['feed']>[0];

describe('a member that objects', () => {
  const outcomeOf = (objection: Objection, text: string) => {
    const [a, b, c] = threeSlaves('two-phase');
    const [first = 0] = a.ask(`SET ${K1} x`);
    vote(a, b, c);
    exchange([a, b, c]);
    expect(a.replies.get(first)).to.equal('OK');
    a.wait(1);
    c.feed(objection);
    const [ticket = 0] = a.ask(text);
    vote(a, b, c);
    exchange([a, b, c]);
    return [String(a.replies.get(ticket)), logged(a)];
  };

  it('for lack of space prevents what needs space', () => {
    const [reply, end] = outcomeOf({ kind: 'space', isLow: true }, `SET ${K1} y`);
    expect(reply).to.equal('ABORTED');
    expect(end).to.equal(1);
  });

  it('for lack of space lets deletes pass', () => {
    expect(outcomeOf({ kind: 'space', isLow: true }, `DEL ${K1}`)).to.deep.equal(['1', 2]);
  });

  it('by a veto prevents everything', () => {
    const [reply, end] = outcomeOf({ kind: 'control', message: { kind: 'veto', isOn: true } }, `DEL ${K1}`);
    expect(reply).to.equal('ABORTED');
    expect(end).to.equal(1);
  });
});

describe('a strong read at a follower', () => {
  it('asks the owner while a write is on its way, and is answered at once when none is (V5)', () => {
    const [a, b, c] = threeSlaves('two-phase');
    a.ask(`SET ${K1} x`);
    vote(a, b, c);
    pass(a, b);
    const during = readAt(b, K1);
    expect(b.sentOf('query', 'a')).to.have.length(1);
    exchange([a, b, c]);
    // The owner did not know yet that the write is committed.
    expect(during()).to.equal('(absent)');
    expect(readAt(b, K1)()).to.equal('x');
  });
});
