/** What may not be taken for another history. The simulation has the real ones (`simulation/reverts.ts`). */
import { expect } from 'chai';

import { epoch } from '../../../src/common/ids.ts';
import { after } from '../../../src/common/time.ts';
import { forcedEpochAfter } from '../../../src/common/view.ts';
import { letDepartedGo } from '../../../src/coordination/membership/departed.ts';
import { startFences } from '../../../src/coordination/reconfiguration/fencing.ts';
import {
  type CoordinatorBench,
  founded,
  obey,
  start,
  WALL_AT_ZERO,
} from '../../support/fakes/coordinator-bench.ts';
import { configuration, P } from '../../support/fakes/slave-bench.ts';

describe('a slave with data that the metadata log does not know of', () => {
  const claimOf = (name: string) => ({
    epoch: epoch(3),
    adopted: [{ partition: P, configuration: configuration(3, name), committed: 9 }],
  });

  it('is refused for good while a member is there', () => {
    const { bench, roles } = founded('abc');
    start(bench, roles[2], claimOf(roles[2]));
    expect(bench.lastSent(roles[2], 'refused')).to.include({ isFinal: true, hasOtherHistory: true });
    expect(bench.of('stop')).to.deep.equal([]);
  });

  it('is not forgotten by itself, as other dead slaves are after a day', () => {
    const { bench, roles } = founded('abc');
    bench.kill(roles[2]);
    obey(bench, 2_000);
    start(bench, roles[2], claimOf(roles[2]));
    bench.persist();
    for (const { state, now } of [bench, bench.restart()]) {
      const later = { ...state, now: after(now, 25 * 3_600_000) };
      letDepartedGo(later);
      expect(later.view.slaves.get(roles[2])).to.include({ stage: 'dead', hasOtherHistory: true });
      expect(later.parting.size).to.equal(0);
    }
  });

  it('stops a coordination server that no member confirms, whose metadata log may be an old copy', () => {
    const { bench: before, roles } = founded('abc');
    const bench = before.restart();
    start(bench, roles[2], claimOf(roles[2]));
    expect([bench.of('stop').length, bench.sent(roles[2], 'refused')]).to.deep.equal([1, []]);
  });

  it('is judged by what it had before a forfeit neither then nor later', () => {
    const { bench, roles } = founded('abc');
    const adopted = [{ partition: P, configuration: bench.configuration, committed: 1_000 }];
    for (const name of roles.slice(0, 2)) bench.kill(name);
    obey(bench, 2_000);
    expect(bench.order({ kind: 'forfeit', partitions: [P] })).to.equal('taken');
    obey(bench, 1_000);
    start(bench, roles[0], { adopted });
    obey(bench, 5_000);
    expect(bench.members).to.include(roles[0]);
    bench.says(roles[0], { kind: 'step-down' });
    obey(bench, 5_000);
    expect([bench.members, bench.sent(roles[0], 'refused')]).to.deep.equal([roles[2], []]);
  });
});

describe('a cluster whose machines have all started again', () => {
  /** The owner changes, and every member that stays has a log of this length. */
  function fenceAt(bench: CoordinatorBench, names: readonly string[], seq: number): void {
    bench.wait(bench.settings.failureTimeoutMs);
    for (const name of names) bench.answers(name, { end: { epoch: bench.configuration.epoch, seq } });
    bench.persist();
  }

  /** It has begun with 6 entries, and had 86 when its follower died. */
  function restarted({ isForgotten = false, isNamed = false, durability = 'fsync' } = {}) {
    const { bench, roles } = founded('abc');
    const [owner, follower] = roles;
    const first = bench.configuration;
    for (const name of [owner, follower]) start(bench, name, { durability });
    fenceAt(bench, [owner, follower], 6);
    expect(bench.configuration.epoch).to.be.above(first.epoch);
    bench.serves(owner);
    if (!isNamed) {
      bench.kill(follower);
      fenceAt(bench, [owner], 86);
      expect(bench.members).not.to.include(follower);
    }
    if (isForgotten) expect(bench.order({ kind: 'forget', slave: follower })).to.equal('taken');
    bench.persist();
    /** The follower returns with the second start of another directory. */
    const refusalOf = (claim) => {
      const adopted = [{ partition: P, configuration: first, ...claim }];
      const boot = { count: 2, nonce: 'kept' };
      bench.register(follower, { adopted, boot, epoch: adopted[0].configuration.epoch, durability });
      bench.persist();
      return bench.sent(follower, 'refused').at(-1);
    };
    return { bench, first, refusalOf };
  }

  for (const [who, how] of [
    ['member', { isNamed: true }],
    ['removed member', {}],
    ['forgotten member', { isForgotten: true }],
  ] as const) {
    it(`keeps the directory of a ${who} that has more than it began with, though it has grown longer`, () => {
      expect(restarted(how).refusalOf({ committed: 46 })).to.include({ hasOtherHistory: true });
    });

    for (const number of [2, 50])
      it(`keeps that of a ${who} whose epoch ${number} had another start as its owner`, () => {
        const { first, refusalOf } = restarted(how);
        const later = { ...first, epoch: epoch(number), ownerNonce: 'of the first history' };
        const last = { epoch: later.epoch, seq: 46, stamp: WALL_AT_ZERO };
        expect(refusalOf({ configuration: later, committed: 46, last })).to.include({
          hasOtherHistory: true,
        });
      });
  }

  it('keeps that of a member whose later epoch has an owner that has ended here, whatever the clocks say', () => {
    const { bench, first, refusalOf } = restarted({ isNamed: true });
    const later = { ...first, epoch: epoch(50) };
    const last = { epoch: later.epoch, seq: 46, stamp: WALL_AT_ZERO + bench.now };
    expect(refusalOf({ configuration: later, committed: 46, last })).to.include({ hasOtherHistory: true });
  });

  it('has an old directory of its own history set aside, or takes it if it is forgotten', () => {
    const claim = { committed: 6, last: { epoch: epoch(1), seq: 6, stamp: 1 } };
    const refusal = restarted().refusalOf(claim);
    expect([refusal.isStale, refusal.hasOtherHistory]).to.deep.equal([true, undefined]);
    expect(refusal.why).to.include('restored from an old version');
    expect(restarted({ isForgotten: true }).refusalOf(claim)).to.equal(undefined);
  });

  it('does not compare lengths if its members may have lost entries', () => {
    const { refusalOf } = restarted({ isForgotten: true, durability: 'os' });
    expect(refusalOf({ committed: 100 })).to.equal(undefined);
  });

  it('takes members that have committed a tail which an earlier fence had left out', () => {
    const { bench } = restarted({ isNamed: true });
    const [owner, follower] = bench.members;
    start(bench, owner);
    bench.wait(bench.settings.failureTimeoutMs);
    bench.answers(owner, { end: { epoch: epoch(1), seq: 11 } });
    bench.answers(follower, { end: { epoch: epoch(1), seq: 6 } });
    bench.persist();
    const { configuration: now } = bench;
    const last = { epoch: epoch(1), seq: 11, stamp: WALL_AT_ZERO };
    start(bench, follower, {
      epoch: now.epoch,
      adopted: [{ partition: P, configuration: now, committed: 11, last }],
    });
    bench.persist();
    expect(bench.sent(follower, 'refused')).to.deep.equal([]);
  });

  it('takes members with the result of a fence that a forced quorum has lost, whatever the clocks say', () => {
    const { bench } = restarted({ isNamed: true });
    const [owner, follower] = bench.members;
    start(bench, owner);
    bench.wait(bench.settings.failureTimeoutMs);
    const lost = { ...bench.configuration, epoch: bench.state.lastNumber, ownerNonce: bench.nonceOf(owner) };
    expect(lost.epoch).to.be.above(bench.configuration.epoch);
    const forced = bench.restart();
    forced.state.lastNumber = epoch(forcedEpochAfter(lost.epoch, WALL_AT_ZERO));
    const last = { epoch: lost.epoch, seq: 46, stamp: WALL_AT_ZERO - 24 * 3_600_000 };
    const adopted = [{ partition: P, configuration: lost, committed: 46, last }];
    for (const name of [owner, follower]) {
      start(forced, name, { epoch: lost.epoch, adopted });
      forced.persist();
      expect(forced.sent(name, 'refused')).to.deep.equal([]);
    }
    forced.wait(forced.settings.failureTimeoutMs);
    for (const name of [owner, follower]) forced.answers(name, { adopted: lost, end: last });
    forced.persist();
    expect(forced.configuration.epoch).to.be.above(lost.epoch);
    expect([owner, follower].flatMap((name) => forced.sent(name, 'refused'))).to.deep.equal([]);
  });

  it('takes restarted members with a lost result that had handed the partition back to an earlier owner', () => {
    const { bench, roles } = founded('ab');
    const first = bench.configuration;
    const transferTo = (want: readonly string[]): void => {
      const ask = bench.configuration.members;
      startFences(bench.state, [{ kind: 'fence', partition: P, ask, want, without: [], urgency: 'heal' }]);
      bench.wait(1);
      bench.persist();
    };
    transferTo(roles.toReversed());
    for (const name of roles) bench.answers(name, { end: { epoch: first.epoch, seq: 6 } });
    bench.persist();
    if (!bench.state.fences.has(P)) transferTo(roles);
    const lost = { ...first, epoch: bench.state.lastNumber };
    expect([bench.configuration.ownerNonce === first.ownerNonce, lost.epoch]).to.deep.equal([false, 3]);
    const forced = bench.restart();
    forced.state.lastNumber = epoch(forcedEpochAfter(lost.epoch, WALL_AT_ZERO));
    for (const name of roles) {
      forced.reboot(name);
      start(forced, name, {
        epoch: lost.epoch,
        adopted: [{ partition: P, configuration: lost, committed: 6 }],
      });
      forced.persist();
      expect(forced.sent(name, 'refused')).to.deep.equal([]);
    }
  });

  it('only postpones a member that has left by a fence whose result a forced quorum has lost', () => {
    const { bench, roles } = founded('ab');
    const [left, stayed] = roles;
    const first = bench.configuration;
    bench.says(left, { kind: 'step-down' });
    bench.wait(100);
    const lost = {
      epoch: bench.state.lastNumber,
      members: [first.members[1]],
      ownerNonce: bench.nonceOf(stayed),
    };
    const forced = bench.restart();
    forced.state.lastNumber = epoch(forcedEpochAfter(lost.epoch, WALL_AT_ZERO));
    forced.register(stayed, {
      epoch: lost.epoch,
      adopted: [{ partition: P, configuration: lost, committed: 50 }],
    });
    forced.persist();
    forced.reboot(left);
    forced.register(left, {
      epoch: lost.epoch,
      former: [{ partition: P, configuration: first, committed: 40 }],
    });
    forced.persist();
    expect(forced.sent(left, 'refused').map(({ isFinal }) => isFinal)).to.deep.equal([false]);
  });

  it('stops if a member has gone on from its metadata log, which is then an old copy', () => {
    const { bench, first, refusalOf } = restarted({ isNamed: true });
    const later = { ...first, epoch: epoch(50), ownerNonce: 'a later start' };
    const last = { epoch: later.epoch, seq: 46, stamp: WALL_AT_ZERO + bench.now };
    expect(refusalOf({ configuration: later, committed: 46, last })).to.equal(undefined);
    expect(bench.of('stop')).to.have.length(1);
  });
});

describe('a running slave whose clone has registered in its place', () => {
  it('is not told that its directory was restored', () => {
    const { bench, roles } = founded('abc');
    const boot = { count: 1, nonce: bench.nonceOf(roles[1]) };
    start(bench, roles[1]);
    bench.register(roles[1], { boot, registeredForMs: 60_000 });
    const { why } = bench.lastSent(roles[1], 'refused');
    expect(why).to.include('runs on a copy of its directory').and.not.to.include('restored');
  });
});
