/** Runs scripts as `EVAL text 1 k 7 abc` would, over a few keys in memory. */
import { checkCommand } from '../../../src/redis/commands/check.ts';
import { commandOf } from '../../../src/redis/commands/registry.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { type Limits, scriptMeterOf } from '../../../src/redis/lua/limits.ts';
import { compile } from '../../../src/redis/lua/script.ts';
import type { Ending, Task } from '../../../src/redis/lua/task.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { Model } from '../datatypes/model.ts';

export const KEYS = ['k'];
export const ARGS = ['7', 'abc'];

export const limits: Limits = {
  steps: 20_000_000,
  bytes: 256 << 20,
  stringBytes: 64 << 20,
  isOver: () => false,
};

const unknown = new Failure('ERR Unknown command called from script');
const wrongCount = new Failure('ERR Wrong number of args calling command from script');
const notAllowed = new Failure('ERR This Redis command is not allowed from script');

/** Commands of a script, with the errors that Redis has for them. */
function caller(model: Model): (args: readonly Buffer[]) => Reply {
  return (args) => {
    const spec = commandOf(args[0] ?? Buffer.alloc(0));
    if (spec === undefined) return unknown;
    if (spec.flags.includes('noscript')) return notAllowed;
    return checkCommand(args) instanceof Failure ? wrongCount : model.answer(args);
  };
}

const bytesOf = (args: readonly string[]): readonly Buffer[] => args.map((arg) => Buffer.from(arg));

export function taskOf(change: Partial<Task> = {}): Task {
  return {
    keys: bytesOf(KEYS),
    args: bytesOf(ARGS),
    meter: scriptMeterOf(limits),
    seed: 0,
    call: caller(new Model()),
    mayCall: (args) => (commandOf(args[0] ?? Buffer.alloc(0)) === undefined ? undefined : true),
    log: () => undefined,
    processorMs: () => 1_500,
    ...change,
  };
}

export function ended(text: string, change?: Partial<Task>): Ending {
  const script = compile(Buffer.from(text, 'latin1'));
  return script instanceof Failure ? { reply: script, cause: 'error' } : script.run(taskOf(change));
}

/** The reply as a client of RESP2 gets it. */
export const wireOf = (text: string, change?: Partial<Task>): string =>
  encodeReply(ended(text, change).reply, 2).toString('latin1');

const MISSING = new Error('missing');

/** Like `wireOf`, for a run that is suspended at every command. */
export function stepwiseWireOf(text: string, change?: Partial<Task>): string {
  const script = compile(Buffer.from(text, 'latin1'));
  if (script instanceof Failure) return wireOf(text);
  const task = taskOf(change);
  const work = script.stepwise({
    ...task,
    *callStepwise(args, protocol) {
      yield MISSING;
      return task.call(args, protocol);
    },
  });
  let step = work.next();
  while (step.done !== true) step = work.next();
  return encodeReply(step.value.reply, 2).toString('latin1');
}

/** The same script, on the same lines, run below so many calls that they no longer use the stack of the process. */
export const sunk = (text: string): string =>
  `local function sink(n, f) if n == 0 then return f() end return (sink(n - 1, f)) end return sink(300, function(...) ${text}\nend)`;

/** The same script with a long comment. A script is translated only if its text is long enough for its JavaScript. */
export const roomy = (text: string): string =>
  `${text}\n--${'-'.repeat(Math.min(70_000, 500 + 5 * text.length))}`;

/** A reply without the name of its script. */
export const nameless = (wire: string): string => wire.replace(/script: [0-9a-f]{40}/, 'script');
