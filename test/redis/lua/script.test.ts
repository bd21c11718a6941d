import { expect } from 'chai';

import { prng } from '../../../src/common/util/prng.ts';
import { Failure } from '../../../src/common/reply.ts';
import { compile } from '../../../src/redis/lua/script.ts';
import replies from './answers.json' with { type: 'json' };
import { RandomScripts } from './random-scripts.ts';
import { ended, nameless, sunk, taskOf, wireOf } from './scene.ts';
import { referenceMsOf } from '../../support/largest/pace.ts';

describe('a script', () => {
  it(`answers as a real Valkey does, to the byte, for ${Object.keys(replies).length} texts`, () => {
    const mine = Object.fromEntries(Object.keys(replies).map((text) => [text, wireOf(text)]));
    expect(mine).to.deep.equal(replies);
  });

  it('names the version of INFO, and gives numbers to commands with their shortest digits', () => {
    expect(wireOf('return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}')).to.equal(
      `*2\r\n$5\r\n7.4.0\r\n:${0x070400}\r\n`,
    );
    expect(wireOf("return redis.call('SET', 'k', 0.1) and redis.call('GET', 'k')")).to.equal('$3\r\n0.1\r\n');
  });

  function expectSameWhenSunk(texts: readonly string[]): void {
    // These mean something else inside a function, or need all of the stack.
    const isComparable = (text: string): boolean => !/^#!|^return arg$|f\(190\)/.test(text);
    for (const text of texts.filter(isComparable)) {
      const reply = wireOf(text);
      if (!reply.includes('Error compiling'))
        expect(nameless(wireOf(sunk(text))), text).to.equal(nameless(reply));
    }
  }

  it('answers the same below hundreds of calls', () => {
    expectSameWhenSunk(Object.keys(replies));
  });

  it('does so, too, if it is a random one', () => {
    const random = new RandomScripts(prng(1));
    expectSameWhenSunk(Array.from({ length: 200 }, () => random.next()));
  });

  it('can be kept and run again with other keys', () => {
    const script = compile(
      Buffer.from('local n = 0 return {KEYS[1], #ARGV, (function() n = n + 1 return n end)()}'),
    );
    if (script instanceof Failure) throw new Error(script.text);
    const runs = [['a'], ['b']].map((keys) =>
      script.run(taskOf({ keys: keys.map((key) => Buffer.from(key)), args: [] })),
    );
    expect(runs.map(({ reply }) => reply)).to.deep.equal([
      [Buffer.from('a'), 0, 1],
      [Buffer.from('b'), 0, 1],
    ]);
  });

  // The next script may belong to another client.
  it('leaves nothing for the next one, whatever it tries', () => {
    const before = wireOf(EVERYTHING);
    expect(before).to.match(/^\$\d{4}/);
    for (const text of INTRUDERS) {
      for (const attempt of [text, `return pcall(function() ${text} end)`]) wireOf(attempt);
      expect(wireOf(EVERYTHING), text).to.equal(before);
    }
  });

  it('says whether an error ended it, or is its reply', () => {
    expect(ended('return redis.error_reply("no")').cause).to.equal('return');
    expect(ended('return redis.pcall("nosuch")').cause).to.equal('return');
    expect(ended('return redis.call("nosuch")').cause).to.equal('error');
    expect(ended('return 1 +').cause).to.equal('error');
  });

  it('cannot catch what is thrown by whoever runs it', () => {
    const call = (): never => {
      throw new RangeError('elsewhere');
    };
    for (const text of ['redis.call("get", "k")', 'pcall(redis.pcall, "get", "k") return 1']) {
      expect(() => ended(text, { call }), text).to.throw(RangeError, 'elsewhere');
    }
  });

  // A search through all variables for each name would take a quarter of an hour.
  it('is compiled in linear time, however many variables it has', () => {
    const text = `local b ${'local a,a,a,a,a,a,a,a '.repeat(20_000)} return #{${'b,'.repeat(200_000)}}`;
    expect(referenceMsOf(() => expect(wireOf(text)).to.equal(':0\r\n'))).to.be.below(30_000);
  });

  it('is not compiled if it is too long', () => {
    expect(wireOf('-'.repeat((1 << 20) + 1))).to.equal('-ERR a script has at most 1048576 bytes\r\n');
  });
});

/** All that a script can reach, as text: names, kinds and plain values, metatables, random numbers, settings. */
const EVERYTHING = `
  local seen, lines = {}, {}
  local function look(path, value)
    lines[#lines + 1] = path .. '=' .. (type(value) == 'number' and tostring(value) or type(value))
    if type(value) == 'string' then lines[#lines + 1] = value end
    if type(value) == 'table' and not seen[value] then
      seen[value] = true
      look(path .. '!', getmetatable(value))
      for k, v in pairs(value) do look(path .. '.' .. tostring(k), v) end
    end
  end
  look('_G', _G)
  look('""', getmetatable(''))
  lines[#lines + 1] = math.random(1e6) .. tostring({}) .. cjson.encode({1/3})
  lines[#lines + 1] = tostring(pcall(cjson.encode, {[99] = 1})) .. tostring(redis.call('get', 'nokey'))
  return table.concat(lines, '\\n')`;

const INTRUDERS = [
  'table.insert(redis, "x")',
  'table.insert(redis, 1, "x")',
  'table.remove(redis)',
  'table.sort(redis)',
  'rawset(redis, "x", 1)',
  'rawset(_G, "x", 1)',
  'rawset(getmetatable(""), "__index", {})',
  'getmetatable("").__index = nil',
  'getmetatable("").__index.rep = nil',
  'getmetatable(_G).__index = nil',
  'setmetatable(redis, {__index = {x = 1}})',
  'setmetatable(_G, nil)',
  'x = 1',
  'redis = nil',
  'KEYS = {1}',
  '_G.x = 1',
  '_G.redis.x = 1',
  'string.rep = nil',
  'cjson.null.x = 1',
  'cjson.encode_number_precision(3)',
  'cjson.encode_sparse_array(true)',
  'cjson.decode_max_depth(1)',
  'math.randomseed(5) math.random()',
  'redis.setresp(3)',
  'loadstring("y = 1")()',
  'local t = {} for i = 1, 99 do t[i] = tostring({}) end',
  'for k, v in pairs(_G) do if type(v) == "table" then pcall(rawset, v, "x", 1) pcall(table.insert, v, 1) end end',
];
