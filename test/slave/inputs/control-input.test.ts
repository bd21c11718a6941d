/** What the coordination server says, at a slave: it may come twice, late, or beside a probe that told the same. */
import { expect } from 'chai';

import { epoch, partition } from '../../../src/common/ids.ts';
import { slotOf } from '../../../src/common/slot.ts';
import { instant } from '../../../src/common/time.ts';
import { refusalOf } from '../../../src/slave/serving/guards/authority.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  K3,
  P,
  SETTINGS,
  SlaveBench,
} from '../../support/fakes/slave-bench.ts';

const NEVER = { epoch: epoch(0), members: [], ownerNonce: '' };

describe('a slave that is welcomed', () => {
  it('takes the settings of its cluster', () => {
    const bench = new SlaveBench('a', {
      settings: { ...SETTINGS, leaseMs: 321, requestTimeoutMs: 7, minCopies: 2 },
    });
    bench.register(NEVER);
    expect(bench.state.host).to.include({ leaseMs: 321, requestTimeoutMs: 7, minCopies: 2 });
    expect(bench.state.isRegistered).to.equal(true);
  });

  it('tells again what it serves: a coordination server that was away does not know', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    a.register(configuration(3, 'a'));
    expect(a.toldOf('serving')).to.deep.equal([{ kind: 'serving', items: [{ partition: P, epoch: 3 }] }]);
  });

  it('tells of a larger list that it has adopted and the view does not know', () => {
    const [a, c] = cluster(configuration(3, 'a'), {}, 'ac') as [SlaveBench, SlaveBench];
    a.control({
      kind: 'grow',
      epoch: epoch(4),
      partition: P,
      base: epoch(3),
      members: configuration(4, 'ac').members,
      ownerNonce: 'a.1',
    });
    exchange([a, c]);
    a.told = [];
    a.register(configuration(3, 'a'));
    expect(a.toldOf('grown').map((told) => told.configuration.epoch)).to.deep.equal([4]);
    expect(a.replica.configuration.epoch, 'and it goes on under it').to.equal(4);
  });

  it('has the users before it serves anybody, and confirms them now and whenever they change', () => {
    const bench = new SlaveBench('a');
    const hears = (version: number, ...lines: readonly string[]): void => {
      bench.control({ kind: 'users', version, lines });
      expect(bench.effects.findLast(({ kind }) => kind === 'users')).to.deep.equal({ kind: 'users', lines });
    };
    hears(4, 'user a on');
    bench.register(configuration(3, 'a'));
    expect(bench.toldOf('users-heard').at(-1)).to.deep.equal({ kind: 'users-heard', version: 4 });
    hears(5, 'user a off');
    expect(bench.toldOf('users-heard').at(-1)).to.deep.equal({ kind: 'users-heard', version: 5 });
  });

  it('goes by the libraries that come with the users, and keeps those that stay the same', () => {
    const bench = new SlaveBench('a');
    const { scripts } = bench.state.config;
    const textOf = (name: string): string =>
      `#!lua name=${name}\nredis.register_function('${name}', function() end)`;
    const hears = (...names: readonly string[]): void =>
      bench.control({ kind: 'users', version: 1, lines: [], libraries: names.map(textOf) });
    hears('one', 'two');
    const before = scripts.libraries.functionNamed('two');
    hears('two');
    expect(scripts.libraries.functionNamed('one')).to.equal(undefined);
    expect(scripts.libraries.functionNamed('two')).to.equal(before).and.not.to.equal(undefined);
  });

  it('does nothing with partitions that are not its own', () => {
    const bench = new SlaveBench('c');
    bench.register(configuration(3, 'ab'));
    expect(bench.state.replicas[P]).to.equal(undefined);
    expect(bench.pending).to.equal(0);
  });

  it('hears nothing of a view before it was welcomed', () => {
    const bench = new SlaveBench('a');
    bench.announce(configuration(3, 'a'));
    bench.fence(4);
    expect(bench.effects).to.deep.equal([]);
  });
});

describe('an announced configuration', () => {
  it('makes the start that it names the owner, and no other (F5)', () => {
    const bench = new SlaveBench('a', { boot: 2 });
    bench.register(configuration(3, 'a', 'a.1'));
    expect(bench.picture).to.include({ role: 'owner', phase: 'closed' });
    bench.announce(configuration(4, 'a', 'a.2'));
    bench.persist();
    expect(bench.picture.phase).to.equal('open');
  });

  it('opens its owner only when the hard state is durable', () => {
    const bench = new SlaveBench('a');
    bench.control({
      kind: 'registered',
      clusterId: 'c'.repeat(32),
      view: {
        epoch: epoch(9),
        settings: SETTINGS,
        slaves: [],
        configurations: [configuration(3, 'a'), NEVER],
      },
    });
    expect(bench.picture.phase).to.equal('closed');
    bench.persist();
    expect(bench.picture.phase).to.equal('open');
  });

  it('that was overtaken by a fence before its hard state was durable opens nothing', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    a.announce(configuration(5, 'a'));
    a.fence(6);
    a.persist();
    expect(a.picture.phase).to.equal('closed');
    expect(a.replica.fence).to.equal(6);
  });

  it('that is older than what was adopted moves nothing, with this slave or without it', () => {
    const [a] = cluster(configuration(5, 'a'), {}, 'a') as [SlaveBench];
    a.run(`SET ${K1} x`);
    a.announce(configuration(4, 'ab'));
    a.announce(configuration(4, 'b'));
    expect(a.run(`GET ${K1}`)).to.equal('x');
  });

  it('of a fence is taken up by those who were fenced with its number', () => {
    const [a, b] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    for (const bench of [a, b]) bench.fence(4);
    exchange([a, b]);
    for (const bench of [a, b]) bench.announce(configuration(4, 'ba'));
    exchange([a, b]);
    expect([a.picture.role, b.picture.role, b.picture.phase]).to.deep.equal(['follower', 'owner', 'open']);
  });
});

describe('a fence of many partitions', () => {
  it('is answered in one message, once all of it is durable', () => {
    const bench = new SlaveBench('a');
    bench.register(NEVER);
    bench.control({ kind: 'fence', epoch: epoch(4), partitions: [0, 1].map(partition) });
    expect(bench.told).to.deep.equal([]);
    bench.persist();
    expect(
      bench.toldOf('fenced').map(({ answers }) => answers.map((reply) => reply.partition)),
    ).to.deep.equal([[0, 1]]);
  });

  it('leaves out what is beyond this cluster', () => {
    const bench = new SlaveBench('a');
    bench.register(NEVER);
    bench.control({ kind: 'fence', epoch: epoch(4), partitions: [partition(9)] });
    bench.persist();
    expect(bench.told).to.deep.equal([]);
  });

  it('that comes too late is answered with what was persisted since (N4)', () => {
    const bench = new SlaveBench('a');
    bench.register(NEVER);
    bench.fence(9);
    bench.persist();
    bench.fence(4);
    bench.persist();
    expect(bench.toldOf('outdated')).to.deep.equal([{ kind: 'outdated', partition: P, epoch: 9 }]);
    expect(bench.toldOf('fenced')).to.have.length(1);
  });
});

/** As in `coordination.ts`: the time that an owner has to finish what is under way. */
const QUIESCE_MS = 1_000;

function quiesce(bench: SlaveBench, number: number): void {
  bench.control({ kind: 'calm', epoch: epoch(number), partitions: [P] });
}

const fencedAs = (bench: SlaveBench): readonly number[] => bench.toldOf('fenced').map((told) => told.epoch);

/** An owner with a write under way that its follower has not acknowledged, and which is to be quiesced. */
function quiescing(): { readonly a: SlaveBench; readonly b: SlaveBench; readonly underWay: number } {
  const [a, b] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
  const [underWay = 0] = a.ask(`SET ${K1} one`);
  a.persist();
  quiesce(a, 4);
  a.persist();
  return { a, b, underWay };
}

const mayRead = (bench: SlaveBench): boolean =>
  refusalOf(bench.state, { partition: P, slot: slotOf(K1) }, instant(bench.now)) === undefined;

describe('an owner that is to be handed over', () => {
  it('finishes what is under way, and is fenced then', () => {
    const { a, b, underWay } = quiescing();
    expect(fencedAs(a)).to.deep.equal([]);
    exchange([a, b]);
    expect(a.replies.get(underWay)).to.equal('OK');
    expect([mayRead(a), a.state.nextTick], 'its last replies still have leases').to.deep.equal([true, a.now]);
    a.tick();
    a.persist();
    expect(fencedAs(a)).to.deep.equal([4]);
    expect(a.toldOf('fenced')[0]?.answers[0]?.end).to.deep.equal({ epoch: 3, seq: 1 });
    expect(a.picture).to.include({ fence: 4, phase: 'closed' });
  });

  it('is fenced at once where nothing is under way', () => {
    const [a] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench];
    quiesce(a, 4);
    expect(a.replica.fence).to.equal(4);
    expect(fencedAs(a), 'it is not durable yet').to.deep.equal([]);
    a.persist();
    expect(fencedAs(a)).to.deep.equal([4]);
  });

  it('takes no new write, and refuses those that came definitely when it is fenced', () => {
    const { a, b } = quiescing();
    const tickets = a.ask(`SET ${K2} two`, `GETDEL ${K3}`);
    a.persist();
    expect(tickets.map((ticket) => a.replies.get(ticket))).to.deep.equal([undefined, undefined]);
    expect(a.replica.log.end.seq).to.equal(1);
    exchange([a, b]);
    a.tick();
    expect(tickets.map((ticket) => a.replies.get(ticket))).to.deep.equal(['TRYAGAIN', 'TRYAGAIN']);
    expect(a.replica.log.end.seq).to.equal(1);
  });

  it('goes on answering reads until it is fenced', () => {
    const { a, b } = quiescing();
    expect(mayRead(a)).to.equal(true);
    exchange([a, b]);
    a.tick();
    expect(mayRead(a)).to.equal(false);
  });

  it('has a bounded time for it; then those behind are refused, and what is under way may yet become history', () => {
    const { a, underWay } = quiescing();
    const [behind = 0] = a.ask(`SET ${K2} two`);
    a.wait(QUIESCE_MS - 1);
    a.tick();
    a.persist();
    expect(fencedAs(a)).to.deep.equal([]);
    a.wait(1);
    a.tick();
    a.persist();
    expect(fencedAs(a)).to.deep.equal([4]);
    expect([underWay, behind].map((ticket) => a.replies.get(ticket))).to.deep.equal([undefined, 'TRYAGAIN']);
  });

  it('is fenced at once by a fence that comes meanwhile, and answers that alone', () => {
    const { a, b } = quiescing();
    const [behind = 0] = a.ask(`SET ${K2} two`);
    a.fence(5);
    expect(a.replies.get(behind)).to.equal('TRYAGAIN');
    expect(a.replica.fence).to.equal(5);
    exchange([a, b]);
    a.wait(QUIESCE_MS);
    a.tick();
    a.persist();
    expect(fencedAs(a)).to.deep.equal([5]);
    expect(a.toldOf('outdated')).to.deep.equal([]);
    expect(a.state.quiescing.size).to.equal(0);
  });

  it('waits for a larger list that is on its way to the disk, and tells of it', () => {
    const [a, c] = cluster(configuration(3, 'a'), {}, 'ac') as [SlaveBench, SlaveBench];
    const { members } = configuration(4, 'ac');
    a.control({ kind: 'grow', epoch: epoch(4), partition: P, base: epoch(3), members, ownerNonce: 'a.1' });
    for (let time = 0; a.picture.grow?.stage !== 'adopting' && time < 10; time += 1) {
      a.persist();
      for (const { message } of a.sent.splice(0)) c.from('a', message);
      c.persist();
      for (const { message } of c.sent.splice(0)) a.from('c', message);
    }
    expect(a.picture.grow?.stage).to.equal('adopting');
    quiesce(a, 5);
    a.persist();
    expect(a.toldOf('fenced')[0]?.answers[0]?.adopted).to.deep.equal(configuration(4, 'ac'));
  });

  it('does not wait for a copy that is being made', () => {
    const [a, c] = cluster(configuration(3, 'a'), {}, 'ac') as [SlaveBench, SlaveBench];
    const { members } = configuration(4, 'ac');
    a.control({ kind: 'grow', epoch: epoch(4), partition: P, base: epoch(3), members, ownerNonce: 'a.1' });
    exchange([a, c], (_from, { message }) => message.kind === 'copy-part');
    expect(a.picture.grow?.stage).to.equal('copying');
    quiesce(a, 5);
    a.persist();
    expect(fencedAs(a)).to.deep.equal([5]);
  });

  it('that is none is fenced like anybody', () => {
    const { b } = quiescing();
    quiesce(b, 4);
    b.persist();
    expect(fencedAs(b)).to.deep.equal([4]);
  });

  it('but is fenced at a later epoch says so, and holds nobody back', () => {
    const [a] = cluster(configuration(7, 'ab'), {}, 'ab') as [SlaveBench];
    a.ask(`SET ${K1} one`);
    quiesce(a, 4);
    expect(a.toldOf('outdated')).to.deep.equal([{ kind: 'outdated', partition: P, epoch: 7 }]);
    a.ask(`SET ${K2} two`);
    expect(a.replica.log.end.seq).to.equal(2);
    expect(a.picture).to.include({ fence: 7, phase: 'open' });
  });
});

describe('a slave that is turned away or declared dead', () => {
  it('says why, and whether asking again is of use', () => {
    const bench = new SlaveBench('a');
    bench.control({ kind: 'refused', why: 'because', isFinal: true });
    expect(bench.effects).to.deep.equal([{ kind: 'refused', why: 'because', isFinal: true }]);
  });

  it('is not registered any more', () => {
    const bench = new SlaveBench('a');
    bench.register(NEVER);
    bench.effects = [];
    bench.control({ kind: 'buried' });
    expect(bench.effects).to.deep.equal([{ kind: 'buried' }]);
    expect(bench.state.isRegistered).to.equal(false);
  });
});
