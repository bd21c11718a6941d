/** The coordination server, where the members of a partition elect their owner. */
import { expect } from 'chai';

import { epoch, partition, slaveId } from '../../../src/common/ids.ts';
import type { Configuration } from '../../../src/common/view.ts';
import { CoordinatorBench } from '../../support/fakes/coordinator-bench.ts';
import { member, P, SETTINGS } from '../../support/fakes/slave-bench.ts';

const RAFT = { ...SETTINGS, partitions: 1, replicas: 3, replication: 'raft' } as const;

/** These slaves have elected the first of them. */
function elect(
  bench: CoordinatorBench,
  names: string,
  number = bench.configuration.epoch + 1,
): Configuration {
  const configuration = {
    epoch: epoch(number),
    members: names.split('').map(member),
    ownerNonce: bench.nonceOf(names.charAt(0)),
  };
  bench.says(names.charAt(0), { kind: 'elected', items: [{ partition: P, configuration }] });
  bench.persist();
  return configuration;
}

/** A cluster whose partition is open, and as the placement wants it. */
function open(names = 'abcd'): { readonly bench: CoordinatorBench; readonly members: string } {
  const bench = new CoordinatorBench({ settings: RAFT });
  for (const name of names) {
    bench.register(name);
    bench.beating.add(name);
  }
  bench.wait(2 * RAFT.failureTimeoutMs);
  elect(bench, bench.members, bench.configuration.epoch);
  bench.wait(100);
  bench.effects = [];
  return { bench, members: bench.members };
}

describe('wishes', () => {
  it('follow the members: what they have elected is committed, and then announced', () => {
    const { bench, members } = open();
    const [a = '', b = '', c = ''] = members;
    const elected = elect(bench, b + a + c);
    expect(bench.metadata.configurations[P]).to.deep.equal(elected);
    expect(bench.sent(a, 'view').at(-1)?.configurations).to.deep.equal([
      { partition: P, configuration: elected },
    ]);
  });

  it('do not follow an older election that is told late', () => {
    const { bench, members } = open();
    const [a = '', b = '', c = ''] = members;
    const newest = elect(bench, b + a + c, 20);
    elect(bench, c + a + b, 19);
    expect(bench.configuration).to.deep.equal(newest);
  });

  it('count a partition as open although an earlier owner is heard last, while the metadata log is written', () => {
    const { bench, members } = open();
    const [a = '', b = '', c = ''] = members;
    for (const [names, number] of [[b + a + c, 21] as const, [c + a + b, 20] as const]) {
      const elected = {
        epoch: epoch(number),
        members: names.split('').map(member),
        ownerNonce: bench.nonceOf(names.charAt(0)),
      };
      const items = [{ partition: P, configuration: elected }];
      bench.says(names.charAt(0), { kind: 'elected', items });
    }
    bench.persist();
    expect(bench.state.serving.get(P)).to.equal(21);
  });

  it('keep the newest, if another one is elected while the metadata log is written', () => {
    const { bench, members } = open();
    const [a = '', b = '', c = ''] = members;
    for (const [place, names] of [b + a + c, c + a + b].entries()) {
      const configuration = {
        epoch: epoch(20 + place),
        members: names.split('').map(member),
        ownerNonce: bench.nonceOf(names.charAt(0)),
      };
      bench.says(names.charAt(0), { kind: 'elected', items: [{ partition: P, configuration }] });
    }
    bench.persist();
    expect(bench.configuration.epoch).to.equal(21);
    expect(bench.metadata.configurations[P]?.epoch).to.equal(21);
  });

  it('ask the owner for a replica when a member has died, and never fence', () => {
    const { bench, members } = open();
    const [owner = '', , third = ''] = members;
    const other = 'abcd'.split('').find((name) => !members.includes(name)) ?? '';
    const newcomer = (name: string) => ({ ...member(name), start: bench.nonceOf(name) });
    bench.kill(third);
    bench.wait(100);
    const [membersRequest] = bench.lastSent(owner, 'wish').partitions;
    expect(membersRequest).to.deep.equal({
      partition: P,
      epoch: bench.configuration.epoch,
      comes: newcomer(other),
      goes: member(third),
    });
    expect(bench.sent(owner, 'fence')).to.deep.equal([]);
  });

  it('are repeated until they are fulfilled, and taken back if the dead one returns', () => {
    const { bench, members } = open();
    const [owner = '', , third = ''] = members;
    bench.kill(third);
    bench.wait(2_500);
    expect(bench.sent(owner, 'wish').length).to.be.within(2, 4);
    bench.reboot(third);
    bench.register(third);
    bench.beating.add(third);
    bench.wait(200);
    expect(bench.lastSent(owner, 'wish').partitions).to.deep.equal([
      { partition: P, epoch: bench.configuration.epoch },
    ]);
  });

  it('name the new start when the newcomer has restarted, so that the owner begins anew', () => {
    const { bench, members } = open();
    const [owner = '', , third = ''] = members;
    const other = 'abcd'.split('').find((name) => !members.includes(name)) ?? '';
    bench.kill(third);
    bench.wait(100);
    bench.effects = [];
    bench.reboot(other);
    bench.register(other);
    bench.wait(200);
    const sent = bench.sent(owner, 'wish').flatMap(({ partitions }) => partitions);
    expect(sent.map(({ comes }) => comes?.start)).to.deep.equal([bench.nonceOf(other)]);
  });

  it('take a slave for what it says, though its epochs are ahead of the metadata log', () => {
    const { bench, members } = open();
    const [a = ''] = members;
    bench.register(a, {
      epoch: epoch(1_000),
      adopted: [{ partition: P, configuration: bench.configuration }],
    });
    bench.persist();
    expect(bench.of('stop')).to.deep.equal([]);
  });

  it('stop a metadata log that does not know that the partition was founded (N4)', () => {
    const bench = new CoordinatorBench({ settings: RAFT });
    const configuration = { epoch: epoch(7), members: [member('a')], ownerNonce: 'a.1' };
    bench.register('a', { epoch: epoch(7), adopted: [{ partition: partition(0), configuration }] });
    expect(bench.of('stop')).to.have.length(1);
  });

  it('keep a slave that was let go while the members took it in', () => {
    const { bench, members } = open();
    const leaver = ['a', 'b', 'c', 'd'].find((name) => !members.includes(name)) ?? '';
    bench.says(leaver, { kind: 'hand-over' });
    bench.persist();
    expect(bench.sent(leaver, 'drained')).to.have.length(1);
    const configuration = elect(bench, members + leaver);
    bench.register(leaver, { isLeaving: true, adopted: [{ partition: P, configuration }] });
    bench.persist();
    // Over its new link.
    expect([bench.sent(leaver, 'drained').length, bench.sent(leaver, 'registered').length]).to.deep.equal([
      0, 1,
    ]);
  });

  it('turn away a slave that could forget whom it has elected', () => {
    const bench = new CoordinatorBench({ settings: RAFT });
    bench.register('a', { durability: 'os' });
    expect(bench.lastSent('a', 'refused').why).to.contain('--durability fsync');
  });

  it('let the members that are left go on with what they have, if an operator says so', () => {
    const { bench, members } = open('abc');
    const [left = '', ...others] = members;
    for (const name of others) bench.kill(name);
    bench.wait(200);
    expect(bench.state.lost.get(P)).to.have.members(others.map(slaveId));
    expect(bench.order({ kind: 'forfeit', partitions: [P] })).to.equal('taken');
    bench.persist();
    expect(bench.members).to.equal(left);
    expect(bench.configuration, 'its data counts').to.not.have.property('since');
    expect(bench.configuration.epoch, 'above all that the members can have come to').to.be.at.least(2 ** 32);
  });
});
