/** The order behind `SENTINEL FAILOVER`. */
import { expect } from 'chai';

import { IN_PROGRESS, NO_FOLLOWER } from '../../../src/coordination/membership/transfer.ts';
import { type CoordinatorBench, obey, running } from '../../support/fakes/coordinator-bench.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';

const settings = { ...SETTINGS, partitions: 1, replicas: 3 };

/** Why it is refused. */
function order(bench: CoordinatorBench): string | undefined {
  bench.feed({ kind: 'order', request: 1, order: { kind: 'transfer' } });
  bench.persist();
  return bench.of('order-answer').at(-1)?.refusal;
}

describe('an order to move the master', () => {
  it('makes a follower the owner for good, and keeps all members', () => {
    const bench = running('abc', { settings });
    const [owner = '', next = '', last = ''] = bench.members;
    expect(order(bench)).to.equal(undefined);
    obey(bench, 30_000);
    expect([bench.members, bench.state.health]).to.deep.equal([`${next}${owner}${last}`, 'healthy']);
  });

  it('does not wait for a dead member that is expected back', () => {
    const bench = running('abc', { settings, policy: { rejoinGraceMs: 60_000, handBackGraceMs: 10_000 } });
    const [owner, next, last] = bench.members;
    bench.kill(last);
    obey(bench, 2_000);
    order(bench);
    obey(bench, 2_000);
    expect(bench.members).to.equal(`${next}${owner}`);
  });

  it('is abandoned if the owner does not hand over in time', () => {
    const bench = running('abc', { settings: { ...settings, replication: 'raft' } });
    const [owner, next] = bench.members;
    order(bench);
    expect(bench.state.target[0][0]).to.equal(next);
    obey(bench, 11_000);
    expect(bench.state.target[0][0]).to.equal(owner);
  });

  it('is refused while one is under way, and taken again afterwards', () => {
    const bench = running('abc', { settings });
    const before = bench.members;
    expect([order(bench), order(bench)]).to.deep.equal([undefined, IN_PROGRESS]);
    obey(bench, 2_000);
    expect(order(bench)).to.equal(undefined);
    obey(bench, 2_000);
    expect(bench.members).to.equal(before);
  });

  it('is refused without a follower, and with several partitions', () => {
    expect(order(running('a', { settings }))).to.equal(NO_FOLLOWER);
    expect(order(running('abc', { settings: { ...settings, partitions: 4 } }))).to.match(
      /several partitions/,
    );
  });

  it('leaves the owner in place if the follower dies first', () => {
    const bench = running('abc', { settings });
    const [owner = '', next = '', last = ''] = bench.members;
    order(bench);
    bench.kill(next);
    obey(bench, 2_000);
    expect(bench.members).to.equal(`${owner}${last}`);
  });
});
