/** What becomes of damaged slaves (K4), and of replicas that disagree (K7). */
import { expect } from 'chai';

import { epoch, type Partition, partition, slaveId } from '../../../src/common/ids.ts';
import type { FromSlave } from '../../../src/common/message/control.ts';
import type { ClusterSettings } from '../../../src/common/view.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { type CoordinatorBench, founded, obey, running } from '../../support/fakes/coordinator-bench.ts';
import { P, SETTINGS, storeOf } from '../../support/fakes/slave-bench.ts';

const THREE: ClusterSettings = { ...SETTINGS, partitions: 1, replicas: 3 };

const why = 'a record does not match its checksum';

const damage = (bench: CoordinatorBench, name: string, partitions: readonly Partition[] = [P]): void =>
  bench.says(name, { kind: 'damaged', partitions, why });

const rebuilt = (bench: CoordinatorBench): string =>
  [...bench.links.keys()].filter((name) => bench.sent(name, 'rebuild').length > 0).join('');

/** All of them say so with their registrations, to a new leader. */
function allDamaged(
  before: CoordinatorBench,
  damaged: Readonly<Record<string, readonly Partition[]>>,
): CoordinatorBench {
  const bench = before.restart();
  for (const [name, partitions] of Object.entries(damaged)) {
    bench.register(name, { damaged: { partitions, why } });
    bench.beating.add(name);
  }
  obey(bench);
  return bench;
}

describe('a damaged slave', () => {
  it('is rebuilt when it is durable that its store has failed', () => {
    const { bench } = founded('abc', THREE);
    damage(bench, 'b');
    expect([bench.stageOf('b'), rebuilt(bench), bench.sent('b', 'buried')]).to.deep.equal(['dead', '', []]);
    bench.persist();
    expect([rebuilt(bench), bench.metadata.failedStores.length]).to.deep.equal(['b', 1]);
  });

  describe('with raft', () => {
    let bench: CoordinatorBench;
    let [owner, damaged, third] = ['', '', ''];
    const wishedAway = (): string | undefined => bench.lastSent(owner, 'wish').partitions[0]?.goes?.slave;

    beforeEach(() => {
      ({ bench } = founded('abc', { ...THREE, replication: 'raft' }));
      [owner = '', damaged = '', third = ''] = bench.members.split('');
      damage(bench, damaged);
      bench.wait(100);
    });

    it('is rebuilt only when the members have removed it', () => {
      expect([rebuilt(bench), wishedAway()]).to.deep.equal(['', damaged]);
      const members = bench.configuration.members.filter(({ slave }) => slave !== damaged);
      const configuration = { ...bench.configuration, epoch: epoch(bench.configuration.epoch + 8), members };
      bench.says(owner, { kind: 'elected', items: [{ partition: P, configuration }] });
      bench.wait(100);
      expect(rebuilt(bench)).to.equal(damaged);
    });

    it('stays until a member that is too far behind has been removed', () => {
      bench.says(owner, {
        kind: 'unfit',
        partition: P,
        epoch: bench.configuration.epoch,
        slave: slaveId(third),
      });
      bench.wait(100);
      expect([rebuilt(bench), wishedAway()]).to.deep.equal(['', third]);
    });
  });

  const endings: Readonly<Record<string, FromSlave>> = {
    rebuilt: { kind: 'damaged', partitions: [P], why },
    'started on a new disk': { kind: 'failed', why },
  };

  for (const [name, message] of Object.entries(endings))
    it(`is not chosen by a fence that it has answered before it was ${name}`, () => {
      const { bench } = founded('abc', THREE);
      bench.kill('c');
      bench.persist();
      bench.answers('a');
      bench.says('a', message);
      bench.persist();
      bench.reboot('a');
      bench.register('a', { store: storeOf('z') });
      bench.persist();
      bench.answers('b');
      bench.persist();
      expect(bench.members).to.equal('b');
    });

  it('hears the order again if it registers again', () => {
    const before = founded('abc', THREE).bench;
    damage(before, 'b');
    before.persist();
    const bench = allDamaged(before, { b: [P] });
    expect([rebuilt(bench), bench.sent('b', 'refused')]).to.deep.equal(['b', []]);
  });

  it('stays if it is the last member, however quickly the others have gone', () => {
    const { bench } = founded('abc', THREE);
    for (const name of 'abc') damage(bench, name);
    bench.persist();
    expect([rebuilt(bench), bench.lastSent('c', 'irreplaceable').partitions]).to.deep.equal(['ab', [P]]);
    expect(statusOf(bench.state).slaves.at(-1)?.damage).to.deep.equal({ why, partitions: [P] });
  });

  it('stays if all members are damaged', () => {
    const bench = allDamaged(running('abc', { settings: THREE }), { a: [P], b: [P], c: [P] });
    expect([rebuilt(bench), bench.members.length]).to.deep.equal(['', 3]);
  });

  it('is not sent away for a member whose link is closed, but as soon as that is back', () => {
    const { bench } = founded('ab');
    bench.feed({ kind: 'link-closed', link: bench.links.get('b') ?? 0 });
    damage(bench, 'a');
    bench.persist();
    expect(rebuilt(bench)).to.equal('');
    bench.register('b');
    bench.persist();
    expect(rebuilt(bench)).to.equal('a');
  });

  it('is not sent away if the others would be no majority, with raft', () => {
    const { bench } = founded('abc', { ...THREE, replication: 'raft' });
    bench.kill('c');
    damage(bench, 'b');
    bench.persist();
    expect([rebuilt(bench), bench.state.unfit.size]).to.deep.equal(['', 0]);
  });

  it('leaves a partition to one that is damaged only elsewhere, and keeps the other', () => {
    const bench = allDamaged(running('ab', { settings: SETTINGS }), { a: [P], b: [partition(1)] });
    const members = bench.state.view.configurations.map((one) =>
      one.members.map(({ slave }) => slave).join(''),
    );
    expect([rebuilt(bench), members]).to.deep.equal(['', ['b', 'a']]);
  });
});

describe('a salvaged store', () => {
  /** Returns what it is answered, after its disk has failed. */
  function salvage(bench: CoordinatorBench, name: string): string {
    bench.reboot(name);
    bench.register(name, { damaged: { partitions: [P], why }, isSalvaged: true });
    bench.persist();
    return bench.sent(name, 'refused').at(-1)?.why ?? `${bench.stageOf(name)}${rebuilt(bench)}`;
  }

  it('is admitted as the last member, although its disk has failed, and stays damaged', () => {
    const { bench } = founded('a', { ...THREE, replicas: 1 });
    bench.says('a', { kind: 'failed', why });
    bench.persist();
    salvage(bench, 'a');
    obey(bench);
    expect([bench.members, rebuilt(bench), bench.sent('a', 'refused')]).to.deep.equal(['a', '', []]);
    expect(bench.lastSent('a', 'irreplaceable').partitions).to.deep.equal([P]);
    expect(bench.metadata.failedStores).to.have.length(1);
  });

  it('waits while another member lives, and is refused when that has taken over', () => {
    const { bench } = founded('ab', { ...THREE, replicas: 2 });
    bench.says('a', { kind: 'failed', why });
    expect(salvage(bench, 'a')).to.contain('b has a replica');
    obey(bench);
    expect(salvage(bench, 'a')).to.contain('no partition needs');
  });

  it('gets no vote among members that may return, with raft', () => {
    const { bench } = founded('abc', { ...THREE, replication: 'raft' });
    for (const name of 'abc') bench.kill(name);
    expect(salvage(bench, 'a')).to.contain('has a replica');
  });
});

describe('replicas that report digests', () => {
  function report(bench: CoordinatorBench, name: string, digest: number, seq = 7): void {
    const digests = [{ epoch: epoch(1), seq, count: 5, digest }];
    bench.says(name, { kind: 'digests', items: [{ partition: P, digests }] });
  }

  const blamed = (bench: CoordinatorBench): string =>
    [...bench.links.keys()].filter((name) => bench.sent(name, 'diverged').length > 0).join('');

  it('are contradicted only by a majority at the same position', () => {
    const { bench } = founded('abc', THREE);
    report(bench, 'a', 1);
    report(bench, 'b', 2);
    report(bench, 'c', 2, 8);
    expect([blamed(bench), statusOf(bench.state).diverged]).to.deep.equal(['', undefined]);
    report(bench, 'c', 2);
    expect(blamed(bench)).to.equal('a');
  });

  it('are named in the status while two disagree, and nobody is blamed', () => {
    const { bench } = founded('ab');
    report(bench, 'a', 1);
    report(bench, 'b', 2);
    expect(blamed(bench)).to.equal('');
    expect(statusOf(bench.state).diverged?.[0]?.slaves).to.have.members([slaveId('a'), slaveId('b')]);
    report(bench, 'a', 2);
    expect(statusOf(bench.state).diverged).to.equal(undefined);
  });
});
