import { expect } from 'chai';

import { scriptMeterOf } from '../../../src/redis/lua/limits.ts';
import { Failure } from '../../../src/common/reply.ts';
import { functionsIn, type LibraryFunction } from '../../../src/redis/lua/library.ts';
import { limits, taskOf } from './scene.ts';

/** Each call resumes the one coroutine that the library keeps. */
function resuming(body: string): LibraryFunction {
  const found = functionsIn(
    `local next redis.register_function("f", function() next = next or coroutine.wrap(function() ${body} end) return next() end)`,
  );
  if (found instanceof Failure || found[0] === undefined) throw new Error('the library has no function');
  return found[0];
}

describe('a coroutine that a library keeps', () => {
  it('calls commands for the run that resumes it', () => {
    const f = resuming(
      'local function step() coroutine.yield(redis.call("x")) end for _ in ipairs{1, 2, 3} do step() end',
    );
    expect([7, 8, 9].map((reply) => f.run(taskOf({ call: () => reply })).reply)).to.deep.equal([7, 8, 9]);
  });

  it('spends the meter of that run, and is dead when that has ended it', () => {
    const f = resuming('coroutine.yield(1) for i = 1, 1e5 do end return 2');
    expect(f.run(taskOf()).reply).to.equal(1);
    expect(f.run(taskOf({ meter: scriptMeterOf({ ...limits, steps: 5_000 }) })).cause).to.equal('limit');
    expect(f.run(taskOf()).reply).to.have.property('text').that.includes('cannot resume dead coroutine');
  });
});
