/** One run of a script or of a function: what it is called with, and how it ends. */
import type { Meter } from '../../common/memory/meter.ts';
import type { Reply } from '../../common/reply.ts';
import type { Host } from './host.ts';
import { Exhausted } from './limits.ts';
import { textOf } from './operators.ts';
import { failureOf, LINE_CHARACTERS_MAX, replyOf } from './replies.ts';
import type { Suspendable } from './suspension.ts';
import { strings } from './libraries/strings.ts';
import { type Chunk, first, LuaError, type Result, Run, Table, typeOf, type Value } from './values.ts';

export interface Task extends Host {
  readonly keys: readonly Buffer[];
  readonly args: readonly Buffer[];
  readonly meter: Meter;
  /** The seed of `math.random`. */
  readonly seed: number;
  /** The number of the run at which a script is translated (`translator/translate.ts`). By default it never is. */
  readonly hotRun?: number | undefined;
  /**
   * Called at the end of a call that has changed its library's variables, which have grown by at most `bytes`.
   * @throws Exhausted, to refuse the call.
   */
  readonly onGrowth?: ((library: { readonly hasChanged: boolean }, bytes: number) => void) | undefined;
}

export interface Ending {
  readonly reply: Reply;
  /**
   * Why the run ended. An error that is returned rather than raised counts as `return`. `limit` means too much time or
   * memory.
   */
  readonly cause: 'return' | 'error' | 'limit';
}

export const runOf = (host: Host & Pick<Task, 'meter' | 'seed'>, chunk: Chunk): Run =>
  new Run({ meter: host.meter, host, strings, seed: host.seed, site: { chunk, line: 0, name: '?' } });

/**
 * Runs `action`, and converts its result or error to a reply. `name` identifies the script or function in error
 * messages.
 */
export function endingOf(run: Run, name: string, action: () => Result): Ending {
  try {
    return endingWith(run, action());
  } catch (error) {
    return endingAfter(run, name, error);
  }
}

export function* endingOfStepwise(
  run: Run,
  name: string,
  action: () => Suspendable<Result>,
): Suspendable<Ending> {
  try {
    return endingWith(run, yield* action());
  } catch (error) {
    return endingAfter(run, name, error);
  }
}

const endingWith = (run: Run, result: Result): Ending => ({
  reply: replyOf(run, first(result)),
  cause: 'return',
});

/** The reply for an error of the script, or for a limit. Any other error is thrown again. */
export function endingAfter({ site: { line, chunk } }: Run, name: string, error: unknown): Ending {
  const place = ` script: ${name}, on ${chunk.source}:${line}.`;
  if (error instanceof Exhausted && error.what === 'memory')
    return { reply: failureOf(`LIMIT ${error.message}${place}`, 'limit'), cause: 'limit' };
  if (error instanceof Exhausted) return { reply: failureOf(`ERR ${error.message}${place}`), cause: 'limit' };
  if (!(error instanceof LuaError)) throw error;
  return { reply: failureOf(`${messageOf(error.value)}${place}`), cause: 'error' };
}

/** As much of a text as an error reply can have. */
const lineOf = (value: Value): string | undefined => textOf(value)?.slice(0, LINE_CHARACTERS_MAX);

/** The text of an error, with its code. */
export function messageOf(value: Value): string {
  if (value instanceof Table) return lineOf(value.get('err')) ?? 'ERR unknown error';
  const text = typeof value === 'boolean' ? String(value) : lineOf(value);
  return `ERR ${text ?? typeOf(value)}`;
}
