/** An OK outlives the loss of any one machine (F9, F10), and a copy of a directory is refused (I2). */
import { expect } from 'chai';

import { withMembersMin } from '../../../src/coordination/membership/members-minimum.ts';
import { obey, start } from '../../support/fakes/coordinator-bench.ts';
import { SickScene, THREE } from '../../support/fakes/sick-scene.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { headChange } from '../../../src/coordination/metadata-log.ts';
import { slaveId } from '../../../src/common/ids.ts';
import { P, storeOf } from '../../support/fakes/slave-bench.ts';
import { report } from '../../support/fakes/slave-reports.ts';

describe('the minimum of members', () => {
  it('keeps dead members while nobody can take their place', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    scene.kill(third);
    scene.pass(1_000);
    scene.kill(second);
    scene.pass(10_000);
    expect(scene.bench.members).to.equal(owner + second);
    scene.kill(owner);
    start(scene.bench, second);
    start(scene.bench, third);
    scene.pass(2_000);
    expect(scene.bench.members).to.equal(second + third);
  });

  it('gives the places of dead members to spares at once', () => {
    const scene = new SickScene('abcde');
    const [owner, second, third, ...spares] = scene.roles;
    scene.kill(second);
    scene.kill(third);
    scene.pass(2_000);
    expect([...scene.bench.members].sort()).to.deep.equal([owner, ...spares].sort());
  });

  it('says for how long a rebuild waits for a dead member, and forgetting it ends that', () => {
    const scene = new SickScene('abcde');
    const { bench } = scene;
    const [, second, , spare] = scene.roles;
    const leftMsOf = (name: string) => statusOf(bench.state).slaves.find(({ id }) => id === name).graceLeftMs;
    for (const name of [second, spare]) scene.kill(name);
    scene.pass(10_000);
    expect(leftMsOf(second)).to.be.within(49_000, 52_000);
    expect([leftMsOf(spare), bench.members.length]).to.deep.equal([undefined, 2]);
    bench.order({ kind: 'forget', slave: slaveId(second) });
    scene.pass(2_000);
    expect(bench.members).to.have.length(3);
  });

  it('lets a slave step down only when a spare has its copy', () => {
    const scene = new SickScene('abc', { ...THREE, replicas: 2 });
    const [owner, second, spare] = scene.roles;
    scene.bench.says(owner, { kind: 'step-down' });
    scene.pass(1_000);
    expect([scene.bench.members, scene.bench.sent(owner, 'stepped-down').length]).to.deep.equal([
      second + spare,
      1,
    ]);
  });

  it('stays out of force after force-quorum, while the other members are only in the metadata log', () => {
    const { bench: before, roles } = new SickScene();
    const { metadata } = before;
    const settings = withMembersMin(metadata.settings, { wanted: 2, isMet: false });
    before.disk.commit([headChange({ ...metadata, settings })], () => undefined);
    before.persist();
    const bench = before.restart();
    start(bench, roles[1]);
    obey(bench, 3_000);
    expect([bench.members, bench.metadata.settings.membersMin]).to.deep.equal([roles[1], undefined]);
  });

  it('keeps a member that was cut off for a moment, if nobody can learn', () => {
    const scene = new SickScene('ab');
    const { bench } = scene;
    const [owner, second] = scene.roles;
    for (const name of 'ab') report(bench, name, { isLowOnSpace: true });
    scene.faults.set(owner, { beat: { unheard: [slaveId(second)] } });
    scene.pass(2_000);
    scene.faults.clear();
    scene.pass(2_000);
    expect([bench.members.length, bench.state.closed.size]).to.deep.equal([2, 0]);
  });

  it('comes into force again when every partition has as many', () => {
    const scene = new SickScene('a', withMembersMin(THREE, { wanted: 2, isMet: false }));
    expect(scene.bench.metadata.settings.membersMin).to.equal(undefined);
    start(scene.bench, 'b');
    scene.pass(1_000);
    expect([
      scene.bench.metadata.settings.membersMin,
      scene.bench.lastSent('a', 'view').membersMin,
    ]).to.deep.equal([2, 2]);
  });
});

describe('after a power failure', () => {
  const firstBack = (): readonly [SickScene['bench'], string] => {
    const { bench: before, roles } = new SickScene('ab', { ...THREE, replicas: 2, membersMin: undefined });
    const bench = before.restart();
    bench.reboot(roles[1]);
    start(bench, roles[1], { isSameKernelBoot: false });
    obey(bench, 10_000);
    return [bench, roles[0]];
  };

  it('the first machine that is back waits for a second', () => {
    const [bench, other] = firstBack();
    bench.reboot(other);
    start(bench, other, { isSameKernelBoot: false });
    bench.persist();
    expect(bench.sent(other, 'fence').length).to.equal(1);
  });

  it('one with damaged data waits for a sound member, however long that takes', () => {
    const { bench: before, roles } = new SickScene('ab', { ...THREE, replicas: 2, membersMin: undefined });
    const bench = before.restart();
    bench.reboot(roles[1]);
    start(bench, roles[1], { damaged: { partitions: [P], why: 'a bad bit' } });
    obey(bench, 60_000);
    expect(bench.members).to.equal(roles[0] + roles[1]);
  });

  it('one of three members waits for a slow boot, although spares are back', () => {
    const { bench: before, roles } = new SickScene('abcde');
    const [first, second, third, ...spares] = roles;
    const bench = before.restart();
    for (const name of [third, ...spares]) {
      bench.reboot(name);
      start(bench, name, { isSameKernelBoot: false });
    }
    obey(bench, 60_000);
    expect(bench.members).to.equal(first + second + third);
  });

  /** The only live member of three has restarted its kernel. */
  function alone(reply: object): readonly [SickScene['bench'], readonly string[]] {
    const { bench: before, roles } = new SickScene('abcde');
    const bench = before.restart();
    for (const name of roles.slice(2)) {
      bench.reboot(name);
      start(bench, name, { isSameKernelBoot: false });
    }
    while (bench.sent(roles[2], 'fence').length === 0) bench.wait(100);
    bench.answers(roles[2], reply);
    obey(bench, 5_000);
    return [bench, roles];
  }

  it('one that has caught up since then waits for nobody', () => {
    const [bench, [first]] = alone({ hasCaughtUp: true });
    expect(bench.members).not.to.include(first);
  });

  it('the status says for whom it waits, and forgetting them ends that', () => {
    const [bench, [first, second, third]] = alone({});
    const [hold] = statusOf(bench.state).holds;
    expect(hold).to.deep.include({
      reason: 'rebooted',
      missing: [first, second],
      present: [third],
      partitions: 1,
    });
    expect(hold.leftMs).to.be.within(580_000, 600_000);
    for (const name of [first, second])
      expect(bench.order({ kind: 'forget', slave: slaveId(name) })).to.equal('taken');
    obey(bench, 5_000);
    expect([bench.stageOf(first), bench.stageOf(second), statusOf(bench.state).holds]).to.deep.equal([
      undefined,
      undefined,
      undefined,
    ]);
    expect(bench.members).to.have.length(3).and.include(third);
  });

  it('forgetting a dead member ends that wait with raft, too, where it stays listed', () => {
    const scene = new SickScene('abcd', { ...THREE, replication: 'raft' });
    const { bench } = scene;
    const [, second] = scene.roles;
    const leftMs = () => statusOf(bench.state).slaves.find(({ id }) => id === second).graceLeftMs;
    scene.kill(second);
    scene.pass(2_000);
    expect(leftMs()).to.be.above(50_000);
    expect(bench.order({ kind: 'forget', slave: slaveId(second) })).to.equal('taken');
    expect(leftMs()).to.equal(undefined);
  });

  /** Both missing members are forgotten, and the leader dies before the fence has ended. */
  function forgottenBeforeNewLeader(): readonly [SickScene['bench'], readonly string[]] {
    const [before, roles] = alone({});
    for (const name of roles.slice(0, 2)) before.order({ kind: 'forget', slave: slaveId(name) });
    before.persist();
    expect(before.metadata.configurations[0].members).to.have.length(3);
    return [before.restart(), roles];
  }

  it('a new leader does not wait again for those that were forgotten', () => {
    const [bench, [first, second, ...living]] = forgottenBeforeNewLeader();
    for (const name of living) start(bench, name, { isSameKernelBoot: false, registeredForMs: 6_000 });
    obey(bench, 5_000);
    expect([bench.stageOf(first), bench.stageOf(second)]).to.deep.equal([undefined, undefined]);
    expect([...bench.members]).to.have.members(living);
  });

  it('one that was forgotten, and returns before the wait has ended, is given up no longer', () => {
    const [bench, [first]] = forgottenBeforeNewLeader();
    start(bench, first);
    bench.persist();
    expect(bench.metadata.slaves.find(({ id }) => id === first)).not.to.have.property('isGivenUp');
  });

  it('it goes on alone if none comes', () => {
    const [bench] = firstBack();
    bench.wait(6_000);
    expect(bench.members.length).to.equal(1);
  });
});

describe('a later start of a store at another address', () => {
  const BOOT = { boot: { count: 2, nonce: 'copy' }, host: 'elsewhere' };

  /** What the later start is told. The link of the first one stays. */
  function attempt({ bench }: SickScene): unknown {
    const link = bench.links.get('a') ?? 0;
    bench.register('a', BOOT);
    bench.persist();
    const { isFinal, isStale } = bench.sent('a', 'refused').at(-1) ?? {};
    bench.links.set('a', link);
    return { isFinal, isStale };
  }

  it('is refused for good if the first is still heard', () => {
    const scene = new SickScene();
    expect(attempt(scene)).to.deep.equal({ isFinal: false, isStale: undefined });
    scene.pass(1_000);
    expect(attempt(scene)).to.deep.equal({ isFinal: true, isStale: true });
  });

  function stoppedAtOwnAddresses(): SickScene['bench'] {
    const { bench } = new SickScene();
    for (const name of 'ab') {
      bench.kill(name);
      start(bench, name, { host: name });
      bench.persist();
      bench.kill(name);
    }
    return bench;
  }

  it("does not lock the original out from another machine's address", () => {
    const bench = stoppedAtOwnAddresses();
    start(bench, 'a', { boot: { count: 3, nonce: 'copy' }, host: 'b' });
    expect(bench.lastSent('a', 'refused')).to.include({ isFinal: false });
    // A copy that was refused has set its data aside.
    start(bench, 'a', { store: storeOf('z'), host: 'b' });
    expect(bench.lastSent('a', 'refused')).to.include({ isFinal: false });
    start(bench, 'a', { host: 'a' });
    bench.persist();
    expect(bench.sent('a', 'registered')).to.have.length(1);
  });

  it("is marked at another machine's address, too, if it is older than the original", () => {
    const bench = stoppedAtOwnAddresses();
    start(bench, 'a', { boot: { count: 1, nonce: 'copy' }, host: 'b' });
    expect(bench.lastSent('a', 'refused')).to.include({ isFinal: true, isStale: true });
  });

  it('is taken if two machines have swapped their directories', () => {
    const bench = stoppedAtOwnAddresses();
    for (const [name, host] of ['ab', 'ba', 'ab']) start(bench, name, { host });
    bench.persist();
    expect(['a', 'b'].map((name) => bench.sent(name, 'registered').length)).to.deep.equal([1, 1]);
  });

  it('is taken when the first has fallen silent', () => {
    const scene = new SickScene();
    attempt(scene);
    scene.names.delete('a');
    scene.pass(1_400);
    attempt(scene);
    expect(scene.bench.stageOf('a')).to.not.equal('dead');
  });
});
