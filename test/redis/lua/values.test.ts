/** A function whose run is discarded leaves its library's variables as it found them (protocol, L9). */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { expect } from 'chai';

import { Failure } from '../../../src/common/reply.ts';
import { functionsIn } from '../../../src/redis/lua/library.ts';
import { scriptMeterOf } from '../../../src/redis/lua/limits.ts';
import { limits, roomy, taskOf } from './scene.ts';

/** Returns a function that calls `body`, after the library has run `head`. */
function callerOf(head: string, body: string, hotRun?: number) {
  const found = functionsIn(roomy(`${head} redis.register_function('f', function(_, args) ${body} end)`));
  if (found instanceof Failure) throw new Error(found.text);
  return (...args: readonly string[]) => {
    const undos: (() => void)[] = [];
    const meter = scriptMeterOf(limits);
    const onUndo = (undo: () => void): void => void undos.push(undo);
    const { reply, cause } = found[0].run(
      taskOf({ args: args.map((arg) => Buffer.from(arg)), meter, hotRun, onUndo }),
    );
    expect(cause, reply instanceof Failure ? reply.text : '').to.equal('return');
    const undo = (): void => undos.toReversed().forEach((each) => each());
    return { reply: String(reply), undo, saves: undos.length, bytes: meter.bytes };
  };
}

const SHOW = `local function show(t)
  local text = #t .. ':' for k, v in pairs(t) do text = text .. k .. '=' .. v .. ' ' end return text end`;

const resuming = (body: string): string =>
  `kept = kept or coroutine.wrap(function() ${body} end) return kept()`;

const CHANGES: Readonly<Record<string, readonly [head: string, body: string]>> = {
  'an upvalue': ['local n, m = 0, 0', 'n = n + 1 n, m = n + 1, m + n return n + m'],
  'an upvalue of an earlier call': [
    'local kept',
    'local n = 0 kept = kept or function() n = n + 1 return n end return kept()',
  ],
  'a table of an earlier call': [
    'local kept',
    'kept = kept or args table.insert(kept, 1, #kept) return table.concat(kept)',
  ],
  'a queue': ['local t = {5, 3, 4, 1, 2}', 'local item = table.remove(t, 1) table.sort(t) return item'],
  'a metatable': ['local t = {}', 'return setmetatable(t, {__index = {n = (t.n or 0) + 1}}).n'],
  'an iterator': ["local words = ('a b c d'):gmatch('%a')", 'return words()'],
  'a counting coroutine': [
    'local kept',
    resuming('local n = 0 for i = 1, 4 do n = n + i coroutine.yield(n) end'),
  ],
  'an iterating coroutine': [
    'local kept',
    resuming('for _, v in ipairs{4, 5, 6} do coroutine.yield(v) end return 7'),
  ],
  "a coroutine's captured variable": [
    'local kept',
    resuming('local n = 0 local function give() coroutine.yield(n) end while true do n = n + 1 give() end'),
  ],
};

for (const [form, hotRun] of Object.entries({ closures: undefined, 'translated code': 1 }))
  describe(`an undone run of ${form}`, () => {
    for (const [what, [head, body]] of Object.entries(CHANGES))
      it(`puts back ${what}`, () => {
        const [plain, undone] = [callerOf(head, body, hotRun), callerOf(head, body, hotRun)];
        for (let turn = 0; turn < 3; turn += 1) {
          for (const { undo } of [undone(), undone()].toReversed()) undo();
          expect(undone().reply).to.equal(plain().reply);
        }
      });

    it('puts back the values, the order and the length of a table after random changes', () => {
      const change = `math.randomseed(args[1]) for _ = 1, args[1] do
        local key = math.random(60) t[key > 30 and 'k' .. key or key] = math.random() < args[2] + 0 and key .. args[1] or nil end`;
      const call = callerOf(`local t = {} ${SHOW}`, `if args[1] then ${change} end return show(t)`, hotRun);
      for (let turn = 1; turn <= 60; turn += 1) {
        const before = call(`${turn}`, `${(turn % 4) / 3}`).reply;
        call(`${100 + turn}`, `${(turn % 5) / 4}`).undo();
        expect(call().reply).to.equal(before);
      }
    });

    it('has saved nothing that it has created', () => {
      const body =
        'local n, t = 0, {} local function f() n = n + 1 t[n] = n args[1] = n end coroutine.wrap(f)() f()';
      expect(callerOf('', body, hotRun)().saves).to.equal(0);
    });

    it('is charged once for each value that it overwrites, and not for the rest of the table', () => {
      const head = 'local t = {} for i = 1, 10000 do t[i] = 0 end';
      const call = callerOf(head, 'for i = 1, 10000 do t[1 + i % args[1]] = i end', hotRun);
      expect(call('1').bytes).to.be.below(1_000);
      expect(call('10000').bytes).to.be.above(100_000);
    });
  });

describe('a coroutine that a library keeps', () => {
  let found;
  let task;

  // A weak reference holds its target until the event loop's turn ends, which it does after this hook.
  before(() => {
    const body = 'kept = coroutine.wrap(function() coroutine.yield(1) end) return kept()';
    found = functionsIn(`local kept redis.register_function('f', function() ${body} end)`);
    if (found instanceof Failure) throw new Error(found.text);
    const first = taskOf();
    task = new WeakRef(first);
    found[0].run(first);
  });

  it('does not keep the run that has suspended it, with all that the run has overwritten', () => {
    setFlagsFromString('--expose-gc');
    runInNewContext('gc()');
    expect(task.deref() === undefined).to.equal(true);
    expect(found[0].run(taskOf()).reply).to.equal(1);
  });
});
