/** Registration: who may be a slave of this cluster, and as whom. */
import { expect } from 'chai';

import { epoch, partition, slaveId } from '../../../src/common/ids.ts';
import type { FromSlave, ToSlave } from '../../../src/common/message/control.ts';
import { instant } from '../../../src/common/time.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { CLUSTER_ID, CoordinatorBench, founded } from '../../support/fakes/coordinator-bench.ts';
import { configuration, P, SETTINGS, storeOf } from '../../support/fakes/slave-bench.ts';

const refused = (bench: CoordinatorBench, name: string): (ToSlave & { kind: 'refused' }) | undefined =>
  bench.sent(name, 'refused').at(-1);

/** One slave, registered with its third start. */
function known(): CoordinatorBench {
  const bench = new CoordinatorBench();
  bench.reboot('a');
  bench.reboot('a');
  bench.register('a');
  bench.persist();
  return bench;
}

const CLONE = { host: 'other', boot: { count: 4, nonce: 'clone' } };
const STRANGER = { store: storeOf('z'), clusterId: undefined, boot: { count: 1, nonce: 'z.1' } };

describe('a slave that registers', () => {
  it('is welcome when its record is committed, and not before', () => {
    const bench = new CoordinatorBench();
    bench.register('a');
    expect(bench.sent('a', 'registered')).to.deep.equal([]);
    bench.persist();
    expect(bench.lastSent('a', 'registered')).to.include({ clusterId: CLUSTER_ID });
    expect(bench.metadata.slaves.map(({ id, store, boot }) => ({ id, store, boot }))).to.deep.equal([
      { id: 'a', store: storeOf('a'), boot: { count: 1, nonce: 'a.1' } },
    ]);
  });

  it('gets the first partitions without a wait for others only if it is the one slave of its server', () => {
    const membersWith = (hasOneSlave: boolean): string => {
      const bench = new CoordinatorBench({ policy: { rejoinGraceMs: 0, handBackGraceMs: 0, hasOneSlave } });
      bench.register('a');
      bench.persist();
      bench.beat('a');
      bench.wait(100);
      bench.persist();
      return bench.members;
    };
    expect([membersWith(true), membersWith(false)]).to.deep.equal(['a', '']);
  });

  it('is announced to the others', () => {
    const bench = known();
    bench.register('b');
    expect(bench.lastSent('a', 'view').slaves.map(({ id }) => id)).to.deep.equal(['b']);
  });

  it('tells its port for reads, which is committed and announced', () => {
    const bench = known();
    bench.register('b', { readPort: 8_001 });
    expect(bench.lastSent('a', 'view').slaves.map(({ readPort }) => readPort)).to.deep.equal([8_001]);
    bench.persist();
    const { slaves } = bench.restart().state.view;
    expect(Array.from(slaves.values(), ({ id, readPort }) => [id, readPort])).to.deep.equal([
      ['a', 4],
      ['b', 8_001],
    ]);
  });

  it('has its node port committed and announced only if it has the gateway of a ring', () => {
    const bench = new CoordinatorBench({ settings: { ...SETTINGS, partitions: 4 } });
    const ports = { nodePort: 16_879, announcedPort: 30_001 };
    bench.register('b', { ...ports, isBesideCoordination: true });
    bench.register('c', ports);
    bench.persist();
    const [b, c] = bench.restart().state.view.slaves.values();
    expect(b).to.include(ports);
    expect(c).to.not.have.any.keys('nodePort', 'announcedPort');
  });

  it('tells its zone, which is committed, announced, shown and kept in mind', () => {
    const bench = known();
    bench.register('b', { zone: 'rack-1' });
    expect(bench.lastSent('a', 'view').slaves.map(({ zone }) => zone)).to.deep.equal(['rack-1']);
    bench.persist();
    const zonesIn = (of: CoordinatorBench): readonly unknown[] =>
      statusOf(of.restart().state).slaves.map(({ id, zone }) => [id, zone]);
    expect(zonesIn(bench)).to.deep.equal([
      ['a', undefined],
      ['b', 'rack-1'],
    ]);
  });

  it('brings the settings of the cluster home', () => {
    const bench = known();
    expect(bench.lastSent('a', 'registered').view.settings).to.deep.equal(bench.settings);
  });

  it('that has replaced its link is welcomed for the registration over the new one', () => {
    const bench = new CoordinatorBench();
    const first = bench.register('a');
    bench.register('a');
    expect(bench.of('close-link').map(({ link }) => link)).to.deep.equal([first]);
    bench.disk.completeNext();
    expect(bench.of('send')).to.deep.equal([]);
    bench.persist();
    expect(bench.sent('a', 'registered')).to.have.length(1);
  });
});

describe('a store', () => {
  it('of another cluster is turned away for good', () => {
    const bench = new CoordinatorBench();
    bench.register('a', { clusterId: 'd'.repeat(32) });
    expect(refused(bench, 'a')).to.deep.include({ isFinal: true });
    expect(bench.state.view.slaves.size).to.equal(0);
  });

  it('that was just made has no cluster yet, and is welcome (I1)', () => {
    const bench = new CoordinatorBench();
    bench.register('a', { clusterId: undefined });
    bench.persist();
    expect(bench.sent('a', 'registered')).to.have.length(1);
  });

  it('whose disk failed is turned away for good, also after a restart of the coordination server (I3)', () => {
    const bench = known();
    bench.says('a', { kind: 'failed', why: 'EIO' });
    bench.persist();
    expect(bench.stageOf('a')).to.equal('dead');
    const again = bench.restart();
    again.reboot('a');
    again.register('a');
    expect(refused(again, 'a')).to.include({ isFinal: true });
    again.wait(2 * SETTINGS.failureTimeoutMs);
    again.register('a', STRANGER);
    again.persist();
    expect(refused(again, 'a'), 'with an empty directory it is welcome').to.equal(undefined);
  });
});

describe('a start of a slave (I2)', () => {
  it('that registers again is a reconnection', () => {
    const bench = known();
    bench.register('a');
    bench.persist();
    expect(bench.sent('a', 'registered')).to.have.length(1);
  });

  it('that is later is a restart', () => {
    const bench = known();
    bench.reboot('a');
    bench.register('a');
    bench.persist();
    expect(bench.metadata.slaves[0]?.boot).to.deep.equal({ count: 4, nonce: 'a.4' });
  });

  it('that is later, at another address while the earlier one is connected, is told what to do', () => {
    const bench = known();
    bench.register('a', CLONE);
    expect(refused(bench, 'a')).to.include({ isFinal: false });
    expect(refused(bench, 'a')?.why).to.match(
      /in use at host:7000\. If its directory is a copy, start it with an empty one\. If it was moved, it joins/,
    );
  });

  it('that is later, at another address, does not displace an earlier one that has yet to find a new leader', () => {
    const bench = known().restart();
    bench.register('a', CLONE);
    expect(refused(bench, 'a')).to.include({ isFinal: false });
    bench.register('a', { boot: { count: 3, nonce: 'a.3' } });
    bench.persist();
    expect(bench.sent('a', 'registered')).to.have.length(1);
  });

  it('that is later, at another address, is admitted once the earlier one has been silent for the failure timeout', () => {
    const bench = known().restart();
    bench.register('a', CLONE);
    bench.wait(3 * SETTINGS.failureTimeoutMs);
    bench.register('a', CLONE);
    bench.persist();
    expect(bench.metadata.slaves[0]?.host).to.equal('other');
  });

  it('that is later, at another address, is refused for good while the earlier one is heard, also beside a second clone', () => {
    const bench = known();
    const areFinal = (): (boolean | undefined)[] =>
      [CLONE, { host: 'third', boot: { count: 4, nonce: 'second clone' } }].map((clone) => {
        bench.register('a', clone);
        return bench.lastSent('a', 'refused').isFinal;
      });
    expect(areFinal()).to.deep.equal([false, false]);
    for (let ms = 0; ms <= SETTINGS.failureTimeoutMs; ms += SETTINGS.heartbeatMs) {
      bench.wait(SETTINGS.heartbeatMs);
      bench.beat('a');
    }
    expect(areFinal()).to.deep.equal([true, true]);
  });

  it('that is later, at another address, need not wait if it is the one slave of its server', () => {
    const policy = { rejoinGraceMs: 0, handBackGraceMs: 0, hasOneSlave: true };
    const bench = new CoordinatorBench({ disk: known().disk, policy });
    bench.register('a', CLONE);
    bench.persist();
    expect(bench.metadata.slaves[0]?.host).to.equal('other');
  });

  it('that the metadata log has passed is an old copy that was put back', () => {
    const bench = known();
    bench.register('a', { boot: { count: 2, nonce: 'a.2' } });
    expect(refused(bench, 'a')).to.include({ isFinal: true });
  });

  it('with the same count and another nonce is an old copy that was put back', () => {
    const bench = known();
    bench.register('a', { boot: { count: 3, nonce: 'other' } });
    expect(refused(bench, 'a')).to.include({ isFinal: true });
  });

  it('is remembered by the metadata log', () => {
    const again = known().restart();
    again.register('a', { boot: { count: 2, nonce: 'a.2' } });
    expect(refused(again, 'a')).to.include({ isFinal: true });
  });
});

describe('a slave under the name of another', () => {
  it('is turned away for good while that one is connected', () => {
    const bench = known();
    bench.register('a', { ...STRANGER, port: 7_777 });
    expect(refused(bench, 'a')?.isFinal).to.equal(true);
    expect(refused(bench, 'a')?.why).to.include('in use');
  });

  it("is told to ask again if it has that one's address, whose link then only looks open", () => {
    const bench = known();
    bench.register('a', STRANGER);
    expect(refused(bench, 'a')?.isFinal).to.equal(false);
  });

  it('is told to ask again while that one is being waited for', () => {
    const bench = known();
    bench.feed({ kind: 'link-closed', link: bench.links.get('a') ?? 0 });
    bench.register('a', STRANGER);
    expect(refused(bench, 'a')?.isFinal).to.equal(false);
  });

  it('is a stranger without data when that one is dead', () => {
    const { bench, roles } = founded('ab');
    const [, copy = ''] = roles;
    bench.kill(copy);
    bench.register(copy, STRANGER);
    bench.persist();
    expect(bench.stageOf(copy)).to.equal('joining');
    bench.answers(roles[0] ?? '');
    bench.persist();
    expect(bench.members).to.equal(roles[0]);
  });
});

describe('a slave that may forget what it has written', () => {
  it('is refused where members elect their owner: it could elect two', () => {
    const bench = new CoordinatorBench({ settings: { ...SETTINGS, replicas: 3, replication: 'raft' } });
    bench.register('a', { durability: 'os' });
    expect(bench.lastSent('a', 'refused')).to.deep.equal({
      kind: 'refused',
      why: 'with --replication raft, a slave must not forget its vote: start it with --durability fsync',
      isFinal: true,
    });
  });

  it('is welcome elsewhere', () => {
    const bench = new CoordinatorBench();
    bench.register('a', { durability: 'os' });
    expect(bench.state.view.slaves.size).to.equal(1);
  });
});

describe('a slave that has persisted more than the metadata log knows (N4)', () => {
  const stops = (bench: CoordinatorBench): number => bench.of('stop').length;

  it('stops the coordination server: its metadata log is an old one', () => {
    const bench = new CoordinatorBench();
    bench.register('a', { epoch: epoch(1) });
    expect(stops(bench)).to.equal(1);
    expect(bench.state.view.slaves.size).to.equal(0);
  });

  it('is refused instead if it is of a forced quorum that has given it nothing', () => {
    const bench = new CoordinatorBench();
    bench.register('a', { epoch: epoch(2 ** 44) });
    expect(JSON.stringify(bench.of('send').at(-1))).to.include('belongs to a forced quorum');
    expect([stops(bench), bench.state.lastNumber]).to.deep.equal([0, 0]);
  });

  it('stops it also where members elect their owner, if no partition was ever given out', () => {
    const bench = new CoordinatorBench({ settings: { ...SETTINGS, replicas: 3, replication: 'raft' } });
    bench.register('a', { epoch: epoch(2 ** 48 - 2) });
    expect([stops(bench), bench.state.lastNumber]).to.deep.equal([1, 0]);
  });

  it('does not if it belongs to another cluster', () => {
    const bench = new CoordinatorBench();
    bench.register('a', { epoch: epoch(1), clusterId: 'd'.repeat(32) });
    expect(stops(bench)).to.equal(0);
  });

  it('is refused if nothing here is its own: anybody could say that', () => {
    const { bench } = founded('ab');
    bench.register('c', { epoch: epoch(2 ** 47) });
    expect(bench.lastSent('c', 'refused').why).to.contain('is only at epoch');
    bench.register('c');
    bench.persist();
    bench.says('c', { kind: 'outdated', partition: P, epoch: epoch(2 ** 47) });
    expect([stops(bench), bench.state.lastNumber < 100]).to.deep.equal([0, true]);
  });

  const NOWHERE = { partition: partition(300), epoch: epoch(1) };
  const none = { epoch: epoch(1), members: [], ownerNonce: '' };
  const reply = { end: { epoch: epoch(0), seq: 0 }, adopted: none, leases: [], unknownLeasesMs: 0 };
  const odd: readonly FromSlave[] = [
    { kind: 'unfit', ...NOWHERE, slave: slaveId('a') },
    { kind: 'grown', ...NOWHERE, configuration: none },
    { kind: 'grow-dropped', ...NOWHERE, why: '' },
    { kind: 'outdated', ...NOWHERE },
    { kind: 'serving', items: [NOWHERE] },
    { kind: 'elected', items: [{ ...NOWHERE, configuration: none }] },
    { kind: 'confirm', askedAt: instant(0), partitions: [NOWHERE.partition] },
    { kind: 'fenced', epoch: epoch(1), answers: [{ ...NOWHERE, ...reply }] },
  ];
  for (const message of odd) {
    it(`is cut off if it speaks of a partition that there is not: ${message.kind}`, () => {
      const { bench } = founded('ab');
      const link = bench.register('c');
      bench.persist();
      bench.says('c', message);
      expect(bench.of('close-link').at(-1)).to.deep.include({ link });
    });
  }

  it('is refused if a forced quorum has passed over its epoch', () => {
    const bench = known();
    Object.assign(bench.state, {
      lastNumber: 100,
      durableNumber: 100,
      lostEpochs: [{ after: 5, before: 100 }],
    });
    bench.register('a', { epoch: epoch(7) });
    expect(JSON.stringify(bench.of('send').at(-1))).to.include('a forced quorum has lost');
    expect(stops(bench)).to.equal(0);
  });

  it('stops it also when it says so later', () => {
    const bench = known();
    bench.says('a', { kind: 'outdated', partition: P, epoch: epoch(0) });
    expect(stops(bench)).to.equal(0);
    bench.says('a', { kind: 'outdated', partition: P, epoch: epoch(7) });
    expect(stops(bench)).to.equal(1);
  });
});

describe('a slave that comes back under another kernel, and had only the page cache (I4)', () => {
  const LOST = { durability: 'os', isSameKernelBoot: false } as const;

  /** The copy came back like this, and the partition was fenced without it. */
  function healed(): { readonly bench: CoordinatorBench; readonly owner: string; readonly copy: string } {
    const { bench, roles } = founded('ab');
    const [owner = '', copy = ''] = roles;
    bench.reboot(copy);
    bench.register(copy, LOST);
    bench.persist();
    for (const name of roles) bench.answers(name);
    bench.persist();
    return { bench, owner, copy };
  }

  it('is no member any more, and learns anew', () => {
    const { bench, owner, copy } = healed();
    expect(bench.members).to.equal(owner);
    bench.serves(owner);
    bench.persist();
    expect(bench.lastSent(owner, 'grow').members.at(-1)?.slave).to.equal(copy);
  });

  it('is not doubted again when it only reconnects', () => {
    const { bench, owner, copy } = healed();
    bench.serves(owner);
    bench.persist();
    const { epoch: number, members, ownerNonce } = bench.lastSent(owner, 'grow');
    bench.says(owner, { kind: 'grown', partition: P, configuration: { epoch: number, members, ownerNonce } });
    bench.persist();
    bench.serves(owner);
    bench.effects = [];
    bench.register(copy, LOST);
    bench.wait(SETTINGS.failureTimeoutMs);
    expect(bench.sent(owner, 'fence')).to.deep.equal([]);
    expect(bench.members).to.include(copy);
  });

  it('remains a member where nobody else has anything', () => {
    const { bench, roles } = founded('a');
    const [owner = ''] = roles;
    bench.reboot(owner);
    bench.register(owner, LOST);
    bench.persist();
    bench.answers(owner);
    bench.persist();
    expect(bench.configuration).to.deep.equal({ ...configuration(2, owner), ownerNonce: `${owner}.2` });
  });

  it('loses nothing with every other durability', () => {
    const { bench, roles } = founded('ab');
    const [owner = '', copy = ''] = roles;
    bench.reboot(copy);
    bench.register(copy, { isSameKernelBoot: false });
    bench.persist();
    expect(bench.sent(owner, 'fence')).to.deep.equal([]);
  });
});
