/** A leader that gets no UDP does not take the others for dead (U5). */
import { expect } from 'chai';

import { SickScene } from '../../support/fakes/sick-scene.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';

const stagesIn = ({ bench }: SickScene): string => [...'abc'].map((name) => bench.stageOf(name)).join(' ');

describe('heartbeats that are missing', () => {
  it('from most slaves, which are heard by TCP, make the leader resign', () => {
    const scene = new SickScene();
    for (const name of 'bc') scene.faults.set(name, { beat: 'lost' });
    scene.pass(2_400);
    expect(stagesIn(scene)).to.not.include('dead');
    expect(scene.bench.of('resign')).to.not.deep.equal([]);
  });

  it('are deaths after all if no other server takes over', () => {
    const scene = new SickScene();
    for (const name of 'bc') scene.faults.set(name, { beat: 'lost' });
    scene.pass(6_000);
    expect(stagesIn(scene)).to.equal('alive dead dead');
  });

  it('from most slaves, which are not heard at all, are no deaths until a deaf leader would have stepped down', () => {
    const scene = new SickScene();
    for (const name of 'bc') scene.names.delete(name);
    scene.pass(2_400);
    expect(stagesIn(scene)).to.not.include('dead');
    scene.pass(2_000);
    expect(stagesIn(scene)).to.equal('alive dead dead');
  });

  it('from one slave keep it from being a member again before it is heard', () => {
    const scene = new SickScene();
    scene.faults.set('c', { beat: 'lost' });
    scene.pass(1_400);
    expect(scene.bench.stageOf('c')).to.not.equal('dead');
    scene.pass(2_000);
    scene.bench.mute.add('c');
    scene.bench.register('c');
    scene.pass(400);
    expect([scene.sick, scene.bench.members.includes('c')]).to.deep.equal(['c:udp', false]);
    expect(scene.bench.of('resign')).to.deep.equal([]);
  });

  it('are waited for longer while those of another slave come with gaps', () => {
    const scene = new SickScene();
    scene.names.delete('c');
    const stages = Array.from({ length: 14 }, (_, beat) => {
      scene.faults.set('b', { beat: { sequence: 1_000 + beat } });
      scene.pass(200);
      return scene.bench.stageOf('c');
    });
    expect(stages[6]).to.not.equal('dead');
    expect(stages[13]).to.equal('dead');
  });

  for (const [cause, beat, sick] of [
    ['were lost make it sick', { sequence: 1_000 }, 'c:network'],
    ['were not sent leave it sound', {}, ''],
  ] as const)
    it(`from a slave that returns at once, and ${cause}`, () => {
      const scene = new SickScene();
      scene.names.delete('c');
      while (scene.bench.stageOf('c') !== 'dead') scene.pass(200);
      scene.bench.beat('c', [], beat);
      scene.bench.register('c');
      expect(scene.sick).to.equal(sick);
    });

  it('from all slaves of a ring at once make none sick', () => {
    const scene = new SickScene('abc', SETTINGS);
    scene.names.clear();
    while (scene.bench.stageOf('c') !== 'dead') scene.pass(200);
    for (const name of 'abc') scene.bench.beat(name, [], { sequence: 1_000 });
    expect(scene.sick).to.equal('');
  });

  it('spare no slave whose main loop is stuck', () => {
    const scene = new SickScene();
    scene.faults.set('c', { beat: { loopCounter: 1 } });
    for (let round = 1; round <= 40 && scene.bench.stageOf('c') !== 'dead'; round += 1) {
      scene.faults.set('b', { beat: { sequence: 1_000 * round } });
      scene.pass(400);
    }
    expect(scene.bench.stageOf('c')).to.equal('dead');
  });

  it('from most slaves of a new leader are waited for longer', () => {
    const bench = new SickScene().bench.restart();
    bench.wait(5_000);
    expect(bench.stageOf('a')).to.equal('suspect');
    bench.wait(7_000);
    expect(bench.stageOf('a')).to.equal('dead');
  });
});

describe('replies to heartbeats that are missing', () => {
  it('at one slave cost it the partition, but not its copy', () => {
    const scene = new SickScene();
    const [owner] = scene.roles;
    scene.faults.set(owner, { isUnanswered: true });
    scene.pass(3_000);
    expect([scene.sick, scene.bench.members.indexOf(owner)]).to.deep.equal([`${owner}:udp`, 2]);
  });

  it('at most slaves make the leader resign', () => {
    const scene = new SickScene();
    for (const name of 'bc') scene.faults.set(name, { isUnanswered: true });
    scene.pass(3_000);
    expect([scene.sick, scene.bench.of('resign').length > 0]).to.deep.equal(['', true]);
  });
});

describe('the only slave', () => {
  it('is sick but not dead while its disk hangs', () => {
    const scene = new SickScene('a', { ...SETTINGS, replicas: 1 });
    scene.faults.set('a', { beat: { commitHung: true } });
    scene.pass(20_000);
    expect([scene.bench.stageOf('a'), scene.sick]).to.deep.equal(['alive', 'a:disk-hung']);
    scene.faults.clear();
    scene.pass(10_000);
    expect(scene.sick).to.equal('');
  });
});
