/**
 * Elections, after Ongaro's thesis ("Consensus: Bridging Theory and Practice", 2014): each test that begins with a
 * section holds us to a sentence of it.
 */
import { expect } from 'chai';

import { epoch } from '../../../../src/common/ids.ts';
import type { CandidacyItem, SupportItem } from '../../../../src/slave/peers/messages.ts';
import { isFenced } from '../../../../src/slave/replication/replica.ts';
import { LEASE_MS, RaftGroup } from '../../../support/fakes/raft-group.ts';
import { K1, P, type SlaveBench, wireView } from '../../../support/fakes/slave-bench.ts';

const place = (number: number, seq: number) => ({ epoch: epoch(number), seq });

/** Another member asks for support under this epoch. */
function stand(bench: SlaveBench, from: string, number: number, more: Partial<CandidacyItem> = {}): void {
  const item = {
    partition: P,
    epoch: epoch(number),
    isTrial: false,
    released: epoch(0),
    end: place(number, 1_000),
    ...more,
  };
  bench.from(from, { kind: 'candidacy', items: [item] });
}

const repliesOf = (bench: SlaveBench, to: string): readonly SupportItem[] =>
  bench.sentOf('support', to).flatMap(({ items }) => items);

const saidYes = (bench: SlaveBench, to: string): readonly boolean[] =>
  repliesOf(bench, to).map(({ isGiven }) => isGiven);

/** A member that has heard nothing from its owner for longer than a lease. */
function forsaken(name = 'c'): SlaveBench {
  const group = new RaftGroup();
  const bench = group.at(name);
  bench.wait(LEASE_MS + 1);
  bench.sent = [];
  return bench;
}

/** Only the others know that. */
function withSickOwner(): RaftGroup {
  const group = new RaftGroup();
  const { slaves, ...view } = wireView(group.owner.replica.configuration, group.owner.settings);
  const told = slaves.map((record) => (record.id === 'a' ? { ...record, sick: 'network' as const } : record));
  for (const name of 'bc')
    group
      .at(name)
      .control({ kind: 'registered', clusterId: 'c'.repeat(32), view: { ...view, slaves: told } });
  return group;
}

describe('elections', () => {
  it('§3.4: a follower remains one as long as it hears from the leader', () => {
    const group = new RaftGroup();
    group.pass(10 * LEASE_MS);
    expect(group.owners).to.equal('a');
    expect(group.owner.replica.configuration.epoch).to.equal(3);
  });

  it('§3.4: a follower that hears nothing for an election timeout begins an election', () => {
    const group = new RaftGroup();
    group.cutOff('a');
    group.pass(2 * LEASE_MS);
    expect(group.owners).to.match(/^[bc]$/);
    expect(group.owner.replica.configuration.epoch).to.be.above(3);
  });

  it('replace an owner whose network is sick, although it hears no request', () => {
    const group = withSickOwner();
    group.pass(3 * LEASE_MS);
    expect(group.owners).to.match(/^[bc]$/);
  });

  it('do not let such an owner take acknowledgements for leases', () => {
    const group = withSickOwner();
    const { owner } = group;
    const { authorityUntil } = owner.replica;
    owner.wait(LEASE_MS / 10);
    const [ticket = 0] = owner.ask(`SET ${K1} x`);
    group.pass(LEASE_MS / 4);
    expect([owner.replies.get(ticket), owner.replica.authorityUntil]).to.deep.equal(['OK', authorityUntil]);
  });

  it('§3.4: a candidate needs the votes of a majority of the full cluster', () => {
    const group = new RaftGroup();
    group.cutOff('a', 'b');
    group.pass(10 * LEASE_MS);
    expect(group.owners).to.equal('');
  });

  it('§3.4: a server votes for at most one candidate in a term, the first that asks', () => {
    const bench = forsaken();
    stand(bench, 'a', 9);
    stand(bench, 'b', 9);
    bench.persist();
    expect([saidYes(bench, 'a'), saidYes(bench, 'b')]).to.deep.equal([[true], [false]]);
  });

  it('gives the same reply again to a candidate that has not heard it', () => {
    const bench = forsaken();
    stand(bench, 'a', 9);
    bench.persist();
    stand(bench, 'a', 9);
    expect(saidYes(bench, 'a')).to.deep.equal([true, true]);
  });

  it('§3.8: a server persists its term and its vote before it answers', () => {
    const bench = forsaken();
    stand(bench, 'a', 9);
    expect(saidYes(bench, 'a')).to.deep.equal([]);
    bench.persist();
    expect(saidYes(bench, 'a')).to.deep.equal([true]);
    const again = bench.restart();
    again.open('a', 'b');
    again.register(bench.replica.configuration);
    again.wait(LEASE_MS + 1);
    stand(again, 'b', 9);
    again.persist();
    expect(saidYes(again, 'b'), 'it has voted in this term').to.deep.equal([false]);
  });

  it('§3.3: a server rejects a request with a stale term, and says which one it knows (R12)', () => {
    const bench = forsaken();
    stand(bench, 'a', 9);
    bench.persist();
    stand(bench, 'b', 8);
    expect(repliesOf(bench, 'b')).to.deep.include({
      ...repliesOf(bench, 'b')[0],
      isGiven: false,
      highest: 9,
    });
  });

  it('§3.6.1: a voter denies its vote if its own log is more up-to-date', () => {
    const group = new RaftGroup();
    expect(group.run('a', 'SET f 1')).to.equal('OK');
    const bench = group.at('c');
    const { end } = bench.replica.log;
    bench.wait(LEASE_MS + 1);
    bench.sent = [];
    stand(bench, 'a', 9, { end: place(end.epoch, end.seq - 1) });
    stand(bench, 'a', 10, { end: place(end.epoch - 1, end.seq + 100) });
    expect(saidYes(bench, 'a'), 'shorter; longer, but of an earlier term').to.deep.equal([false, false]);
    stand(bench, 'a', 11, { end: place(end.epoch, end.seq) });
    bench.persist();
    expect(saidYes(bench, 'a'), 'as far').to.deep.equal([false, false, true]);
  });

  it('§4.2.3: a server does not vote while it hears from a leader, nor takes over the term (R2)', () => {
    const group = new RaftGroup();
    const bench = group.at('c');
    bench.sent = [];
    stand(bench, 'b', 9);
    bench.persist();
    expect(saidYes(bench, 'b')).to.deep.equal([false]);
    expect(bench.replica.fence).to.equal(3);
  });

  it('votes in spite of a lease whose holder has closed for good (R10)', () => {
    const group = new RaftGroup();
    const bench = group.at('c');
    bench.sent = [];
    stand(bench, 'b', 9, { released: epoch(3) });
    bench.persist();
    expect(saidYes(bench, 'b')).to.deep.equal([true]);
  });

  it('does not vote for a while after its start, since it has forgotten to whom it gave leases (R3)', () => {
    const bench = forsaken();
    const again = bench.restart();
    again.open('a', 'b');
    again.register(bench.replica.configuration);
    again.sent = [];
    stand(again, 'b', 9);
    again.wait(LEASE_MS);
    stand(again, 'b', 9);
    again.persist();
    expect(saidYes(again, 'b')).to.deep.equal([false, true]);
  });

  it('§9.6: a candidate increments its term only if a majority would vote for it', () => {
    const group = new RaftGroup();
    group.cutOff('c');
    group.pass(10 * LEASE_MS);
    expect(group.at('c').replica.fence).to.equal(3);
    group.heal();
    group.pass(LEASE_MS);
    expect(group.owners, 'the leader is not disturbed').to.equal('a');
    expect(group.owner.replica.configuration.epoch).to.equal(3);
  });

  it('stands no more when it has heard from the owner while others were asked', () => {
    const group = new RaftGroup();
    const bench = group.at('c');
    bench.wait(2 * LEASE_MS);
    bench.tick();
    expect(bench.replica.electionState.candidacy?.isTrial).to.equal(true);
    group.at('a').wait(LEASE_MS / 2);
    group.at('a').tick();
    for (const { message } of group.at('a').sent.splice(0))
      if (message.kind === 'renew') bench.from('a', message);
    const { epoch: number = epoch(0) } = bench.replica.electionState.candidacy ?? {};
    const yes = { partition: P, epoch: number, isTrial: true, isGiven: true, highest: epoch(3) };
    bench.from('b', { kind: 'support', items: [{ ...yes, stamp: group.at('b').replica.clock.stamp }] });
    expect(isFenced(bench.replica)).to.equal(false);
  });

  it('§6.2: a leader steps down if it does not hear from a majority (R11)', () => {
    const group = new RaftGroup();
    group.cutOff('a');
    group.pass(4 * LEASE_MS);
    expect(group.at('a').picture.phase).to.equal('closed');
  });

  it('§3.3: a leader that discovers a newer term becomes a follower', () => {
    const group = new RaftGroup();
    group.cutOff('a');
    group.pass(2 * LEASE_MS);
    group.heal();
    group.pass(LEASE_MS);
    expect(group.at('a').picture.role).to.equal('follower');
    expect(group.at('a').picture.isInSync).to.equal(true);
  });

  it('an owner is elected anew if a member is fenced at a newer epoch, so that this one can follow (R12)', () => {
    const group = new RaftGroup();
    group.cutOff('c');
    const bench = group.at('c');
    bench.wait(2 * LEASE_MS);
    stand(bench, 'b', 50);
    bench.persist();
    group.heal();
    group.pass(2 * LEASE_MS);
    expect(group.owner.replica.configuration.epoch).to.be.above(50);
    expect(group.benches.map(({ replica }) => isFenced(replica))).to.deep.equal([false, false, false]);
  });

  it('a member that was wiped votes as if it still had its log (R5)', () => {
    const group = new RaftGroup('abc', 'abcd');
    expect(group.run('a', 'SET f 1')).to.equal('OK');
    const { end } = group.at('c').replica.log;
    group.cutOff('c');
    group.at('c').announce({ ...group.owner.replica.configuration, epoch: epoch(4), members: [] });
    group.at('c').persist();
    const bench = group.at('c').restart();
    bench.open('a', 'b');
    bench.register({ ...group.owner.replica.configuration, epoch: epoch(4), members: [] });
    bench.wait(LEASE_MS + 1);
    bench.sent = [];
    stand(bench, 'b', 9, { end: place(end.epoch, end.seq - 1) });
    stand(bench, 'b', 9, { end: place(end.epoch, end.seq) });
    bench.persist();
    expect(saidYes(bench, 'b')).to.deep.equal([false, true]);
  });

  it('the members that are left elect an owner among them, if an operator gives up the others', () => {
    const group = new RaftGroup();
    expect(group.run('a', 'SET f 1')).to.equal('OK');
    group.cutOff('a', 'c');
    const { members } = group.at('b').replica.configuration;
    const left = members.filter(({ slave }) => slave === 'b');
    group.at('b').announce({ epoch: epoch(2 ** 32), members: left, ownerNonce: '' });
    group.pass(2 * LEASE_MS);
    expect([group.members, group.run('b', 'GET f')]).to.deep.equal(['b', '1']);
  });
});
