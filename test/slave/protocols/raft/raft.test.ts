/** The log under Raft, after Ongaro's thesis (2014): each test that begins with a section holds us to a sentence of it. */
import { expect } from 'chai';

import { epoch } from '../../../../src/common/ids.ts';
import { canCheckpointsRelieve } from '../../../../src/slave/replication/checkpointer.ts';
import { replicasOf } from '../../../../src/slave/state.ts';
import { LEASE_MS, RaftGroup } from '../../../support/fakes/raft-group.ts';
import { exchange, P, type SlaveBench } from '../../../support/fakes/slave-bench.ts';

const endOf = ({ replica: { log } }: SlaveBench): string => `${log.end.epoch}.${log.end.seq}`;

describe('raft', () => {
  it('§3.5: an entry is committed once a majority holds it: a dead follower costs nothing', () => {
    const group = new RaftGroup();
    group.cutOff('c');
    expect(group.run('a', 'SET f 1')).to.equal('OK');
    expect(group.run('a', 'GET f')).to.equal('1');
  });

  it('§3.5: and not before', () => {
    const group = new RaftGroup();
    group.cutOff('b', 'c');
    expect(group.run('a', 'SET f 1')).to.equal(undefined);
  });

  it('§3.5: the leader sends entries again until all followers have them, also after it has answered', () => {
    const group = new RaftGroup();
    group.cutOff('c');
    expect(group.run('a', 'SET f 1')).to.equal('OK');
    group.heal();
    group.pass(2 * LEASE_MS);
    expect(endOf(group.at('c'))).to.equal(endOf(group.at('a')));
  });

  it('§3.5: a follower applies an entry when it learns that it is committed', () => {
    const group = new RaftGroup();
    expect(group.run('a', 'SET f 1')).to.equal('OK');
    group.pass(LEASE_MS);
    for (const { replica } of group.benches) expect(replica.table.applied.seq).to.equal(replica.log.end.seq);
  });

  it('§3.5: the leader makes the logs of the followers like its own', () => {
    const group = new RaftGroup();
    group.cutOff('a');
    group.run('a', 'SET f lost');
    const [ticket = 0] = group.at('a').ask('SET g lost');
    group.pass(2 * LEASE_MS);
    expect(group.run(group.owners, 'SET f kept')).to.equal('OK');
    group.heal();
    group.pass(2 * LEASE_MS);
    expect(endOf(group.at('a'))).to.equal(endOf(group.owner));
    expect(group.at('a').replies.get(ticket)).to.equal('UNCERTAIN');
    expect(group.run(group.owners, 'GET f')).to.equal('kept');
  });

  it('§3.6.2: entries of earlier terms are not committed by counting replicas, but by an entry of this term', () => {
    const group = new RaftGroup();
    group.cutOff('b', 'c');
    group.run('a', 'SET f 1');
    // The others get the entry, but their acknowledgements are lost.
    const { sent } = group.at('a');
    group.cutOff('a');
    for (const { to, message } of sent.splice(0))
      if (message.kind === 'append') group.at(to).from('a', message);
    for (const name of 'bc') {
      group.at(name).persist();
      group.at(name).sent = [];
    }
    const [before] = group.benches.map(({ replica }) => replica.log.end.seq);
    group.heal();
    group.cutOff('a');
    group.pass(2 * LEASE_MS);
    const { log, committed } = group.owner.replica;
    expect(log.epochAt(committed)).to.equal(group.owner.replica.configuration.epoch);
    expect(committed).to.be.above(before ?? 0);
    expect(group.run(group.owners, 'GET f')).to.equal('1');
  });

  it('§3.6.2, §6.4: a new leader commits and serves nothing before a majority holds an entry of its term (R8)', () => {
    const group = new RaftGroup();
    const others = [group.at('b'), group.at('c')];
    group.at('a').ask('SET f 1');
    // Both get the entry, and neither hears that it is committed.
    for (const { to, message } of group.at('a').sent.splice(0)) group.at(to).from('a', message);
    const { committed } = group.at('b').replica;
    for (let ms = 0; ms < 2 * LEASE_MS; ms += 20) {
      for (const bench of others) {
        bench.wait(20);
        bench.tick();
      }
      exchange(others, (_, { message }) => message.kind === 'ack');
    }
    const [owner, copy] = others[0].picture.phase === 'closed' ? others.toReversed() : others;
    const { end } = owner.replica.log;
    const acknowledge = (seq: number): void =>
      owner.from(copy.name, { kind: 'ack', items: [{ partition: P, ...end, seq, echo: 0, isGap: false }] });
    acknowledge(end.seq - 1);
    expect(owner.picture).to.include({ phase: 'catching-up', committed });
    acknowledge(end.seq);
    expect(owner.picture).to.include({ phase: 'open', committed: end.seq });
  });

  it('§6.4: if its leases have run out, the leader asks a majority before it answers', () => {
    const group = new RaftGroup();
    const a = group.at('a');
    group.cutOff('c');
    a.wait(2 * LEASE_MS);
    a.sent = [];
    const [ticket = 0] = a.ask('GET f');
    expect(a.replies.has(ticket)).to.equal(false);
    group.talk();
    expect(a.replies.get(ticket)).to.equal('(absent)');
  });

  it('§10.2.1: an entry may be committed before the leader itself has it on disk', () => {
    const group = new RaftGroup();
    const [a, b, c] = [group.at('a'), group.at('b'), group.at('c')];
    const [ticket = 0] = a.ask('SET f 1');
    for (const { to, message } of a.sent.splice(0)) group.at(to).from('a', message);
    for (const copy of [b, c]) {
      copy.persist();
      for (const { message } of copy.sent.splice(0)) a.from(copy.name, message);
    }
    expect(a.pending, 'its own disk is still writing').to.be.above(0);
    expect(a.replies.get(ticket)).to.equal('OK');
    expect(a.replica.committed).to.be.above(a.replica.durable);
  });

  it('writes nothing to its tables that its log does not have on disk', () => {
    const group = new RaftGroup();
    const [a, b, c] = [group.at('a'), group.at('b'), group.at('c')];
    a.ask('SET f 1');
    for (const { to, message } of a.sent.splice(0)) group.at(to).from('a', message);
    for (const copy of [b, c]) {
      copy.persist();
      for (const { message } of copy.sent.splice(0)) a.from(copy.name, message);
    }
    a.wait(10_000);
    a.tick();
    expect(a.tables.pending).to.equal(0);
    expect(a.restart().replica.log.end.epoch).to.equal(epoch(3));
  });

  it('lets the log go on while a table is ahead of it, and waits for its own disk once much is held', () => {
    const group = new RaftGroup();
    const a = group.at('a');
    const setAtFollowers = (value: string): number => {
      const [ticket = 0] = a.ask(`SET f ${value}`);
      for (const { to, message } of a.sent.splice(0)) group.at(to).from('a', message);
      for (const follower of [group.at('b'), group.at('c')]) {
        follower.persist();
        for (const { message } of follower.sent.splice(0)) a.from(follower.name, message);
      }
      a.tick();
      return ticket;
    };
    const value = 'x'.repeat(4 << 20);
    const tickets = Array.from({ length: 11 }, () => setAtFollowers(value));
    expect(tickets.filter((ticket) => a.replies.has(ticket)).length).to.be.within(7, 9);
    expect(canCheckpointsRelieve(replicasOf(a.state), a.state.host)).to.equal(false);
    group.talk();
    expect(tickets.map((ticket) => a.replies.get(ticket))).to.deep.equal(tickets.map(() => 'OK'));
    expect(canCheckpointsRelieve(replicasOf(a.state), a.state.host)).to.equal(true);
  });

  it('tells everybody who was elected', () => {
    const group = new RaftGroup('abc', 'abcd');
    group.cutOff('a');
    group.pass(2 * LEASE_MS);
    const { owner } = group;
    expect(owner.toldOf('elected').at(-1)?.items[0]?.configuration).to.deep.equal(
      owner.replica.configuration,
    );
    for (const name of 'bcd')
      expect(group.at(name).state.view?.configurations[P]).to.deep.equal(owner.replica.configuration);
  });
});
