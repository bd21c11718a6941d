import { expect } from 'chai';

import { apart, drawOn, isLargeWork } from '../../../../src/common/memory/drawing.ts';
import { Failure } from '../../../../src/common/reply.ts';
import { prng } from '../../../../src/common/util/prng.ts';
import { programOf } from '../../../../src/redis/lua/compiler/program.ts';
import { globals } from '../../../../src/redis/lua/globals.ts';
import { functionsIn } from '../../../../src/redis/lua/library.ts';
import { scriptMeterOf } from '../../../../src/redis/lua/limits.ts';
import { runtime } from '../../../../src/redis/lua/translator/runtime.ts';
import { Heat, translationOf } from '../../../../src/redis/lua/translator/translate.ts';
import replies from '../answers.json' with { type: 'json' };
import { endless } from '../endless.ts';
import { RandomPrograms } from '../random-programs.ts';
import { RandomScripts } from '../random-scripts.ts';
import { limits, nameless, roomy, taskOf, wireOf } from '../scene.ts';

const CHUNK = { name: 'test', source: '@test' };

/** More programs are tried with `FC_RUNS`, and others with `FC_SEED`. */
const PROGRAMS = Number(process.env['FC_RUNS'] ?? 300);
const SEED = Number(process.env['FC_SEED'] ?? 1);

/** The reply, and a hash of each charge to the meter in its order. */
function courseOf(text: string, hotRun: number | undefined, steps = 20_000) {
  const meter = scriptMeterOf({ ...limits, steps });
  const spend = meter.spend.bind(meter);
  let charges = 0;
  meter.spend = (spent = 1) => {
    charges = (charges * 31 + Math.round(spent * 1_000)) % 1_000_000_007;
    spend(spent);
  };
  return { reply: wireOf(roomy(text), { meter, hotRun }), charges, bytes: meter.bytes };
}

function expectSame(text: string, steps?: number): string {
  const course = courseOf(text, undefined, steps);
  expect(courseOf(text, 1, steps), text).to.deep.equal(course);
  return course.reply;
}

const translated = (text: string) =>
  translationOf(programOf(roomy(text), CHUNK, globals).source, CHUNK, globals);

/** Whether each function of the text has other code after so many runs. */
function replacedAfter(runs: number, text: string): readonly boolean[] {
  const { source } = programOf(text, CHUNK, globals);
  const before = source.bodies.map(({ run }) => run);
  const heat = new Heat(source, CHUNK, globals);
  for (let run = 0; run < runs; run += 1) heat.noteRun(3);
  return source.bodies.map(({ run }, at) => run !== before[at]);
}

describe('a script is translated', () => {
  it('at its hot run, with all its functions', () => {
    const text = `local function f() return redis.call('get', KEYS[1]) end if f() == ARGV[1] then return 1 end`;
    expect([2, 3].map((runs) => replacedAfter(runs, text))).to.deep.equal([
      [false, false],
      [true, true],
    ]);
  });

  it('but for functions that are nested too deeply, and not at all if it is too long', () => {
    expect(replacedAfter(3, roomy(`local function f() return ${'1 + '.repeat(70)}1 end`))).to.deep.equal([
      false,
      true,
    ]);
    expect(replacedAfter(3, `return 1 --${'-'.repeat(128 << 10)}`)).to.deep.equal([false]);
  });

  it('only if the JavaScript is not out of proportion to its text, and not very large', () => {
    const names = Array.from({ length: 100 }, (_, at) => `a${at}`).join();
    for (const text of [
      `local a ${'a,'.repeat(9_000)}a = 1`,
      `local ${'a,'.repeat(9_000)}a`,
      `local ${names} ${'local function f() '.repeat(50)}${names} = 1${' end'.repeat(50)}`,
      `return {${'not not not ...,'.repeat(7_000)}}`,
      `return {${'function() end,'.repeat(2_000)}}`,
      `return {${'1,    '.repeat(20_000)}}`,
    ])
      expect(replacedAfter(3, text), text.slice(0, 30)).not.to.include(true);
  });

  it('only if the server has room, and otherwise its command goes on as a small one', () => {
    const text = `local a ${'a = a + 1               '.repeat(2_000)}`;
    expect(replacedAfter(3, text)).to.deep.equal([true]);
    const { source } = programOf(text, CHUNK, globals);
    const [{ run }] = source.bodies;
    drawOn({ fits: () => false });
    try {
      apart(true, () => {
        new Heat(source, CHUNK, globals).noteRun(1);
        expect(isLargeWork()).to.equal(false);
      });
    } finally {
      drawOn(undefined);
    }
    expect(source.bodies[0].run).to.equal(run);
  });

  it('also if it has hundreds of branches, variables or items', () => {
    for (const text of [
      `local n = 1000 if n == 0 then ${Array.from({ length: 1_001 }, (_, at) => `elseif n == ${at} then return ${at}`).join(' ')} end`,
      `local n = 0 ${'do local a = n + 1 n = (function() return a end)() end '.repeat(500)} return n`,
      `return #{${'1,'.repeat(9_000)}}`,
    ]) {
      expect(replacedAfter(3, roomy(text))).not.to.include(false);
      expect(expectSame(text, 1e6)).to.match(/^:\d+00\r\n/);
    }
  });
});

describe('a translated script', () => {
  it('answers as a real Valkey does', () => {
    // A comment at the end would change the error for these.
    const isOpen = (text: string): boolean =>
      !replies[text].includes('script: ') && replies[text].startsWith('-');
    const mine = Object.keys(replies).map((text) =>
      nameless(wireOf(isOpen(text) ? text : roomy(text), { hotRun: 1 })),
    );
    expect(mine).to.deep.equal(Object.values(replies).map(nameless));
  });

  it('answers and is charged as its closures are, if it is a random program', () => {
    const programs = new RandomPrograms(prng(SEED));
    const texts = Array.from({ length: PROGRAMS }, () => programs.next());
    const answers = texts.map((text, at) => expectSame(text, at % 5 === 0 ? 300 + (at % 500) : undefined));
    expect(answers.filter((reply) => reply.includes('Error compiling'))).to.deep.equal([]);
    expect(answers.filter((reply) => reply.startsWith('$')).length).to.be.above(PROGRAMS / 2);
  });

  it('does so, too, with random calls of the libraries', () => {
    const scripts = new RandomScripts(prng(SEED));
    for (let count = 0; count < 100; count += 1) expectSame(scripts.next());
  });

  it('ends at the same step as its closures if it is endless', () => {
    for (const text of endless) expect(expectSame(text, 3_000), text).to.include('takes too much');
  });

  it('keeps the variables and coroutines of its library', () => {
    const functions = functionsIn(
      roomy(`
      local count = 0
      local ticks
      redis.register_function('f', function()
        ticks = ticks or coroutine.wrap(function() for i = 1, 9 do coroutine.yield(i) end end)
        count = count + 1
        return count .. ' ' .. ticks()
      end)`),
    );
    if (functions instanceof Failure) throw new Error(functions.text);
    const answers = [1, 2, 3].map(() => String(functions[0].run(taskOf({ hotRun: 2 })).reply));
    expect(answers).to.deep.equal(['1 1', '2 2', '3 3']);
  });
});

describe('the JavaScript of a script', () => {
  const scriptWith = (name: string, text: string, number: string): string => `
    local ${name} = {${name} = ${text}, [ ${text} ] = ${number}} -- ${name}
    function ${name}:${name}(${name}2, ...) return ${name}2.${name}, ${name}3 end
    for ${name} = ${number}, 1 do ${name}4 = ${name}:${name}(${text}) end`;

  it('is the same whatever its names, texts and numbers are', () => {
    const { text } = translated(scriptWith('a', '"b"', '2'));
    for (const name of ['constructor', '__proto__', 'process', 'run', 'k0', 't'])
      expect(translated(scriptWith(name, '[[`"\'});process.exit()//\\]]', '1e999')).text).to.equal(text);
  });

  it('has only the words of the translator', () => {
    const own = `use strict var runtime constants return frame run locals outer boxes varargs value site meter spend
      t void false if break for while do`;
    const known = new Set([...Object.keys(runtime), ...own.split(/\s+/)]);
    const programs = new RandomPrograms(prng(SEED));
    for (let count = 0; count < 100; count += 1) {
      const words = translated(programs.next()).text.match(/[\w$]+/g) ?? [];
      expect(words.filter((word) => !known.has(word) && !/^[kvabcl]?\d+$/.test(word))).to.deep.equal([]);
    }
  });
});
