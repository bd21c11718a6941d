import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { programOf } from '../../../../src/redis/lua/compiler/program.ts';
import { globals } from '../../../../src/redis/lua/globals.ts';
import { functionsIn } from '../../../../src/redis/lua/library.ts';
import { scriptMeterOf } from '../../../../src/redis/lua/limits.ts';
import { translationOf } from '../../../../src/redis/lua/translator/translate.ts';
import { ended, limits, wireOf } from '../scene.ts';

const CHUNK = { name: 'test', source: '@test' };

const WIDTH = 1_000;
const TURNS = 100;

const many = (item: string, count = WIDTH): string => Array.from({ length: count }, () => item).join();
const NAMES = Array.from({ length: WIDTH }, (_, at) => `a${at}`).join();
const LONG_NAME = 'n'.repeat(10 * WIDTH);

const repeated = (body: string): string => `for i = 1, ${TURNS} do ${body} end`;
const called = (body: string): string => `local function f() ${body} end ${repeated('f()')}`;
const withVarargs = (body: string): string => `local function f(...) ${body} end f(${many('1')})`;
const inCoroutine = (text: string): string => `coroutine.wrap(function() ${text} end)()`;

function chargesOf(text: string, hotRun?: number) {
  const meter = scriptMeterOf(limits);
  const spend = meter.spend.bind(meter);
  let steps = 0;
  meter.spend = (spent = 1) => {
    steps += spent;
    spend(spent);
  };
  expect(ended(text, { meter, hotRun }).cause).to.equal('return');
  return { steps, bytes: meter.bytes };
}

/** The charges for closures, which a translation must equal, and those for the instructions of a coroutine. */
function allChargesOf(text: string) {
  const padded = `${text} --${'-'.repeat(70_000)}`;
  expect(translationOf(programOf(padded, CHUNK, globals).source, CHUNK, globals).bodies).not.to.have.length(
    0,
  );
  const charges = chargesOf(padded);
  expect(chargesOf(padded, 1)).to.deep.equal(charges);
  return [charges, chargesOf(inCoroutine(text))];
}

describe('a script is charged time', () => {
  for (const [what, text] of Object.entries({
    'the names of a declaration': repeated(`local ${many('a')}`),
    'the targets of an assignment': `local a ${repeated(`${many('a')} = 1`)}`,
    'the variables of a loop': `for ${many('a')} in ipairs{${many('1', TURNS)}} do end`,
    'the arguments of a built-in function': withVarargs(repeated('type(...)')),
    'a long constant key': `local t, a = {} ${repeated(`a = t.${LONG_NAME}`)}`,
    'a long key before __newindex': `local t = setmetatable({}, {__newindex = type}) ${repeated(`t.${LONG_NAME} = 1`)}`,
  })) {
    it(`for ${what}`, () => {
      for (const { steps } of allChargesOf(text)) expect(steps).to.be.above((TURNS * WIDTH) / 20);
    });
  }

  it('for the empty results that a waiting call has saved', () => {
    const text = inCoroutine(`local function g() end local t = {${many('g()', 2 * WIDTH)}}`);
    expect(chargesOf(text).steps).to.be.above(25 * WIDTH);
  });
});

describe('a script is charged memory', () => {
  for (const [what, text] of Object.entries({
    'the variables of a frame': called(`local ${many('a')}`),
    'the variables of blocks that have ended': called(`do local ${many('a', 5)} end `.repeat(WIDTH / 5)),
    parameters: `local function f(${NAMES}) end ${repeated('f()')}`,
    varargs: withVarargs(`local function g(...) end ${repeated('g(...)')}`),
    upvalues: `local ${NAMES} ${repeated(`local function f() ${NAMES} = nil end`)}`,
    'an unfinished list': called(`local a = ${many('1')}, type(1)`),
    'unfinished targets': `local t = {} ${called(`${many('t.a')} = type(1)`)}`,
    'the entries of a constructor that are nil': repeated(`local t = {${many('a = nil')}, [0.5] = 1}`),
    'an error that quotes a long name': `local ${LONG_NAME} ${repeated(`pcall(function() ${LONG_NAME}() end)`)}`,
  })) {
    it(`for ${what}`, () => {
      for (const { bytes } of allChargesOf(text)) expect(bytes).to.be.above(8 * TURNS * WIDTH);
    });
  }

  it('until a recursion with large frames gets LIMIT', () => {
    const meter = scriptMeterOf({ ...limits, bytes: 1 << 20 });
    expect(wireOf(`local function f() local ${many('a', 5_000)} f() end f()`, { meter })).to.match(
      /^-LIMIT /,
    );
  });

  it('but not for ordinary frames', () => {
    expect(chargesOf(called(`local ${many('a', 200)}`))).to.include({ bytes: chargesOf(called('')).bytes });
  });
});

describe('a library', () => {
  const loaded = (text: string) => functionsIn(`${text} redis.register_function('f', function() end)`);
  const names = NAMES.split(',').slice(0, 60).join();

  for (const [what, text] of Object.entries({
    'a large table': `for i = 1, 190000 do end local t = {${many('1', 17_000)}}`,
    'a large table in a function': `local function f() return {${many('1', 1_000)}} end for i = 1, 350 do f() end`,
    'many closures with many upvalues': `local ${names} for i = 1, 5000 do local function f() return ${names} end end`,
    'many names': `for i = 1, 100000 do local ${names} end`,
  })) {
    it(`that earlier versions have loaded is still loaded, with ${what}`, () => {
      expect(loaded(text)).not.to.be.instanceOf(Failure);
    });
  }

  it('is refused if its large frames are endless', () => {
    const text = `local function f() do return end local ${many('a', 50_000)} end while true do f() end`;
    expect(loaded(text)).to.have.property('text').that.includes('too much memory');
  });
});
