import { expect } from 'chai';

import type { Meter } from '../../../src/common/memory/meter.ts';
import { Exhausted, scriptMeterOf } from '../../../src/redis/lua/limits.ts';
import { deep } from './depth.ts';
import { endless } from './endless.ts';
import { limits, roomy, stepwiseWireOf, wireOf } from './scene.ts';

const meterOf = (change: Partial<typeof limits>): Meter => scriptMeterOf({ ...limits, ...change });

const FOREVER = 'while true do end';

describe('the limits of a script', () => {
  it('ends every endless script by the clock, though it has many steps left', () => {
    for (const text of endless) {
      let looks = 0;
      const meter = meterOf({ steps: 1e9, isOver: () => (looks += 1) > 8 });
      const reply = wireOf(text, { meter, call: () => 1 });
      expect(reply, text).to.match(
        /^-(ERR the script takes too much time|LIMIT the script takes too much memory) script: /,
      );
      if (reply.includes('time')) expect(looks, text).to.equal(9);
    }
  });

  it('ends them by their steps where the clock stands still', () => {
    for (const text of endless) {
      const reply = wireOf(text, { meter: meterOf({ steps: 6_000 }), call: () => 1 });
      expect(reply, text).to.match(
        /^-(ERR the script takes too much time|LIMIT the script takes too much memory) script: /,
      );
    }
  });

  // Otherwise the script would go on with what little is left, again and again.
  it('has an end that no script can catch', () => {
    for (const used of [
      'string.rep("x", 2^40)',
      FOREVER,
      `string.gsub("a", "a", function() ${FOREVER} end)`,
    ]) {
      for (const text of [
        `pcall(function() ${used} end) return "caught"`,
        `xpcall(function() ${used} end, function() return 1 end) return "caught"`,
        `xpcall(error, function() ${used} end) return "caught"`,
        `coroutine.resume(coroutine.create(function() ${used} end)) return "caught"`,
        `pcall(pcall, function() ${used} end) return "caught"`,
        `pcall(load, function() ${used} end) return "caught"`,
      ]) {
        const reply = wireOf(text, { meter: meterOf({ steps: 5_000 }) });
        expect(reply, text).to.match(
          /^-(ERR the script takes too much time|LIMIT the script takes too much memory)/,
        );
      }
    }
  });

  it('bounds one string, and all memory together', () => {
    const small = (text: string): string =>
      wireOf(text, { meter: meterOf({ bytes: 5_000, stringBytes: 1_000 }) });
    expect(small('return #string.rep("x", 1000)')).to.equal(':1000\r\n');
    for (const text of [
      'return string.rep("x", 1001)',
      'local s = string.rep("x", 600) return s .. s',
      'local s = string.rep("x", 600) return table.concat({s, s})',
      'local s = string.rep("x", 600) return (s:gsub("x", "xx"))',
      'local s = string.rep("x", 600) return string.format("%s%s", s, s)',
      'local s = string.rep("x", 600) return cjson.encode({s, s})',
      'local t = {} for i = 1, 20 do t[i] = string.rep("x", 500) end',
      'local t = {} for i = 1, 500 do t[i] = i end',
      'local t = {} for i = 1, 200 do t["k" .. i] = i end',
      'local t = {} for i = 1, 200 do t = {t} end',
      'local function f() end for i = 1, 200 do coroutine.create(f) end',
      'local function f(n) if n > 0 then f(n - 1) end coroutine.yield() end coroutine.wrap(f)(200)',
      'local t = {} for i = 1, 200 do t[1] = function() return i end end',
    ]) {
      expect(small(text), text).to.match(/^-LIMIT the script takes too much memory/);
    }
  });

  it('is one for all that runs on it, and stays used up', () => {
    const meter = meterOf({ steps: 5_000 });
    expect(wireOf('for i = 1, 3000 do end return 1', { meter })).to.equal(':1\r\n');
    expect(wireOf('for i = 1, 3000 do end return 1', { meter })).to.contain('too much time');
    expect(() => meter.spend(3_000)).to.throw(Exhausted);
  });
});

describe('the stack of the process', () => {
  /** Leaves less of the stack to what it calls: some 100 bytes for each level. */
  const sunk = (levels: number, then: () => string): string =>
    levels === 0 ? then() : sunk(levels - 1, then);

  // If it ran out in the middle of a command, that could leave something half done.
  for (const [index, text] of deep.entries()) {
    it(`is enough for deep script ${index + 1}, with something left for commands`, () => {
      const [reply, ifTranslated] = [undefined, 1].map((hotRun) =>
        sunk(1_500, () => wireOf(roomy(text), { meter: meterOf({ steps: 200_000 }), hotRun })),
      );
      expect(ifTranslated, text).to.equal(reply);
      expect(reply, text).to.match(
        /^-ERR (Error compiling .*)?(user_script:1: )*(stack overflow|pattern too complex|the script takes too much time|chunk has too many syntax levels)/,
      );
    });

    it(`is enough for deep script ${index + 1} in a stepwise run`, () => {
      const reply = sunk(1_500, () => stepwiseWireOf(text, { meter: meterOf({ steps: 60_000 }) }));
      expect(reply, text).to.match(/stack overflow|too complex|too much time|too many syntax levels/);
    });
  }
});
