/** The sick machine goes, the sound ones stay, and it comes back by itself (U2 to U4). */
import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import { suspicionOf } from '../../../src/coordination/health/suspicion.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { type Fault, SickScene, THREE } from '../../support/fakes/sick-scene.ts';
import { report } from '../../support/fakes/slave-reports.ts';

const FAULTS: Readonly<Record<string, readonly [Fault, number]>> = {
  'disk-slow': [{ diskMs: 200 }, 3_600],
  'disk-hung': [{ beat: { commitHung: true } }, 1_000],
  network: [{ delayMs: 300 }, 1_000],
};

describe('a sick slave', () => {
  for (const [sickness, [fault, withinMs]] of Object.entries(FAULTS)) {
    for (const [place, role] of ['owner', 'follower'].entries()) {
      it(`is removed within ${withinMs} ms: ${sickness} at the ${role}`, () => {
        const scene = new SickScene();
        const name = scene.roles[place] ?? '';
        const others = scene.bench.members.replace(name, '');
        scene.faults.set(name, fault);
        scene.pass(withinMs);
        expect([scene.sick, scene.bench.members]).to.deep.equal([`${name}:${sickness}`, others]);
      });
    }

    it(`is nobody if all are alike: ${sickness}`, () => {
      const scene = new SickScene();
      const before = scene.bench.configuration;
      for (const name of scene.names) scene.faults.set(name, fault);
      scene.pass(10_000);
      expect([scene.sick, scene.bench.configuration]).to.deep.equal(['', before]);
    });
  }

  it('is one that alone does not hear the leader, although its heartbeats arrive', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    scene.faults.set(owner, { cutFrom: second });
    scene.deaf.add(owner);
    scene.pass(2_400);
    expect([scene.sick, scene.bench.members]).to.deep.equal([`${owner}:network`, second + third]);
  });

  it('is nobody if two do not hear the leader', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    for (const name of [owner, second]) scene.faults.set(name, { cutFrom: third });
    scene.pass(2_400);
    expect(scene.sick).to.not.match(new RegExp(`[${owner}${second}]:`));
  });

  it('yields over a silent link, before its verdict, if another of its links is slow', () => {
    const scene = new SickScene();
    scene.pass(6_000);
    const report = { ...scene.reportOf('a'), links: [{ slave: slaveId('c'), delayMs: 300 }] };
    scene.bench.says('a', report);
    const suspicions = [
      ['a', 'b'],
      ['b', 'a'],
    ].map(([one = '', other = '']) => suspicionOf(scene.bench.state, slaveId(one), slaveId(other)));
    expect(suspicions).to.deep.equal([2, 0]);
  });

  it('is the follower at a link to the owner that stands still, and stays away', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    scene.faults.set(owner, { silentTo: second });
    scene.pass(10_000);
    expect([scene.sick, scene.bench.members]).to.deep.equal([`${second}:network`, owner + third]);
  });

  it('is the follower at a link to the owner that loses packets for long, but no spare', () => {
    const scene = new SickScene('abcd');
    const [owner, second, , spare] = scene.roles;
    scene.faults.set(owner, { lossyTo: spare });
    scene.pass(6_000);
    scene.faults.set(owner, { lossyTo: second });
    scene.pass(1_600);
    expect(scene.sick).to.equal('');
    scene.pass(10_000);
    expect([scene.sick, scene.bench.members.includes(second)]).to.deep.equal([`${second}:network`, false]);
  });

  it('is the owner whose links to both followers lose packets in turn', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    for (const lossyTo of [second, third, second, third]) {
      scene.faults.set(owner, { lossyTo });
      scene.pass(800);
    }
    expect(scene.sick).to.equal(`${owner}:network`);
  });

  it('is the follower that loses heartbeats, although the link to the other one has just had a hiccup', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    scene.faults.set(owner, { lossyTo: third });
    scene.pass(1_000);
    scene.faults.set(owner, { lossyTo: second });
    for (let beat = 1; beat <= 15; beat += 1) {
      scene.faults.set(second, { beat: { sequence: 1_000 * beat } });
      scene.pass(200);
    }
    expect(scene.sick).to.equal(`${second}:network`);
  });

  for (const [whose, losingOf] of [
    ['its own', (owner: string) => [owner]],
    ['all other', (_: string, ...followers: string[]) => followers],
  ] as const)
    it(`is the owner at a single silent link, if ${whose} heartbeats come with gaps`, () => {
      const scene = new SickScene();
      const [owner, second, third] = scene.roles;
      for (let beat = 1; beat <= 5; beat += 1) {
        for (const name of losingOf(owner, second, third))
          scene.faults.set(name, { beat: { sequence: 1_000 * beat } });
        scene.faults.set(owner, { ...scene.faults.get(owner), silentTo: second });
        scene.pass(200);
      }
      expect(scene.sick).to.equal(`${owner}:network`);
    });

  it('is not the owner whose link to a removed follower stays slow, and whose other link has a hiccup', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    scene.faults.set(second, { lossyTo: owner });
    scene.pass(6_000);
    scene.faults.set(third, { lossyTo: owner });
    scene.pass(1_000);
    expect(scene.sick).to.equal(`${second}:network`);
  });

  it('is not the owner at a silent link for a single lost heartbeat', () => {
    const scene = new SickScene();
    const [owner, second] = scene.roles;
    for (let beat = 0; beat < 5; beat += 1) {
      scene.faults.set(owner, { silentTo: second, beat: { sequence: 1_000 + beat } });
      scene.pass(200);
    }
    expect(scene.sick).to.equal(`${second}:network`);
  });

  it('is well again although its link to another sick one is slow', () => {
    const scene = new SickScene();
    const [owner, second] = scene.roles;
    scene.faults.set(owner, { silentTo: second });
    scene.pass(1_000);
    expect(scene.sick).to.equal(`${second}:network`);
    scene.faults.set(owner, { delayMs: 300 });
    scene.pass(8_000);
    expect(scene.sick).to.equal(`${owner}:network`);
  });

  it('is not waited for by the fence that removes it', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    scene.faults.set(owner, { delayMs: 300 });
    scene.deaf.add(owner);
    scene.pass(800);
    expect(scene.bench.members).to.equal(second + third);
  });

  it('is not one whose main loop is late, or that has had one hiccup', () => {
    const scene = new SickScene();
    scene.faults.set('a', { delayMs: 300, diskMs: 300, beat: { loopLagMs: 200 } });
    scene.pass(5_000);
    scene.faults.set('a', {});
    scene.faults.set('b', { diskMs: 900 });
    scene.pass(1_600);
    expect(scene.sick).to.equal('');
  });

  it('returns when it has been well for a while, and for longer after a relapse', () => {
    const scene = new SickScene();
    const wellAfterMs = (): number => {
      scene.faults.set('a', { delayMs: 300 });
      scene.pass(2_000);
      scene.faults.clear();
      const since = scene.bench.now;
      while (scene.bench.members.length < 3 && scene.bench.now < since + 60_000) scene.pass(200);
      return Math.floor((scene.bench.now - since) / 1_000);
    };
    expect([wellAfterMs(), wellAfterMs(), wellAfterMs()]).to.deep.equal([3, 6, 12]);
  });

  it('stays away while it is just below the limit', () => {
    const scene = new SickScene();
    scene.faults.set('a', { delayMs: 300 });
    scene.pass(2_000);
    scene.faults.set('a', { delayMs: 90 });
    scene.pass(20_000);
    expect(scene.sick).to.equal('a:network');
  });

  it('is a member again if it is needed, but not the owner', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    scene.faults.set(owner, { diskMs: 200 });
    scene.pass(4_000);
    scene.kill(second);
    scene.pass(1_000);
    expect(scene.bench.members).to.equal(third + owner);
  });

  it('with a nearly full disk keeps its copy, but hands the partition over', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    report(scene.bench, owner, { ownPartitions: 1, isLowOnSpace: true });
    scene.pass(600);
    expect([scene.sick, scene.bench.members]).to.deep.equal([`${owner}:disk-full`, second + third + owner]);
  });

  it('takes the place of a sound one that is stopped', () => {
    const scene = new SickScene();
    const [owner, second, third] = scene.roles;
    scene.faults.set(third, { diskMs: 200 });
    scene.pass(4_000);
    scene.bench.says(second, { kind: 'step-down' });
    scene.pass(1_000);
    expect([scene.bench.members, scene.bench.sent(second, 'stepped-down').length]).to.deep.equal([
      owner + third,
      1,
    ]);
  });

  it('is declared dead when it falls silent after its disk has hung', () => {
    const scene = new SickScene();
    scene.faults.set('c', { beat: { commitHung: true } });
    scene.pass(1_000);
    scene.bench.register('c');
    scene.pass(3_000);
    scene.names.delete('c');
    scene.pass(2_000);
    expect(scene.bench.stageOf('c')).to.equal('dead');
  });

  it('is replaced by a spare', () => {
    const scene = new SickScene('abcd');
    const [owner, second, third, spare] = scene.roles;
    scene.faults.set(third, { delayMs: 300 });
    scene.pass(2_000);
    expect(scene.bench.members).to.equal(owner + second + spare);
  });

  it('is asked to hand over where the members elect their owner', () => {
    const scene = new SickScene('abc', { ...THREE, replication: 'raft' });
    const [owner, second] = scene.roles;
    scene.faults.set(owner, { diskMs: 200 });
    scene.pass(4_000);
    expect(scene.bench.lastSent(owner, 'wish').partitions[0]?.leads).to.equal(second);
  });

  it('is named in the status, also by the next leader', () => {
    const scene = new SickScene();
    scene.faults.set('b', { delayMs: 300 });
    scene.pass(2_000);
    const { slaves } = statusOf(scene.bench.restart().state);
    expect(slaves.map(({ sick }) => sick)).to.deep.equal([undefined, 'network', undefined]);
  });
});
