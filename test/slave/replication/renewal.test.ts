/** Renewal: all leases of a link in a few bytes, whatever is lost, late or changed in the meantime. */
import { expect } from 'chai';

import { epoch } from '../../../src/common/ids.ts';
import { instant } from '../../../src/common/time.ts';
import type { PeerMessage } from '../../../src/slave/peers/messages.ts';
import { leasesGiven } from '../../../src/slave/replication/leases.ts';
import { clockOf, isAuthority } from '../../../src/slave/replication/replica.ts';
import {
  cluster,
  configuration,
  exchange,
  type Kind,
  P,
  type SlaveBench,
  WALL_AT_START,
} from '../../support/fakes/slave-bench.ts';

type Renew = Kind<PeerMessage, 'renew'>;

/** The time between two renewals, and longer than any lease. */
const EVERY_MS = 170;
const PAST_ALL_MS = 1_000;

/** An owner and its follower. No lease is younger than this moment, and no renewal was sent before. */
function pair(): readonly [SlaveBench, SlaveBench] {
  const benches = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
  for (const bench of benches) {
    bench.wait(PAST_ALL_MS);
    bench.sent = [];
  }
  return benches;
}

function renewalOf(bench: SlaveBench): Renew {
  bench.state.usedAt = instant(bench.now);
  bench.tick();
  return bench.lastSent('renew');
}

/** A renewal that is answered. */
function renewed(a: SlaveBench, b: SlaveBench): Renew {
  const renewal = renewalOf(a);
  b.from(a.name, renewal);
  a.from(b.name, b.lastSent('renewed'));
  return renewal;
}

const wait = (benches: readonly SlaveBench[], ms: number): void => {
  for (const bench of benches) bench.wait(ms);
};

const isServing = (bench: SlaveBench): boolean => isAuthority(bench.replica, instant(bench.now));

const isBound = (bench: SlaveBench): boolean => leasesGiven(bench.replica, instant(bench.now)).length > 0;

describe('renewals', () => {
  it('ask every peer once for all that is shared, each third of a promise (P1)', () => {
    const [a] = pair();
    renewalOf(a);
    a.wait(160);
    a.tick();
    expect(a.sentOf('renew', 'b')).to.have.length(1);
    a.wait(10);
    a.tick();
    expect(a.sentOf('renew', 'b')).to.have.length(2);
  });

  it('ask nothing for what is fenced', () => {
    const [a] = pair();
    a.fence(7);
    a.tick();
    expect(a.sentOf('renew')).to.deep.equal([]);
  });

  it('name nothing when nothing has changed, and bring the lease all the same', () => {
    const [a, b] = pair();
    expect(renewed(a, b).items).to.have.length(1);
    wait([a, b], PAST_ALL_MS);
    expect(isServing(a)).to.equal(false);
    expect(renewed(a, b).items).to.deep.equal([]);
    expect(isServing(a)).to.equal(true);
    expect(isBound(b)).to.equal(true);
  });

  it('say again what was lost on the way', () => {
    const [a, b] = pair();
    renewalOf(a);
    wait([a, b], EVERY_MS);
    expect(renewed(a, b).items).to.have.length(1);
    expect(isServing(a)).to.equal(true);
  });

  it('count for nothing when a newer one has overtaken them', () => {
    const [a, b] = pair();
    const late = renewalOf(a);
    wait([a, b], EVERY_MS);
    renewed(a, b);
    b.sent = [];
    b.from('a', late);
    expect(b.sent).to.deep.equal([]);
  });

  it('are not answered if they go on from something that was never heard', () => {
    const [a, b] = pair();
    b.from('a', { ...renewalOf(a), after: 5 });
    expect(b.sentOf('renewed')).to.deep.equal([]);
    expect(isBound(b)).to.equal(false);
  });

  it('begin anew when nothing is answered, since the peer may have lost the roll', () => {
    const [a, b] = pair();
    renewed(a, b);
    for (let times = 1; times <= 4; times += 1) {
      a.wait(EVERY_MS);
      renewalOf(a);
    }
    expect(a.lastSent('renew')).to.deep.include({ after: -1 });
    expect(a.lastSent('renew').items).to.have.length(1);
  });

  it('begin anew on a new link', () => {
    const [a, b] = pair();
    renewed(a, b);
    a.open('b');
    b.open('a');
    a.wait(EVERY_MS);
    expect(renewalOf(a).items).to.have.length(1);
  });

  it('carry the clock of the authority, and only of it (W4)', () => {
    const [a, b] = pair();
    b.wallAheadMs = -60_000;
    a.wallAheadMs = 5_000;
    renewed(a, b);
    expect(clockOf(b.replica, instant(b.now)) - b.now - WALL_AT_START).to.equal(5_000);
    expect(renewalOf(b).items[0]?.lead).to.equal(0);
  });
});

describe('the reply to a renewal', () => {
  it('names what it does not cover', () => {
    const [a, b] = pair();
    b.fence(7);
    b.from('a', renewalOf(a));
    expect(b.lastSent('renewed').items).to.deep.equal([{ partition: P, epoch: epoch(3) }]);
    a.from('b', b.lastSent('renewed'));
    expect(isServing(a)).to.equal(false);
  });

  it('gives nothing under another epoch than its own (P2)', () => {
    const [a, b] = pair();
    b.announce(configuration(5, 'ab'));
    b.persist();
    b.from('a', renewalOf(a));
    expect(b.lastSent('renewed').items).to.deep.equal([{ partition: P, epoch: epoch(3) }]);
    expect(isBound(b)).to.equal(false);
  });

  it('covers nothing that the asker has changed since', () => {
    const [a, b] = pair();
    renewed(a, b);
    wait([a, b], PAST_ALL_MS);
    b.from('a', renewalOf(a));
    a.announce(configuration(5, 'ab'));
    exchange([a]);
    a.wait(EVERY_MS);
    expect(renewalOf(a).items).to.deep.include.members([{ partition: P, epoch: epoch(5), lead: 0 }]);
    a.from('b', b.lastSent('renewed'));
    expect(a.replica.authorityUntil).to.equal(-1);
  });

  it('binds nobody to a partition for which no lease is wanted any more', () => {
    const [a, b] = pair();
    const { sentAt } = renewed(a, b);
    b.wait(PAST_ALL_MS);
    const items = [{ partition: P, epoch: epoch(0), lead: 0 }];
    b.from('a', { kind: 'renew', sentAt: sentAt + 1, after: sentAt, items });
    expect(b.lastSent('renewed').items).to.deep.equal([]);
    expect(isBound(b)).to.equal(false);
  });
});
