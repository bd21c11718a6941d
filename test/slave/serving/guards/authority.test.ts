/** Who may be answered when promises have run out, and when a partition is closed. */
import { expect } from 'chai';

import { instant } from '../../../../src/common/time.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  P,
  SETTINGS,
  type SlaveBench,
} from '../../../support/fakes/slave-bench.ts';

/** Owner and copy, whose promises to each other have run out. */
function lapsed(names = 'ab'): readonly SlaveBench[] {
  const benches = cluster(configuration(3, names), {}, names);
  for (const bench of benches) bench.wait(1_000);
  return benches;
}

const named = (benches: readonly SlaveBench[], name: string): SlaveBench => {
  const bench = benches.find((one) => one.name === name);
  if (bench === undefined) throw new Error(`there is no ${name}`);
  return bench;
};

/** The replies so far, in the order of the tickets. */
const heard = (bench: SlaveBench, tickets: readonly number[]): readonly (string | undefined)[] =>
  tickets.map((ticket) => bench.replies.get(ticket));

describe('an owner whose promises have run out', () => {
  it('asks the other members at once, and answers when they have (P4)', () => {
    const benches = lapsed();
    const a = named(benches, 'a');
    const tickets = a.ask(`SET ${K1} x`, `GET ${K1}`);
    expect(heard(a, tickets)).to.deep.equal([undefined, undefined]);
    exchange(benches);
    expect(heard(a, tickets)).to.deep.equal(['OK', 'x']);
  });

  it('answers also where every reply takes longer than a promise lasts', () => {
    const benches = lapsed();
    const [a, b] = [named(benches, 'a'), named(benches, 'b')];
    const tickets = a.ask(`GET ${K1}`);
    const asked = a.sent.splice(0);
    for (const bench of benches) bench.wait(700);
    for (const { message } of asked) b.from('a', message);
    for (const { message } of b.sent.splice(0)) a.from('b', message);
    expect(a.replica.authorityUntil).to.be.below(a.now);
    expect(heard(a, tickets)).to.deep.equal(['(absent)']);
  });

  it('does not count a reply to what it asked before the request came', () => {
    const benches = lapsed();
    const [a, b] = [named(benches, 'a'), named(benches, 'b')];
    a.ask(`GET ${K1}`);
    const asked = a.sent.splice(0);
    for (const bench of benches) bench.wait(700);
    const tickets = a.ask(`GET ${K1}`);
    for (const { message } of asked) b.from('a', message);
    for (const { message } of b.sent.splice(0)) a.from('b', message);
    expect(heard(a, tickets)).to.deep.equal([undefined]);
  });

  it('needs the replies of all, not of most', () => {
    const benches = lapsed('abc');
    const a = named(benches, 'a');
    const tickets = a.ask(`GET ${K1}`);
    exchange(benches, (from) => from === 'c');
    expect(heard(a, tickets)).to.deep.equal([undefined]);
    for (const bench of benches) bench.wait(60);
    a.tick();
    exchange(benches);
    expect(heard(a, tickets)).to.deep.equal(['(absent)']);
  });

  it('hands over without doing anything when it is fenced meanwhile', () => {
    const [a] = lapsed();
    if (a === undefined) return;
    const tickets = a.ask(`SET ${K1} x`);
    a.fence(7);
    expect(heard(a, tickets)).to.deep.equal(['TRYAGAIN']);
    expect(a.replica.log.end.seq).to.equal(0);
  });
});

describe('an owner that is fenced because another member is gone', () => {
  function fenced(): SlaveBench {
    const a = named(cluster(configuration(3, 'ab'), {}, 'ab'), 'a');
    a.fence(7);
    a.persist();
    a.told = [];
    return a;
  }

  const confirm = (bench: SlaveBench, askedAt: number, isStillOwner = true): void =>
    bench.control({
      kind: 'confirmed',
      askedAt: instant(askedAt),
      partitions: isStillOwner ? [P] : [],
    });

  it('goes on reading when the coordination server says that nobody else owns the partition (P7)', () => {
    const a = fenced();
    const tickets = a.ask(`GET ${K1}`);
    expect(a.toldOf('confirm')).to.deep.equal([{ kind: 'confirm', askedAt: a.now, partitions: [P] }]);
    confirm(a, a.now);
    expect(heard(a, tickets)).to.deep.equal(['(absent)']);
  });

  it('writes nothing meanwhile', () => {
    const a = fenced();
    confirm(a, a.now);
    expect(a.run(`SET ${K1} x`)).to.equal('TRYAGAIN');
  });

  it('does not read on the reply to an older question, nor when somebody else is the owner', () => {
    const a = fenced();
    const before = a.now;
    a.wait(1);
    const tickets = a.ask(`GET ${K1}`);
    confirm(a, before);
    confirm(a, a.now, false);
    expect(heard(a, tickets)).to.deep.equal([undefined]);
  });

  it('reads nothing when it was never open: others may have been told more than it knows', () => {
    const benches = cluster(configuration(3, 'ba'), {}, 'ab');
    const a = named(benches, 'a');
    a.fence(7);
    a.announce(configuration(7, 'ab'));
    confirm(a, a.now);
    expect(a.run(`GET ${K1}`)).to.equal('TRYAGAIN');
  });
});

describe('the head of a chain that is fenced, and left alone', () => {
  it('does not read what is not settled: the tail may have shown more than the head knows', () => {
    const settings = { ...SETTINGS, replication: 'chain' } as const;
    const [a, b] = cluster(configuration(3, 'ab'), { settings }, 'ab');
    if (a === undefined || b === undefined) return;
    a.ask(`SET ${K1} x`);
    a.persist();
    // The tail has it, and its message never arrives.
    for (const { message } of a.sent.splice(0)) b.from('a', message);
    b.persist();
    a.fence(7);
    a.persist();
    a.announce(configuration(7, 'a'));
    const tickets = a.ask(`GET ${K1}`);
    a.control({ kind: 'confirmed', askedAt: instant(a.now), partitions: [P] });
    expect(heard(a, tickets)).to.deep.equal([undefined]);
    a.persist();
    expect(heard(a, tickets)).to.deep.equal(['x']);
  });
});
