/** A clock that the others contradict is not believed (U7). */
import { expect } from 'chai';

import { start, WALL_AT_ZERO } from '../../support/fakes/coordinator-bench.ts';
import { SickScene } from '../../support/fakes/sick-scene.ts';

const HOUR_MS = 3_600_000;

/** How far the time that it was last told is from the true one, in seconds. Undefined: its own clock counts. */
function toldTo({ bench }: SickScene, name: string): number | undefined {
  const { wallMs } = bench.lastSent(name, 'clock');
  return wallMs && Math.abs(Math.round((wallMs - WALL_AT_ZERO - bench.now) / 1_000));
}

describe('the clocks of slaves', () => {
  for (const aheadMs of [HOUR_MS, -HOUR_MS]) {
    it(`overrule one that is ${aheadMs} ms ahead, until it is right again`, () => {
      const scene = new SickScene();
      const [owner, second] = scene.roles;
      scene.faults.set(owner, { aheadMs });
      scene.pass(600);
      expect([toldTo(scene, owner), toldTo(scene, second)]).to.deep.equal([0, undefined]);
      expect([scene.sick, scene.bench.members.indexOf(owner)]).to.deep.equal([`${owner}:clock`, 2]);
      scene.faults.clear();
      scene.pass(600);
      expect([toldTo(scene, owner), scene.sick]).to.deep.equal([undefined, '']);
    });
  }

  it('are not sick for a jump that all have made, and accept one by one', () => {
    const scene = new SickScene();
    const reportOf = scene.reportOf.bind(scene);
    scene.reportOf = (name) => ({
      ...reportOf(name),
      systemWallMs: WALL_AT_ZERO + scene.bench.now + HOUR_MS,
    });
    scene.pass(600);
    for (const name of 'abc') {
      scene.faults.set(name, { aheadMs: HOUR_MS });
      scene.pass(600);
      expect(scene.sick, name).to.equal('');
    }
  });

  it('go by the time that was agreed when only two are left', () => {
    const scene = new SickScene();
    scene.kill('c');
    scene.faults.set('a', { aheadMs: -HOUR_MS });
    scene.pass(600);
    expect([toldTo(scene, 'a'), toldTo(scene, 'b')]).to.deep.equal([0, undefined]);
  });

  it('go by the earlier of two that have never agreed', () => {
    const scene = new SickScene();
    const bench = scene.bench.restart();
    scene.faults.set('a', { aheadMs: HOUR_MS });
    for (const name of 'ab') {
      bench.reboot(name);
      start(bench, name);
    }
    bench.persist();
    for (const name of 'ab') bench.says(name, scene.reportOf(name));
    const told = [...'ab'].map((name) => bench.lastSent(name, 'clock').wallMs);
    expect(told).to.deep.equal([WALL_AT_ZERO + scene.bench.now, undefined]);
  });

  it('count with the time that an earlier leader has told them', () => {
    const scene = new SickScene();
    const bench = scene.bench.restart();
    scene.faults.set('a', { aheadMs: HOUR_MS }).set('b', { aheadMs: 5_000 });
    for (const name of 'ab') {
      bench.reboot(name);
      start(bench, name);
    }
    bench.persist();
    const wallMs = WALL_AT_ZERO + scene.bench.now;
    bench.says('b', { ...scene.reportOf('b'), toldWallMs: wallMs });
    bench.says('a', scene.reportOf('a'));
    expect([...'ab'].map((name) => bench.lastSent(name, 'clock').wallMs)).to.deep.equal([wallMs, wallMs]);
  });

  it('leave an owner its own where two have never agreed', () => {
    const scene = new SickScene();
    const [owner, second] = scene.roles;
    const bench = scene.bench.restart();
    scene.faults.set(second, { aheadMs: -HOUR_MS });
    for (const name of [second, owner]) start(bench, name);
    bench.persist();
    for (const name of [second, owner]) bench.says(name, scene.reportOf(name));
    const told = [owner, second].map((name) => bench.lastSent(name, 'clock').wallMs);
    expect(told).to.deep.equal([undefined, WALL_AT_ZERO + scene.bench.now]);
  });

  it('do not take a suspend for a clock that is ahead', () => {
    const scene = new SickScene();
    scene.pass(60_000);
    for (const name of 'ab')
      scene.bench.says(name, { ...scene.reportOf(name), atMs: scene.bench.now - 60_000 });
    expect([...'abc'].map((name) => toldTo(scene, name))).to.deep.equal([undefined, undefined, undefined]);
  });

  it('do not take a report that is late for a clock that is behind', () => {
    const scene = new SickScene();
    const late = scene.reportOf('a');
    scene.pass(5_000);
    scene.bench.says('a', late);
    expect(toldTo(scene, 'a')).to.equal(undefined);
  });
});
