/** The rules of flushes and swaps in rounds (Y12), each in the order of steps that needs it. */
import { expect } from 'chai';

import { multi } from './clients.ts';
import { awaitNoLocks, isAnswered, valuesIn } from './scene-commands.ts';
import { Scene } from './scene.ts';

describe('a flush or swap in a round', () => {
  it('keeps commands from all keys of an owner until its finish, also when the hold is gone', () => {
    const scene = new Scene();
    scene.say('SET', scene.b, 1);
    const finish = scene.hold('header', scene.b);
    scene.send(1, ['SWAPDB', 0, 1]).wait();
    scene.dropHold(scene.b);
    const call = scene.send(0, ['INCR', scene.b]);
    expect(isAnswered(call)).to.equal(false);
    finish.release();
    expect(call.wait()).to.equal(1);
  });

  it('keeps the ledger and the rest of the seal in a new table', () => {
    const scene = new Scene();
    const { a, b, ring } = scene;
    // After a swap, even a flush of few keys gives each partition a new table.
    scene.say('SWAPDB', 0, 1);
    const finish = scene.hold('header', b);
    scene.send(1, ...multi(['FLUSHALL'], ['INCR', a], ['INCR', b])).wait();
    const { conductor } = ring;
    ring.cluster.crashSlave(conductor);
    ring.pass(1_000);
    ring.cluster.startSlave(conductor);
    finish.end();
    awaitNoLocks(scene);
    expect(valuesIn(scene)).to.deep.equal(['1', '1']);
  });

  it('leaves a large value whole that has left the flushed database', () => {
    const scene = new Scene();
    const { b } = scene;
    const elements = Array.from({ length: 60 }, (_, at) => `${at}`.padEnd(200, '.'));
    scene.say('SWAPDB', 0, 1);
    scene.say('RPUSH', b, ...elements);
    scene.send(0, ...multi(['MOVE', b, 1], ['FLUSHDB'])).wait();
    scene.ring.pass(500);
    expect(scene.send(0, ['SELECT', 1], ['LRANGE', b, 0, -1]).wait()).to.deep.equal(elements);
  });
});
