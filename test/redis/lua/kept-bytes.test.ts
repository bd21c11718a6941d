import { expect } from 'chai';

import { Failure } from '../../../src/common/reply.ts';
import { functionsIn } from '../../../src/redis/lua/library.ts';
import { taskOf } from './scene.ts';

const BYTES = 100_000;

/** What a library keeps after a call that has run `body` with a long string `s`, and by how much it may have grown. */
function keptAfter(body: string, bytesMax = Infinity): { kept: number; growth: number } {
  const found = functionsIn(
    `local kept redis.register_function('f', function() local s = ('x'):rep(${BYTES}) ${body} end)`,
  );
  if (found instanceof Failure) throw new Error(found.text);
  let growth = 0;
  expect(found[0].run(taskOf({ onGrowth: (_, bytes) => (growth = bytes) })).cause, body).to.equal('return');
  return { kept: found[0].state.keptBytes(bytesMax), growth };
}

const suspended = (code: string): string => `kept = coroutine.wrap(function(...) ${code} end) kept(s)`;

describe('the count of what a library keeps', () => {
  it('finds a string wherever it is kept', () => {
    for (const body of [
      'kept = s',
      'kept = {s}',
      'kept = {name = s}',
      'kept = {[s] = 1} kept[s] = nil',
      'kept = {} kept[{s}] = 1',
      'kept = setmetatable({}, {s})',
      'kept = {s} kept.self = kept',
      'kept = function() return s end',
      "kept = s:gmatch('.')",
      'kept = redis.status_reply(s)',
      'kept = coroutine.create(function() return s end)',
      'kept = coroutine.wrap(function() return s end)',
      suspended('coroutine.yield() return ...'),
      'kept = coroutine.wrap(function(a) coroutine.yield() end) kept(s)',
      'kept = coroutine.wrap(function(a) coroutine.yield() return function() return a end end) kept(s)',
      "kept = coroutine.wrap(function() return ('y'):rep(1e5), coroutine.yield() end) kept()",
      "kept = coroutine.wrap(function() for _ in next, {[1] = 1, a = ('y'):rep(1e5)} do coroutine.yield() end end) kept()",
    ])
      expect(keptAfter(body).kept, body).to.be.at.least(BYTES);
  });

  it('counts neither what a call has dropped, nor the rest of the string that a piece came from', () => {
    for (const body of ['kept = {s} kept[1] = nil', 'kept = s:sub(1, 36)', 'kept = #s'])
      expect(keptAfter(body).kept, body).to.be.below(1_000);
  });

  it('finds no more than the call has announced', () => {
    for (const value of [
      's .. i',
      '{}',
      '{a = i + 0.5}',
      'function() return i end',
      "('ab'):gmatch('.')",
      '_G',
    ]) {
      const { kept, growth } = keptAfter(`kept = {} for i = 1, 5000 do kept[i] = ${value} end`, 1 << 24);
      expect(growth, value).to.be.at.least(kept);
    }
  });

  it('follows a chain that is deeper than the stack', () => {
    expect(keptAfter('for i = 1, 1e5 do kept = {kept} end').kept).to.be.above(1e7);
  });
});
