/** What slaves report of rounds that are held up. */
import { expect } from 'chai';

import type { SlaveProcess } from '../slave.ts';
import { Scene } from './scene.ts';

const usageOf = (slave: SlaveProcess) => slave.commands.rounds.usage;
const idOf = (slave: SlaveProcess): string => slave.state.host.self.slave;

describe('the report of rounds', () => {
  it('names the owner that a round waits for, and remembers it', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    const slaves = [idOf(scene.ownerOf(b))];
    const held = scene.hold('run', b);
    const call = scene.send(0, ['MSET', a, 1, b, 1]);
    expect(usageOf(ring.conductor).rounds.running).to.deep.include({ slaves });
    ring.pass(400);
    held.release();
    expect(call.wait()).to.equal('OK');
    const { rounds } = usageOf(ring.conductor);
    expect(rounds).to.include({ completed: 1, running: undefined });
    expect(rounds.abandoned).to.be.above(0);
    expect(rounds.slowest).to.deep.include({ slaves });
  });

  it('names an owner that has answered late in a trace', () => {
    const scene = new Scene();
    const held = scene.hold('run', scene.b);
    const call = scene.send(0, ['PIAZZA', 'TRACE', 'MSET', scene.a, 1, scene.b, 1]);
    held.release();
    const [reply, spans] = call.wait();
    expect([reply, JSON.parse(spans).at(-1).marks.at(-1).what]).to.deep.equal([
      'OK',
      `ran all jobs, held up by slave ${idOf(scene.ownerOf(scene.b))}`,
    ]);
  });

  it('names the follower that a decision waits for', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    const held = scene.holdCommits(0);
    const call = scene.send(0, ['MSET', a, 1, b, 1]);
    ring.pass(150);
    held.release();
    call.wait();
    const followers = ring.membersOf(scene.besideLedger).slice(1);
    expect(usageOf(ring.conductor).rounds.slowest.slaves).to.have.members(followers.map(idOf));
  });

  it('has the age of a seal that is not finished', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    const held = scene.hold('header', b);
    scene.say('MSET', a, 1, b, 1);
    expect(usageOf(scene.ownerOf(b)).seals).to.include({ old: 0, oldestMs: 0 });
    ring.pass(2_000);
    expect(usageOf(scene.ownerOf(b)).seals.oldestMs).to.be.within(1_800, 2_100);
    held.release();
    ring.pass(200);
    expect(usageOf(scene.ownerOf(b)).seals).to.include({ old: 0, oldestMs: 0 });
  });
});
