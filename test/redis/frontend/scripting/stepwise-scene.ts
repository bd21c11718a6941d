/** An interpreter whose scripts run on data that has to be fetched. */
import { stamp } from '../../../../src/common/time.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { type Part, runPart } from '../../../../src/redis/commands/part.ts';
import {
  Interpreter,
  type InterpreterOptions,
  type StepwiseOptions,
} from '../../../../src/redis/frontend/scripting/interpreter.ts';
import { librariesFrom } from '../../../../src/redis/frontend/scripting/libraries.ts';
import { Missing } from '../../../../src/redis/keyspace/missing.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { textOf } from '../../datatypes/model.ts';

const MISSING = new Missing();

export const argsOf = (...texts: readonly string[]): readonly Buffer[] =>
  texts.map((text) => Buffer.from(text));

export const evalOf = (text: string) => argsOf('EVAL', text, '1', 'k', '7', 'abc');

const emptyWriteSet = (): WriteSet => new WriteSet({ ...nowhere(stamp(1), 16), holds: () => true });

/** Says that every command misses once. */
export function missingOnce(): (part: Part) => boolean {
  let last: Part | undefined;
  return (part) => last !== (last = part);
}

export class Scene {
  nowMs = 0;
  readonly log: string[] = [];
  /** What the observers of the runs have seen. */
  readonly observed = new Map<readonly Buffer[], string[]>();
  readonly interpreter: Interpreter;

  constructor(options: Partial<InterpreterOptions> = {}) {
    const log = (_level: number, text: string): void => void this.log.push(text);
    this.interpreter = new Interpreter({ clock: () => this.nowMs, log, ...options });
    this.interpreter.observerOf = (command) => {
      const seen: string[] = [];
      this.observed.set(command, seen);
      return {
        around: ({ args, database }, run) => {
          const reply = run();
          seen.push(`${database} ${args.join(' ')} → ${textOf(reply)}`);
          return reply;
        },
        denied: () => void seen.push('denied'),
        refused: (args) => void seen.push(`refused ${args.join(' ')}`),
        ended: (reply) => void seen.push(`ended ${textOf(reply)}`),
      };
    };
  }

  /** Loads a library with the function `f`, and the variable `kept`. */
  load(body: string): this {
    const text = `#!lua name=l\nlocal kept redis.register_function('f', function(KEYS, ARGV) ${body} end)`;
    this.interpreter.libraries = librariesFrom([text], this.interpreter.libraries);
    return this;
  }

  ordinary(args: readonly Buffer[]): string {
    return textOf(this.interpreter.within(1_000).run(args, emptyWriteSet()));
  }

  begin(args: readonly Buffer[], isMissing = missingOnce(), options: Partial<StepwiseOptions> = {}) {
    const [writeSet, data] = [emptyWriteSet(), emptyWriteSet()];
    const work = this.interpreter.stepwise(args, writeSet, {
      timeMs: 1_000,
      errors: undefined,
      refusalToGrow: undefined,
      run: (part) => {
        if (isMissing(part)) throw MISSING;
        return runPart(data, part);
      },
      ...options,
    });
    const finish = (meanwhile = (): void => undefined) => {
      for (let suspensions = 0; ; suspensions += 1) {
        const step = work.next();
        if (step.done === true)
          return { reply: textOf(step.value.reply), isKept: step.value.isKept, suspensions };
        meanwhile();
      }
    };
    return { work, writeSet, finish };
  }
}
