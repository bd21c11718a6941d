/** Functions whose run is broken off inside a coroutine, and begins anew. */
import { expect } from 'chai';

import type { Stamp } from '../../../../src/common/time.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { Interpreter } from '../../../../src/redis/frontend/scripting/interpreter.ts';
import { librariesFrom } from '../../../../src/redis/frontend/scripting/libraries.ts';
import { Interruption } from '../../../../src/redis/frontend/scripting/long-scripts.ts';
import { Model, textOf } from '../../datatypes/model.ts';

const FCALL = ['FCALL', 'f', '0'].map((arg) => Buffer.from(arg));
const COUNTER = 'function() while true do coroutine.yield(redis.call("incr", "k")) end end';

/** A server with the function `f`. Its clock moves by so much at each look. */
function serverWith(body: string, lookMs = 0) {
  let now = 0;
  const interpreter = new Interpreter({ clock: () => (now += lookMs), log: () => undefined });
  interpreter.libraries = librariesFrom([
    `#!lua name=l\nlocal kept redis.register_function("f", function() ${body} end)`,
  ]);
  const view = nowhere(0 as Stamp, 16);
  const model = new Model();
  const writeSet = new WriteSet({ ...view, find: (key) => model.find(key) });
  return {
    interpreter,
    probe: () => interpreter.begin(FCALL, new WriteSet(view)),
    call: () => textOf(interpreter.within(40_000).run(FCALL, writeSet)),
  };
}

describe('a coroutine whose run is broken off', () => {
  it('does not stay dead in its library after the search for the first key', () => {
    const { probe, call } = serverWith(`kept = kept or coroutine.wrap(${COUNTER}) return kept()`);
    for (const count of ['1', '2', '3']) {
      expect(probe()).to.deep.equal({ kind: 'keys', keys: ['k'] });
      expect(call()).to.equal(count);
    }
  });

  it('is not called dead, and what the function did before it missed the coroutine is done once', () => {
    const { probe, call } = serverWith(`
      if kept then redis.call("incr", "n") else kept = coroutine.create(${COUNTER}) end
      return {coroutine.status(kept), select(2, coroutine.resume(kept)), redis.call("incr", "n")}`);
    probe();
    expect(call()).to.equal('["suspended" 1 1]');
  });

  it('does not stay dead after the pause of a long function', () => {
    const { interpreter, call } = serverWith(
      `kept = kept or coroutine.wrap(function() for i = 1, 80 do redis.call("incr", "k") end coroutine.yield(redis.call("get", "k")) end)
      return kept()`,
      75,
    );
    interpreter.long.enter(FCALL);
    try {
      expect.fail(`it has answered ${call()}`);
    } catch (error) {
      if (!(error instanceof Interruption)) throw error;
      interpreter.long.pause(error, true);
    }
    interpreter.long.enter(FCALL);
    expect(call()).to.equal('"80"');
  });

  it('leaves the variables of a library that does not keep it', () => {
    const { probe, call } = serverWith(`coroutine.wrap(${COUNTER})() kept = (kept or 0) + 1 return kept`);
    for (const count of ['1', '2']) {
      probe();
      expect(call()).to.equal(count);
    }
  });
});
