/**
 * How an owner changes the members and hands over, after Ongaro's thesis (2014): each test that begins with a section
 * holds us to a sentence of it.
 */
import { expect } from 'chai';

import { epoch, slaveId } from '../../../../src/common/ids.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import type { Newcomer } from '../../../../src/common/message/control.ts';
import { START } from '../../../../src/slave/log/position.ts';
import { growOf } from '../../../../src/slave/replication/replica.ts';
import { LEASE_MS, RaftGroup } from '../../../support/fakes/raft-group.ts';
import { member, P } from '../../../support/fakes/slave-bench.ts';

const newcomer = (name: string, start = `${name}.1`): Newcomer => ({ ...member(name), start });

describe('members that govern themselves', () => {
  it('§3.10: leadership is transferred when the target has the whole log', () => {
    const group = new RaftGroup();
    expect(group.run('a', 'SET f 1')).to.equal('OK');
    group.submit({ leads: slaveId('c') });
    group.pass(100);
    expect([group.owners, group.members]).to.deep.equal(['c', 'cab']);
    expect(group.run('c', 'GET f')).to.equal('1');
  });

  it('§3.10: the prior leader takes no new requests meanwhile', () => {
    const group = new RaftGroup();
    group.cutOff('c');
    group.run('a', 'SET f 1');
    group.submit({ leads: slaveId('c') });
    expect(group.run('a', 'SET f 2')).to.equal(undefined);
  });

  it('§3.10: and resumes them if the transfer does not complete', () => {
    const group = new RaftGroup();
    group.cutOff('c');
    group.run('a', 'SET f 1');
    group.submit({ leads: slaveId('c') });
    const [ticket = 0] = group.at('a').ask('SET f 2');
    group.pass(1_500);
    expect([group.owners, group.at('a').replies.get(ticket)]).to.deep.equal(['a', 'OK']);
  });

  it('§4.1: one server is added at a time, and only when it has caught up (§4.2.1)', () => {
    const group = new RaftGroup('abc', 'abcd');
    for (let value = 0; value < 20; value += 1) group.run('a', `SET f ${value}`);
    group.submit({ comes: newcomer('d') });
    group.pass(2 * LEASE_MS);
    expect([group.owners, group.members]).to.deep.equal(['a', 'abcd']);
    expect(group.at('d').replica.log.end).to.deep.include({ seq: group.owner.replica.log.end.seq });
  });

  it('§4.2.1: a server that has not caught up is not counted', () => {
    const group = new RaftGroup('abc', 'abcd');
    group.cutOff('d');
    group.submit({ comes: newcomer('d') });
    group.pass(LEASE_MS);
    expect([group.members, group.run('a', 'SET f 1')]).to.deep.equal(['abc', 'OK']);
  });

  it('begins to copy anew when the newcomer has restarted, even if it was not told to stop', () => {
    const group = new RaftGroup('abc', 'abcd');
    group.cutOff('d');
    group.submit({ comes: newcomer('d') });
    const first = growOf(group.owner.replica)?.epoch;
    group.submit({ comes: newcomer('d') });
    expect(growOf(group.owner.replica)?.epoch).to.equal(first);
    group.submit({ comes: newcomer('d', 'd.2') });
    expect(growOf(group.owner.replica)).to.deep.include({ start: 'd.2', part: -1 });
  });

  it('tells an owner that begins to copy under a number that the newcomer had from it before, or a lower one (R12)', () => {
    const group = new RaftGroup('ab', 'abc');
    const newcomer = group.at('c');
    const begin = (owner: number, grow: number): void => {
      const about = { partition: P, epoch: epoch(owner), grow: epoch(grow), base: START } as const;
      newcomer.from('a', { kind: 'copy-begin', mode: 'anew', ...about });
      newcomer.persist();
    };
    begin(3, 51);
    newcomer.sent = [];
    begin(3, 49);
    expect(newcomer.sentOf('support'), 'it came late').to.deep.equal([]);
    begin(3, 51);
    expect(newcomer.sentOf('support'), 'it came twice').to.deep.equal([]);
    for (const grow of [49, 51]) {
      newcomer.sent = [];
      begin(5, grow);
      expect(newcomer.sent.map(({ message }) => message.kind)).to.deep.equal(['support']);
      expect(newcomer.lastSent('support', 'a').items[0]?.highest).to.equal(51);
    }
  });

  it('§4.1: a server is removed, and keeps nobody from going on', () => {
    const group = new RaftGroup();
    group.submit({ goes: member('c') });
    expect([group.owners, group.members]).to.deep.equal(['a', 'ab']);
    group.pass(10 * LEASE_MS);
    expect([group.owners, group.at('c').picture.role]).to.deep.equal(['a', 'absent']);
  });

  it('a dead member is replaced: it stays until the newcomer has everything, and is removed first (R16)', () => {
    const group = new RaftGroup('abc', 'abcd');
    group.cutOff('c');
    group.run('a', 'SET f 1');
    const lists: string[] = [];
    group.submit({ comes: newcomer('d'), goes: member('c') });
    for (let turns = 0; turns < 100; turns += 1) {
      if (group.owners !== '' && lists.at(-1) !== group.members) lists.push(group.members);
      group.pass(20);
    }
    expect(lists.at(-1)).to.equal('abd');
    expect(lists).to.not.include('abcd');
    expect(group.run('a', 'GET f')).to.equal('1');
  });

  it('§4.2.2: a leader does not remove itself (R15)', () => {
    const group = new RaftGroup();
    group.submit({ goes: member('a') });
    expect([group.owners, group.members]).to.deep.equal(['a', 'abc']);
  });

  it('ignores what was wished for other members, and says who they are now (R15)', () => {
    const group = new RaftGroup();
    group.submit({ goes: member('c') });
    group.at('a').told = [];
    group.submit({ goes: member('b') }, 3);
    expect(group.members).to.equal('ab');
    expect(group.at('a').toldOf('elected')).to.have.length(1);
  });

  it('§4.1: changes nothing before an entry of its term is committed (R13)', () => {
    const group = new RaftGroup();
    const { replica } = group.owner;
    const before = replica.configuration;
    invariant(replica.role.kind === 'owner', 'it is the owner');
    replica.role.phase = 'catching-up';
    group.at('a').control({
      kind: 'wish',
      partitions: [{ partition: P, epoch: before.epoch, goes: member('c') }],
    });
    group.at('a').persist();
    expect([replica.configuration, replica.fence, replica.electionState.candidacy]).to.deep.equal([
      before,
      before.epoch,
      undefined,
    ]);
  });

  it('§3.10: the prior leader closes for good when it names its heir, since leases to it bind nobody then (R10)', () => {
    const group = new RaftGroup();
    const a = group.at('a');
    const { epoch: number } = a.replica.configuration;
    a.control({ kind: 'wish', partitions: [{ partition: P, epoch: number, leads: slaveId('c') }] });
    a.tick();
    expect(a.sentOf('take-over', 'c')).to.have.length(1);
    expect(group.owners).to.equal('');
  });

  it('goes back to the list before if a member dies just when another one is removed', () => {
    const group = new RaftGroup();
    const a = group.at('a');
    group.submit({ leads: slaveId('a') });
    // The vote of c still comes through. Then b is gone.
    a.control({
      kind: 'wish',
      partitions: [{ partition: a.replica.partition, epoch: epoch(3), goes: member('c') }],
    });
    group.cutOff('b');
    group.pass(4 * LEASE_MS);
    expect([group.owners, group.members.length]).to.deep.equal(['a', 3]);
    expect(group.run('a', 'SET f 1')).to.equal('OK');
  });

  it('does not go back once it has opened with the new list, not even after a restart', () => {
    const group = new RaftGroup();
    group.submit({ goes: member('c') });
    expect(group.members).to.equal('ab');
    expect(group.at('a').restart().replica.electionState.replaced).to.equal(undefined);
  });

  it('does so also after a restart, since it knows that it has not opened with the new list', () => {
    const group = new RaftGroup();
    const remove = { partition: group.owner.replica.partition, epoch: epoch(3), goes: member('c') };
    group.at('a').control({ kind: 'wish', partitions: [remove] });
    group.cutOff('b');
    group.pass(LEASE_MS / 2);
    const again = group.at('a').restart();
    expect(again.replica.configuration.members.map(({ slave }) => slave)).to.deep.equal(['a', 'b']);
    group.benches = group.benches.map((bench) => (bench.name === 'a' ? again : bench));
    again.register(again.replica.configuration);
    again.open('c');
    group.at('c').feed({ kind: 'peer-closed', slave: slaveId('a') });
    group.at('c').open('a');
    group.pass(8 * LEASE_MS);
    expect(group.members.length).to.equal(3);
    expect(group.run(group.owners, 'SET f 1')).to.equal('OK');
  });
});
