import { expect } from 'chai';

import { scriptMeterOf } from '../../../src/redis/lua/limits.ts';
import { limits, wireOf } from './scene.ts';

/** The bytes that a script is charged after it has made a string `s` of 100,000 bytes. */
function chargeOf(body: string): number {
  const meter = scriptMeterOf(limits);
  expect(wireOf(`local s = ('x'):rep(1e5) ${body}`, { meter }), body).to.not.match(/^-/);
  return meter.bytes - 100_000;
}

describe('a string of a script', () => {
  it('is a charged copy if it is a short piece of a long one', () => {
    for (const piece of ['s:sub(1, 5000)', "s:match(('.'):rep(5000))", "struct.unpack('c5000', s)"])
      expect(chargeOf(`for i = 1, 10 do local _ = ${piece} end`), piece).to.be.at.least(50_000);
  });

  it('is copied only a few times while its head is cut off byte by byte', () => {
    expect(chargeOf('while #s > 0 do s = s:sub(2) end')).to.be.within(100_000, 200_000);
  });

  it('is charged piece by piece, with a look at the clock, while it is escaped or changes case', () => {
    for (const call of ['cjson.encode(s)', "string.format('%q', s)", 's:upper()', 's:lower()']) {
      const meter = scriptMeterOf({ ...limits, isOver: () => meter.bytes > 5e6 });
      expect(wireOf(`local s = ('\\0'):rep(4e6) return #${call}`, { meter }), call).to.contain(
        'too much time',
      );
      expect(meter.bytes, call).to.be.below(6e6);
    }
  });

  it('has the clock checked whenever it is long, and a built-in function reads it', () => {
    for (const call of [
      "('x'):find(s)",
      'struct.size(s)',
      'cmsgpack.unpack_one(s)',
      'redis.status_reply(s)',
    ]) {
      let calls = 0;
      const meter = scriptMeterOf({ ...limits, isOver: () => calls > 0 });
      const script = `local s = ('\\0'):rep(1e5) while true do ${call} redis.call('x') end`;
      expect(wireOf(script, { meter, call: () => (calls += 1) }), call).to.contain('too much time');
      expect(calls, call).to.equal(1);
    }
  });

  it('is cut at 64 KiB in the log', () => {
    const lengths: number[] = [];
    wireOf("redis.log(3, 'a', ('x'):rep(1e6))", { log: (_level, text) => lengths.push(text.length) });
    expect(lengths).to.deep.equal([65_536]);
  });

  it('is joined from any number of long, short and empty parts', () => {
    const lengths = Array.from({ length: 3_000 }, (_, at) => (at % 700 === 1 ? 70_000 : at % 3));
    for (const separator of ['', ', ']) {
      const whole = lengths.map((length) => 'x'.repeat(length)).join(separator);
      const script = `local t = {${lengths.join()}} for i = 1, #t do t[i] = ('x'):rep(t[i]) end
        return table.concat(t, '${separator}')`;
      expect(wireOf(script) === `$${whole.length}\r\n${whole}\r\n`).to.equal(true);
    }
  });
});
