/**
 * Runs scripts and functions (protocol, L1 to L9). Each run is one write: whatever it does is a part of its draft.
 *
 *     EVAL text n key … ─► compiled once ─┬► redis.call ─► draft of the script ─► … ─► taken over, or thrown away
 *     FCALL name n key … ─► its library ──┘
 *
 * Invariants
 *   1. A script that an error ends has done nothing (L2).
 *   2. No answer of a script reads like a server's refusal (L3).
 *   3. A script ends when its time is over, or it has taken too much memory (L4).
 */
import { EMPTY } from '../../common/empty.ts';
import { isUncertain, refusalIn } from '../../common/fault.ts';
import type { Key } from '../../common/ids.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { keysOf } from '../commands/check.ts';
import type { Part } from '../commands/part.ts';
import type { Draft, Scripts } from '../commands/data/draft.ts';
import { Budget } from '../lua/budget.ts';
import type { LibraryFunction } from '../lua/library.ts';
import type { Script } from '../lua/script.ts';
import { ANYWHERE, Calls, type CallsOptions } from './calls.ts';
import { noLibraries } from './libraries.ts';
import { Rest } from './rest.ts';
import { ScriptBook } from './script-book.ts';
import {
  functionIn,
  functionWordsIn,
  isReadOnly,
  isScript,
  noScript,
  type ScriptWords,
  scriptWordsIn,
  shaIn,
} from './script-words.ts';

export interface InterpreterOptions {
  /** Left out: it knows none yet. */
  readonly book?: ScriptBook;
  /** In milliseconds. It goes on while a script runs. */
  readonly clock: () => number;
  readonly log: (level: number, text: string) => void;
  /** The limit where the clock stands still. */
  readonly steps?: number;
}

interface RunOptions extends Partial<Pick<CallsOptions, 'onKeys'>> {
  readonly timeMs: number;
  /** Called when the time is over. If it throws, the script ends with that. */
  readonly onEnd?: () => void;
}

/** What a command calls, and with what. */
interface Called extends ScriptWords, Pick<CallsOptions, 'isReadOnly'> {
  readonly code: Script | LibraryFunction;
}

const notFound = new Failure('ERR Function not found');
const mayWrite = new Failure('ERR Can not execute a script with write flag using *_ro command.');

/** A server that only looks for the first key has others to serve, and scripts ask for it at once. */
const BEGIN_MS = 20;

/** Queues send thousands of quicker scripts in one transaction, and those must not be refused on a busy machine. */
const SLOW_MS = 10;

/** Some seconds. */
const STEPS_MAX = 100_000_000;

const BYTES_MAX = 256 << 20;
const STRING_BYTES_MAX = 64 << 20;

/** A script asks for its first key. */
class KeysNamed extends Error {
  override readonly name = 'KeysNamed';
  readonly keys: readonly Key[];
  constructor(keys: readonly Key[]) {
    super('a script has asked for keys');
    this.keys = keys;
  }
}

/** For a script whose command names no key. */
export type Beginning =
  /** The first keys that it asks for say where it must run. It has done nothing yet. */
  | { readonly kind: 'keys'; readonly keys: readonly Key[] }
  /** It needs none, and is done. */
  | { readonly kind: 'done'; readonly reply: Reply };

export class Interpreter {
  readonly book: ScriptBook;
  readonly rest: Rest;
  /** Those of the cluster, as far as this server has heard. */
  libraries = noLibraries;
  readonly #options: InterpreterOptions;
  #runs = 0;

  constructor(options: InterpreterOptions) {
    this.#options = options;
    this.book = options.book ?? new ScriptBook();
    this.rest = new Rest(options.clock);
  }

  /** For scripts that may run so long. */
  within(timeMs: number): Scripts {
    return { timeMs, run: (args, draft) => this.#run(args, draft, { timeMs }) };
  }

  /** From now on it says whether this time is over. */
  timer(timeMs: number): () => boolean {
    const { clock } = this.#options;
    const end = clock() + timeMs;
    return () => clock() >= end;
  }

  /** The first keys that a script in a transaction asks for, if its command names none. It will run with the others. */
  keysOf({ spec, args }: Part, draft: Draft): readonly Key[] {
    const named = keysOf(spec, args);
    if (named.length > 0 || !isScript(spec)) return named;
    const begun = this.begin(args, draft);
    return begun.kind === 'done' ? [] : begun.keys.filter((one) => one !== ANYWHERE);
  }

  /** Runs a script up to the first key that it asks for (L6). `args` is the command, such as `EVAL text 0`. */
  begin(args: readonly Buffer[], draft: Draft): Beginning {
    const onKeys = (keys: readonly Key[]): void => {
      throw new KeysNamed(keys);
    };
    try {
      const onEnd = (): void => onKeys([ANYWHERE]);
      const reply = this.#run(args, draft, { onKeys, onEnd, timeMs: BEGIN_MS });
      return { kind: 'done', reply };
    } catch (error) {
      if (error instanceof KeysNamed) return { kind: 'keys', keys: error.keys };
      throw error;
    }
  }

  /** Compiling counts for the rest, too. */
  #run(args: readonly Buffer[], draft: Draft, options: RunOptions): Reply {
    const { clock } = this.#options;
    const began = clock();
    try {
      return this.#runUntil(began + options.timeMs, args, draft, options);
    } finally {
      const ended = clock();
      this.rest.note(began, ended);
      if (ended - began >= SLOW_MS) draft.slowMs += ended - began;
    }
  }

  #runUntil(end: number, args: readonly Buffer[], draft: Draft, { onKeys, onEnd }: RunOptions): Reply {
    const wanted = functionIn(args) === undefined ? this.#scriptIn(args) : this.#functionIn(args);
    if (wanted instanceof Failure) return wanted;
    const own = draft.begin();
    const { clock, log } = this.#options;
    const isTimeOver = (): boolean => clock() >= end;
    own.limitTo(() => isTimeOver() || draft.timer()());
    const { keys, code } = wanted;
    const calls = new Calls(own, { isReadOnly: wanted.isReadOnly, named: keys, onKeys });
    this.#runs += 1;
    const ending = code.run({
      keys,
      args: wanted.args,
      budget: this.#budget(isTimeOver, onEnd),
      seed: this.#runs,
      call: (command) => calls.call(command),
      mayCall: (command) => calls.mayCall(command),
      log,
    });
    if (!ending.isBroken) draft.adopt(own);
    return inOwnWords(ending.reply);
  }

  #scriptIn(args: readonly Buffer[]): Called | Failure {
    const words = scriptWordsIn(args);
    if (words instanceof Failure) return words;
    const sha = shaIn(args);
    const code =
      sha === undefined ? this.book.scriptOf(args[1] ?? EMPTY) : (this.book.scriptNamed(sha) ?? noScript);
    return code instanceof Failure ? code : called(args, words, code);
  }

  #functionIn(args: readonly Buffer[]): Called | Failure {
    const code = this.libraries.functionNamed(functionIn(args) ?? '');
    if (code === undefined) return notFound;
    const words = functionWordsIn(args);
    if (words instanceof Failure) return words;
    return called(args, words, code);
  }

  #budget(isTimeOver: () => boolean, onEnd?: () => void): Budget {
    const { steps = STEPS_MAX } = this.#options;
    return new Budget({
      steps,
      bytes: BYTES_MAX,
      stringBytes: STRING_BYTES_MAX,
      isOver: () => {
        const isOver = isTimeOver();
        if (isOver) onEnd?.();
        return isOver;
      },
    });
  }
}

/** With flags, the code itself must say that it only reads. */
function called(
  command: readonly Buffer[],
  { keys, args }: ScriptWords,
  code: Called['code'],
): Called | Failure {
  const onlyReads = code.flags?.includes('no-writes');
  if (onlyReads === false && isReadOnly(command)) return mayWrite;
  return { keys, args, code, isReadOnly: onlyReads ?? isReadOnly(command) };
}

/** Only a server refuses a command so that it is sent again, or says that nobody knows what it did. */
function inOwnWords(reply: Reply): Reply {
  if (!(reply instanceof Failure)) return reply;
  const isServers =
    refusalIn(reply.text) !== undefined || isUncertain(reply) || reply.text.startsWith('ASK ');
  return isServers ? new Failure(`ERR ${reply.text}`) : reply;
}
