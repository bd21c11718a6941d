/** A chain: a write goes down it one disk after the other, and is history when the acknowledgement has come back up. */
import { expect } from 'chai';

import { chainOfThree, pass, renewLeases } from '../../../support/fakes/chain-bench.ts';
import { configuration, exchange, K1, K2, type SlaveBench } from '../../../support/fakes/slave-bench.ts';

const committed = (...benches: readonly SlaveBench[]): readonly number[] =>
  benches.map(({ replica }) => replica.committed);

describe('a write in a chain', () => {
  it('goes on from a node when its disk has it, to the next one alone', () => {
    const [a, b, c] = chainOfThree();
    a.ask(`SET ${K1} x`);
    expect(a.sentOf('append')).to.deep.equal([]);
    a.persist();
    expect(a.sentOf('append', 'b')).to.have.length(1);
    expect(a.sentOf('append', 'c')).to.deep.equal([]);
    pass(a, b);
    expect(b.sentOf('append')).to.deep.equal([]);
    b.persist();
    expect(b.sentOf('append', 'c')).to.have.length(1);
    pass(b, c);
    expect(committed(a, b, c)).to.deep.equal([0, 0, 0]);
  });

  it('is history at the tail first, and answered when the head has heard of it', () => {
    const [a, b, c] = chainOfThree();
    const [ticket = 0] = a.ask(`SET ${K1} x`);
    a.persist();
    pass(a, b);
    b.persist();
    pass(b, c);
    c.persist();
    expect(committed(a, b, c)).to.deep.equal([0, 0, 1]);
    pass(c, b);
    expect(committed(a, b, c)).to.deep.equal([0, 1, 1]);
    expect(a.replies.get(ticket)).to.equal(undefined);
    pass(b, a);
    expect(a.replies.get(ticket)).to.equal('OK');
  });

  it('of one turn makes one frame on each link, whatever is in it', () => {
    const [a, b] = chainOfThree();
    a.ask(`SET ${K1} x`, `SET ${K2} y`, `SET ${K1} z`);
    a.persist();
    expect(a.sentOf('append')).to.have.length(1);
    pass(a, b);
    b.persist();
    expect(b.sentOf('append')).to.have.length(1);
  });
});

describe('a chain that breaks', () => {
  it('in the middle: its predecessor sends the next one what that has not seen', () => {
    const [a, b, c] = chainOfThree();
    const [first = 0] = a.ask(`SET ${K1} x`);
    a.persist();
    pass(a, b);
    b.persist();
    // b has it and is gone before it has told anybody.
    for (const bench of [a, c]) bench.fence(4);
    exchange([a, c]);
    for (const bench of [a, c]) bench.announce(configuration(4, 'ac'));
    exchange([a, c]);
    expect(a.replies.get(first)).to.equal('OK');
    expect(committed(a, c)).to.deep.equal([1, 1]);
  });

  it('at the tail: the one before it is the tail, and acknowledges what it holds', () => {
    const [a, b] = chainOfThree();
    const [first = 0] = a.ask(`SET ${K1} x`);
    exchange([a, b]);
    expect(a.replies.get(first)).to.equal(undefined);
    for (const bench of [a, b]) bench.fence(4);
    exchange([a, b]);
    for (const bench of [a, b]) bench.announce(configuration(4, 'ab'));
    exchange([a, b]);
    expect(a.replies.get(first)).to.equal('OK');
  });

  it('at the head: what it had sent on is history, what it had not is gone', () => {
    const [a, b, c] = chainOfThree();
    a.ask(`SET ${K1} sent`);
    a.persist();
    pass(a, b);
    a.ask(`SET ${K2} kept`);
    a.persist();
    for (const bench of [b, c]) bench.fence(4);
    exchange([b, c]);
    for (const bench of [b, c]) bench.announce(configuration(4, 'bc'));
    exchange([b, c]);
    renewLeases([b, c]);
    expect(b.run(`GET ${K1}`)).to.equal('sent');
    expect(b.run(`GET ${K2}`)).to.equal('(absent)');
  });

  it('for a moment: a frame that was lost is sent again, and its order kept', () => {
    const [a, b, c] = chainOfThree();
    a.ask(`SET ${K1} x`);
    a.persist();
    a.sent = [];
    const [second = 0] = a.ask(`SET ${K1} y`);
    exchange([a, b, c]);
    expect(a.replies.get(second)).to.equal('OK');
    expect(committed(a, b, c)).to.deep.equal([2, 2, 2]);
  });

  it('and says so again when the acknowledgement was lost', () => {
    const [a, b, c] = chainOfThree();
    const [ticket = 0] = a.ask(`SET ${K1} x`);
    exchange([a, b, c], (from, { message }) => from === 'b' && message.kind === 'ack');
    expect(a.replies.get(ticket)).to.equal(undefined);
    renewLeases([a, b, c]);
    for (let round = 0; round < 4; round += 1) {
      for (const bench of [a, b, c]) {
        bench.wait(200);
        bench.tick();
      }
      exchange([a, b, c]);
    }
    expect(a.replies.get(ticket)).to.equal('OK');
  });
});
