/** Reads at every node of a chain: what is settled here is answered here, of the rest the tail knows how far it is. */
import { expect } from 'chai';

import { epoch, key, partition } from '../../../src/common/ids.ts';
import { chainOfThree, pass, readAt, renewLeases } from '../../support/fakes/chain-bench.ts';
import { configuration, exchange, K1, K2, P } from '../../support/fakes/slave-bench.ts';

/** All have the old value; the new one has come to the second node, and is not on its disk yet. */
function chainThatRenews(): ReturnType<typeof chainOfThree> {
  const chain = chainOfThree();
  const [a, b] = chain;
  a.ask(`SET ${K1} old`);
  exchange(chain);
  a.ask(`SET ${K1} new`);
  a.persist();
  pass(a, b);
  return chain;
}

describe('a read in a chain', () => {
  it('of a key that is settled is answered at every node, and asks nobody', () => {
    const chain = chainOfThree();
    const [a] = chain;
    a.ask(`SET ${K1} x`);
    exchange(chain);
    for (const bench of chain) {
      expect(readAt(bench, K1)()).to.equal('x');
      expect(bench.sentOf('query')).to.deep.equal([]);
    }
  });

  it('by a script, of a key that its command does not name, is left to the head', () => {
    const [, b] = chainThatRenews();
    const replies = [K1, K2].map((name) => {
      const script = `EVAL_RO return(redis.call('get','${name}')) 1 ${K2}`;
      const request = b.request(script, { isAtFollower: true, keys: [key(Buffer.from(K2))] });
      b.feed({ kind: 'requests', requests: [request] });
      return b.replies.get(request.ticket);
    });
    expect(replies).to.deep.equal(['MOVED', '(absent)']);
  });

  it('of one that is not is answered as the tail has it: old as long as the tail has not got the new one', () => {
    const [, b, c] = chainThatRenews();
    const early = readAt(b, K1);
    expect(early()).to.equal(undefined);
    pass(b, c);
    pass(c, b);
    expect(early()).to.equal('old');
    b.persist();
    pass(b, c);
    c.persist();
    c.sent = [];
    const late = readAt(b, K1);
    pass(b, c);
    pass(c, b);
    expect(late()).to.equal('new');
  });

  it('is not answered by what the tail said before it came', () => {
    const [, b] = chainThatRenews();
    b.persist();
    const first = readAt(b, K1);
    const told = { partition: P, epoch: epoch(3), committed: 1 };
    const askedAt = b.now;
    b.wait(1);
    const second = readAt(b, K1);
    b.from('c', { kind: 'version', echo: askedAt, items: [told] });
    expect([first(), second()]).to.deep.equal(['old', undefined]);
  });

  it('asks once for all that a turn brings', () => {
    const [a, b] = chainOfThree();
    a.ask(`SET ${K1} x`, `SET ${K2} y`);
    a.persist();
    pass(a, b);
    b.persist();
    b.sent = [];
    const requests = [K1, K2, K1].map((name) => b.request(`GET ${name}`, { isAtFollower: true }));
    b.feed({ kind: 'requests', requests });
    expect(b.sentOf('query').map(({ items }) => items)).to.deep.equal([[{ partition: P, epoch: 3 }]]);
  });

  it('sees what its own connection wrote before it, and nothing that it wrote after', () => {
    const [a, b, c] = chainOfThree();
    a.ask(`SET ${K1} first`);
    exchange([a, b, c]);
    const read = a.request(`GET ${K1}`, { isBehind: true });
    const [set, get, later] = [a.request(`SET ${K1} second`), read, a.request(`SET ${K1} third`)];
    a.feed({ kind: 'requests', requests: [set, get, later] });
    exchange([a, b, c]);
    expect(a.replies.get(get.ticket)).to.equal('second');
  });

  it('needs the promises of all other members, not the owner alone', () => {
    const [a, b, c] = chainOfThree();
    a.ask(`SET ${K1} x`);
    exchange([a, b, c]);
    for (const bench of [a, b, c]) bench.wait(600);
    expect(readAt(b, K1)()).to.equal('MOVED');
    renewLeases([a, b]);
    expect(readAt(b, K1)()).to.equal('MOVED');
    renewLeases([a, b, c]);
    expect(readAt(b, K1)()).to.equal('x');
  });

  it('at a tail that has just caught up waits until it holds that durably: others may have told of it', () => {
    const [a, b, c] = chainOfThree();
    a.ask(`SET ${K1} x`);
    exchange([a, b, c]);
    // Its process is gone, and with it what it knew to be history; its log is not.
    const again = c.restart();
    again.register(configuration(3, 'abc'));
    again.open('a', 'b');
    for (const bench of [a, b]) bench.open('c');
    pass(b, again);
    again.persist();
    pass(again, b);
    again.control({ kind: 'fence', epoch: epoch(9), partitions: [partition(1)] });
    pass(b, again);
    expect(again.picture).to.include({ isInSync: true, committed: 0 });
    renewLeases([a, b, again]);
    const read = readAt(again, K1);
    expect(read()).to.equal(undefined);
    again.persist();
    expect(read()).to.equal('x');
  });

  it('of a key whose time is over at a follower is for the owner to answer (W4)', () => {
    const [a, b, c] = chainOfThree();
    a.ask(`SET ${K1} x PX 50`);
    exchange([a, b, c]);
    for (const bench of [a, b, c]) bench.wait(100);
    expect(readAt(b, K1)()).to.equal('MOVED');
    expect(b.sentOf('append')).to.deep.equal([]);
  });

  it('that the tail does not answer is asked again, and given up when its time is over', () => {
    const [a, b] = chainOfThree();
    a.ask(`SET ${K1} x`);
    a.persist();
    pass(a, b);
    b.persist();
    b.sent = [];
    const read = readAt(b, K1);
    b.wait(60);
    b.tick();
    expect(b.sentOf('query', 'c')).to.have.length(2);
    b.wait(3_000);
    b.tick();
    expect(read()).to.equal('CLUSTERDOWN');
  });
});
