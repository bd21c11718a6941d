/** Scripts that wait for missing data. */
import { expect } from 'chai';

import { limitMemoryTo } from '../../../../src/common/memory/limits.ts';
import { below, prng } from '../../../../src/common/util/prng.ts';
import { Interruption } from '../../../../src/redis/frontend/scripting/long-scripts.ts';
import { CommandError, TOO_MUCH } from '../../../../src/redis/keyspace/command-error.ts';
import { Missing } from '../../../../src/redis/keyspace/missing.ts';
import { oom } from '../../../../src/redis/resp/errors.ts';
import { MIB, withMemory } from '../../../support/fakes/hand-memory.ts';
import { RandomPrograms } from '../../lua/random-programs.ts';
import { argsOf, evalOf, missingOnce, Scene } from './stepwise-scene.ts';

/** More programs are tried with `FC_RUNS`, and others with `FC_SEED`. */
const PROGRAMS = Number(process.env['FC_RUNS'] ?? 150);
const SEED = Number(process.env['FC_SEED'] ?? 1);

const INCR = "redis.call('incr', 'k')";
const fcall = (...args: readonly string[]) => argsOf('FCALL', 'f', '1', 'k', ...args);

/** Scripts that can be suspended at each of their commands. */
const SUSPENDABLE = [
  `return ${INCR}`,
  `return {${INCR}, ${INCR} + ${INCR}, redis.pcall('lpop', 'k'), redis.pcall('nosuch'), redis.call('get', 'no')}`,
  `${INCR} return redis.call('lpop', 'k')`,
  `for i = 1, 3 do if i == 2 then return redis.call('incr', 'k') end end`,
  `local function f(n) if n == 0 then return ${INCR} end return ${INCR} + f(n - 1) end return f(150)`,
  `local t = {} for k, v in ipairs({5, 6, 7}) do t[k] = v * ${INCR} if k == 2 then break end end return t`,
  `local s = 0 for n in function() local n = ${INCR} if n < 5 then return n end end do s = s + n end return s`,
  `for n in redis.call, 'incr', 'k' do if n > 0 then return n end end`,
  `while ${INCR} < 3 do end repeat local n = ${INCR} until n > 5 and ${INCR} return ${INCR}`,
  `return {pcall(redis.call, 'incr', 'k')}`,
  `${INCR} return {pcall(pcall, function() ${INCR} redis.call('lpop', 'k') end)}`,
  `return {pcall(function() ${INCR} error('level', 2) end)}`,
  `return {xpcall(function() ${INCR} error('no') end, function(e) return e .. ${INCR} end)}`,
  `local t = setmetatable({}, {__call = function() return ${INCR} end}) return {t(), pcall(t)}`,
  `local o = {m = function(self, n) return n + ${INCR} end} return o:m(${INCR})`,
  `return loadstring("return ${INCR}")()`,
  `local t = {} for n in coroutine.wrap(function() for i = 1, 3 do coroutine.yield(${INCR}) end end) do t[n] = n end return t`,
  `local c c = coroutine.create(function()
     coroutine.yield(coroutine.wrap(function() return ${INCR}, coroutine.status(c) end)()) ${INCR} error('no')
   end)
   return {{coroutine.resume(c)}, coroutine.status(c), {coroutine.resume(c)}, coroutine.status(c)}`,
  `return coroutine.wrap(function() return {pcall(function() ${INCR} coroutine.yield() end)} end)()`,
  `return coroutine.wrap(function() for _ in function() ${INCR} coroutine.yield() end do end end)()`,
  `math.randomseed(7) cjson.encode_number_precision(3) redis.setresp(3) redis.call('select', 2) ${INCR}
   return {math.random(1e6), cjson.encode(1 / 3), redis.call('hgetall', 'h').map and 1, KEYS[1], tostring({})}`,
];

/** Calls from places at which a script cannot be suspended. */
const UNSUSPENDABLE = [
  `table.sort({2, 1}, function(a, b) return ${INCR} < 0 end)`,
  `string.gsub('incr k', '(%a+) (%a+)', redis.call)`,
  `return setmetatable({}, {__index = function() return pcall(redis.call, 'incr', 'k') end}).x`,
  `string.gsub('a', 'a', coroutine.wrap(function() ${INCR} end))`,
];

const MEDDLER = `math.randomseed(1) cjson.encode_number_precision(9) redis.setresp(2) redis.call('select', 1)
  pcall(coroutine.wrap(function() tostring({}) ${INCR} error('no') end))`;

/** Runs a command with random misses, and `other` at each suspension. Returns the number of suspensions. */
function expectSame(scene: Scene, args: readonly Buffer[], other: readonly Buffer[], seed: number): number {
  const expected = scene.ordinary(args);
  const calls = scene.observed.get(args);
  const random = prng(seed);
  let misses = 0;
  const isMissing = (): boolean => (misses === 0 || below(random, 2) === 0) && (misses += 1) > 0;
  const { reply, suspensions } = scene.begin(args, isMissing).finish(() => void scene.ordinary(other));
  expect([reply, scene.observed.get(args), suspensions], args.join(' ')).to.deep.equal([
    expected,
    calls,
    misses,
  ]);
  return suspensions;
}

describe('a stepwise script', () => {
  it('has the reply and the calls of an ordinary run, whatever misses and whatever runs meanwhile', () => {
    for (const [at, text] of SUSPENDABLE.entries()) {
      const scene = new Scene({ translates: true }).load(text);
      for (const other of [evalOf(MEDDLER), evalOf(text), fcall()])
        for (const args of [evalOf(text), fcall()])
          expect(expectSame(scene, args, other, SEED + at), text).to.be.above(0);
    }
  });

  it('has them too if it is a random program', () => {
    const programs = new RandomPrograms(prng(SEED));
    const [scene, impatient] = [new Scene(), new Scene({ steps: 10_000 })];
    let suspended = 0;
    for (let count = 0; count < PROGRAMS; count += 1) {
      const args = evalOf(programs.next());
      const isEndless = impatient.ordinary(args).includes('takes too much time');
      if (!isEndless && expectSame(scene, args, evalOf(MEDDLER), SEED + count) > 0) suspended += 1;
    }
    expect(suspended).to.be.above(PROGRAMS / 20);
  });

  it('runs each of 10,000 dependent commands twice, and no more', () => {
    const once = missingOnce();
    let runs = 0;
    const text =
      "local n = 0 for i = 1, 10000 do n = select(2, pcall(redis.call, 'incrby', n, i)) end return n";
    const ended = new Scene().begin(evalOf(text), (part) => (runs += 1) > 0 && once(part)).finish();
    expect([ended.reply, ended.suspensions, runs]).to.deep.equal(['10000', 10_000, 20_000]);
  });

  it('passes a miss on where it cannot be suspended, past every pcall, and its variables are undone', () => {
    for (const text of UNSUSPENDABLE) {
      const scene = new Scene().load(`kept = (kept or 0) + 1 pcall(function() ${text} end) return kept`);
      expect(() => scene.begin(fcall()).finish(), text).to.throw(Missing);
      expect(scene.begin(fcall(), () => false).finish().reply).to.equal('1');
    }
  });

  it('cannot catch an error that undoes its whole job', () => {
    const run = (): never => {
      throw TOO_MUCH;
    };
    const { finish } = new Scene().begin(evalOf("pcall(redis.pcall, 'get', 'k')"), undefined, { run });
    expect(finish).to.throw(CommandError);
  });

  it('says whether its changes stay, and publishes only then', () => {
    const ends = (['keep', 'undo'] as const).map((errors) => {
      const text = `redis.call('publish', 'c', 'm') ${INCR} error('no')`;
      const { finish, writeSet } = new Scene().begin(evalOf(text), undefined, { errors });
      return [finish().isKept, writeSet.messages.length];
    });
    expect(ends).to.deep.equal([
      [true, 1],
      [false, 0],
    ]);
  });

  it('is refused as an ordinary one is', () => {
    const scene = new Scene();
    const replyOf = (args: readonly Buffer[]) =>
      scene.begin(args, undefined, { refusalToGrow: oom }).finish().reply;
    expect(replyOf(fcall())).to.equal('ERR Function not found');
    expect(replyOf(evalOf(`redis.call('get', 'k') ${INCR}`))).to.match(/^OOM/);
    expect(replyOf(argsOf('EVAL_RO', INCR, '0'))).to.match(/^ERR Write commands are not allowed/);
  });
});

describe('the time of a stepwise script', () => {
  const LOOP = `for i = 1, 100 do ${INCR} end return 'done'`;

  /** Every command misses once, and each attempt takes a millisecond. */
  function slowly(scene: Scene, args: readonly Buffer[], timeMs: number) {
    const once = missingOnce();
    const { finish } = scene.begin(args, (part) => (scene.nowMs += 1) > 0 && once(part), { timeMs });
    return finish(() => void (scene.nowMs += 60_000));
  }

  it('counts its commands, and not its suspensions', () => {
    expect(slowly(new Scene(), evalOf(LOOP), 210).reply).to.equal('"done"');
    const { reply, isKept } = slowly(new Scene(), evalOf(LOOP), 190);
    expect([reply.includes('takes too much time'), isKept]).to.deep.equal([true, false]);
  });

  it('does not count the processor time of other work', () => {
    const scene: Scene = new Scene({ processorMs: () => scene.nowMs });
    expect(slowly(scene, evalOf(LOOP), 210).reply).to.equal('"done"');
  });

  it('ends a script whose one command never stops missing', () => {
    const scene = new Scene();
    const { finish } = scene.begin(evalOf(INCR), () => (scene.nowMs += 1) > 0);
    expect(finish().reply).to.contain('takes too much time');
  });

  it('interrupts a long script, which then gets more time, unless it is killed', () => {
    for (const isKilled of [false, true]) {
      const [scene, args] = [new Scene(), evalOf(LOOP)];
      scene.interpreter.long.thresholdMs = 100;
      expect(() => slowly(scene, args, 5_000)).to.throw(Interruption);
      expect(scene.interpreter.cooldownMs).to.equal(100);
      if (isKilled) expect(scene.interpreter.long.kill('script')).to.equal(true);
      expect(slowly(scene, args, 5_000).reply).to.match(isKilled ? /^ERR Script killed/ : /^"done"$/);
      expect(scene.interpreter.long.scripts).to.deep.equal([]);
    }
  });
});

describe('the variables of a stepwise function', () => {
  const COUNT = `kept = (kept or 0) + 1 ${INCR} return kept`;

  it('are apart from those of ordinary calls, and are undone with the write sets of their runs', () => {
    const scene = new Scene().load(COUNT);
    const ordinary: string[] = [];
    const runs = [scene.begin(fcall()), scene.begin(fcall())];
    const replies = runs.map(({ finish }) => finish(() => void ordinary.push(scene.ordinary(fcall()))).reply);
    for (const { writeSet } of runs.toReversed()) writeSet.undoVariables();
    expect([replies, ordinary]).to.deep.equal([
      ['1', '2'],
      ['1', '2'],
    ]);
    expect([scene.begin(fcall()).finish().reply, scene.ordinary(fcall())]).to.deep.equal(['1', '3']);
  });

  it('are undone when a suspended run is aborted, also in a coroutine', () => {
    const scene = new Scene().load(
      `kept = kept or coroutine.wrap(function() for i = 1, 9 do pcall(redis.call, 'get', 'k') coroutine.yield(i) end end)
       return kept()`,
    );
    for (const count of ['1', '2', '3']) {
      const { work, writeSet } = scene.begin(fcall());
      expect(work.next().done).to.equal(false);
      work.return({ reply: undefined, isKept: false });
      expect(writeSet.hasChangedVariables).to.equal(false);
      expect(scene.begin(fcall()).finish().reply).to.equal(count);
    }
  });

  it('stay while their library does, and a suspended run ends with the library that it began with', () => {
    const scene = new Scene().load(COUNT);
    scene.begin(fcall()).finish();
    scene.load(COUNT);
    expect(scene.begin(fcall()).finish(() => void scene.load(`${COUNT} * 10`)).reply).to.equal('2');
    expect(scene.begin(fcall()).finish().reply).to.equal('10');
  });
});

describe('the memory of stepwise scripts', () => {
  before(() => limitMemoryTo(256 * MIB));
  after(() => limitMemoryTo(Infinity));

  it('shares the allowance of libraries with ordinary calls', () => {
    const scene = new Scene().load(`kept = kept or {} kept[#kept + 1] = ('x'):rep(${MIB}) return #kept`);
    for (let calls = 1; calls <= 25; calls += 1)
      expect(scene.begin(fcall()).finish().reply).to.equal(`${calls}`);
    for (let calls = 1; calls <= 20; calls += 1) expect(scene.ordinary(fcall())).to.equal(`${calls}`);
    expect(scene.begin(fcall()).finish().reply).to.equal('1');
    expect(scene.log.join()).to.contain('the library l is loaded anew');
  });

  it('is measured although each slice takes little', () => {
    withMemory((memory) => {
      memory.liveHeapBytes = 400 * MIB;
      const text = `local t = {} for i = 1, 200 do t[i] = ('x'):rep(10000) ${INCR} end`;
      const { reply, isKept } = new Scene().begin(evalOf(text)).finish();
      expect([reply.split(' ')[0], isKept]).to.deep.equal(['LIMIT', false]);
    });
  });
});
