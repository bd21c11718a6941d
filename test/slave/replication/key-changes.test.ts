/** What becomes of keys is told when it is history, in Redis' words, and by copies without them. */
import { expect } from 'chai';

import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  type SlaveBench,
} from '../../support/fakes/slave-bench.ts';

/** What it has told since the last time: `key event …`, an entry each. */
function notificationsOf(bench: SlaveBench): readonly string[] {
  const changes = bench.effects.flatMap((effect) => (effect.kind === 'notifications' ? effect.changes : []));
  bench.effects = [];
  return changes.map(({ key, events }) => [key, ...events].join(' '));
}

describe('news of keys', () => {
  let a: SlaveBench;
  let b: SlaveBench;

  beforeEach(() => {
    [a, b] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    for (const bench of [a, b]) bench.feed({ kind: 'notifications', wanted: 'all' });
  });

  /** Until both have it, the follower also that it is history. */
  const settle = (): void => {
    exchange([a, b]);
    a.wait(20);
    a.tick();
    exchange([a, b]);
  };

  it('are told by their owner and by a follower, when all hold them', () => {
    a.ask(`SET ${K1} 1`, `INCR ${K1}`, `SET ${K2} x EX 10`);
    a.persist();
    expect(notificationsOf(a), 'the copy lacks it still').to.deep.equal([]);
    settle();
    expect(notificationsOf(a)).to.deep.equal([`${K1} set`, `${K1} incrby`, `${K2} set expire`]);
    expect(notificationsOf(b), 'an entry has one effect on each key').to.deep.equal([K1, K2]);
  });

  it('are told if one entry has more of them than a call can have arguments', () => {
    const tag = `{${K1}}`;
    const pairs = Array.from({ length: 30_000 }, (_, number) => `${tag}${number} x`).join(' ');
    a.ask(...Array.from({ length: 5 }, () => `MSET ${pairs}`));
    settle();
    expect(notificationsOf(a)).to.have.length(150_000);
  });

  it('are told before the write is answered', () => {
    a.ask(`SET ${K1} 1`);
    a.persist();
    a.effects = [];
    settle();
    const kinds = a.effects
      .map(({ kind }) => kind)
      .filter((kind) => kind === 'notifications' || kind === 'answer');
    expect(kinds).to.deep.equal(['notifications', 'answer']);
  });

  it('tell of keys whose time is over, and not of what changed nothing', () => {
    a.ask(`SET ${K1} 1 PX 50`);
    settle();
    notificationsOf(a);
    a.wait(100);
    a.ask(`DEL ${K2}`, `GET ${K1}`);
    settle();
    expect(notificationsOf(a)).to.deep.equal([`${K1} expired`]);
  });

  it('are told by a new owner without events, which it does not know', () => {
    a.ask(`INCR ${K1}`);
    a.persist();
    exchange([a, b], (from) => from === 'b');
    b.fence(4);
    b.announce(configuration(4, 'b'));
    b.persist();
    expect(notificationsOf(b)).to.deep.equal([`${K1} inherited`]);
  });

  it('are reported as lost by an owner that steps down before its entry is committed, and only then', () => {
    a.ask(`INCR ${K1}`);
    a.persist();
    for (const [epoch, members, told] of [
      [4, 'ab', []],
      [5, 'ba', [' lost']],
    ] as const) {
      a.fence(epoch);
      a.announce(configuration(epoch, members));
      a.persist();
      expect(notificationsOf(a)).to.deep.equal(told);
    }
  });

  it('are not reported as lost by an owner that has told them all', () => {
    a.ask(`INCR ${K1}`);
    settle();
    a.fence(4);
    a.announce(configuration(4, 'ba'));
    a.persist();
    expect(notificationsOf(a)).to.deep.equal([`${K1} incrby`]);
  });

  it('cost nothing when nobody wants to hear them', () => {
    a.feed({ kind: 'notifications', wanted: 'none' });
    a.ask(`SET ${K1} 1`);
    settle();
    expect(notificationsOf(a)).to.deep.equal([]);
    expect(a.state.host.notifications).to.equal(undefined);
  });
});
