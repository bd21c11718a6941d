/**
 * Runs scripts and functions (protocol, L1 to L11). Each run is atomic: all its effects go into one write set.
 *
 *     EVAL text n key … ─► compiled once ─┬► redis.call ─► write set of the script ─► … ─► kept or undone
 *     FCALL name n key … ─► its library ──┘
 *
 * Invariants
 *   1. A script that is killed or meets a limit has no effect. Nor has one that fails under `--script-errors undo` (L2).
 *   2. A script's reply can never be mistaken for a server's error that invites a retry, such as TRYAGAIN (L3).
 *   3. A script is aborted when it exceeds its time or memory limit (L4).
 *   4. A function's changes to its library's variables are undone with its write set (L9).
 */
import { apart } from '../../../common/memory/drawing.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { Key } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { ScriptErrors } from '../../../common/script-errors.ts';
import type { ClusterSettings } from '../../../common/view.ts';
import { oom } from '../../resp/errors.ts';
import { keysOf } from '../../commands/check.ts';
import { VALUE_BYTES_MAX, withSpare } from '../../../common/limits.ts';
import type { Part } from '../../commands/part.ts';
import { commandOf } from '../../commands/registry.ts';
import type { WriteSet, Scripts } from '../../keyspace/write-set.ts';
import { Exhausted, scriptMeterOf } from '../../lua/limits.ts';
import type { LibraryFunction } from '../../lua/library.ts';
import type { Script } from '../../lua/script.ts';
import type { Suspendable } from '../../lua/suspension.ts';
import type { Ending, Task } from '../../lua/task.ts';
import { ANYWHERE, CallRunner, type CallsOptions, type Server } from './calls.ts';
import { PUBLISHING_SHA } from '../pubsub/transactions.ts';
import { hasOwnError, isKept, killed, type Outcome, refused } from './outcomes.ts';
import { noLibraries, compiledAgain } from './libraries.ts';
import { Interruption, LongScripts, type ScriptKind } from './long-scripts.ts';
import { Cooldown } from './cooldown.ts';
import { ScriptCache } from './script-cache.ts';
import { allowanceOf, firstBytes, LibraryShare } from './script-memory.ts';
import {
  functionIn,
  functionArgsIn,
  isReadOnly,
  isScript,
  noScript,
  type ScriptArgs,
  scriptArgsIn,
  shaIn,
} from './script-args.ts';
import { inSlices, stepwiseCallOf } from './stepwise.ts';
import { type Clocks, Stopwatch, timerOf } from './time-limit.ts';
import { UndoneScripts } from './undone-scripts.ts';
import { noGoodReplicas } from '../../../common/fault.ts';
import { REAL_NAMES } from '../../commands/command-names.ts';
import type { RunObserver } from './run-observer.ts';
import type { Names, User } from '../../keyspace/rights.ts';
import { REDIS_VERSION_PRESET, type RedisVersion } from '../../../common/redis-version.ts';

export interface InterpreterOptions extends Clocks {
  /** The script cache. Defaults to an empty one. */
  readonly scriptCache?: ScriptCache;
  readonly log: (level: number, text: string) => void;
  /** The step limit, which ends a script even where the clock does not advance. */
  readonly steps?: number;
  /** Whether scripts that run often are translated to JavaScript. By default they are not. */
  readonly translates?: boolean;
}

interface RunOptions extends Partial<Pick<CallsOptions, 'onKeys' | 'onWrite' | 'refusalToGrow' | 'run'>> {
  readonly timeMs: number;
  readonly errors?: ScriptErrors | undefined;
  /** Called at the time limit. It must throw, which aborts the script. */
  readonly onEnd: () => never;
  /** Called before running a script or function whose declared flags allow writes. */
  readonly onWriter?: (() => never) | undefined;
  /** The clocks of a stepwise run. Other runs have none. */
  readonly stopwatch?: Stopwatch;
}

/** The cluster's settings, as far as a trial run needs them. */
export type TrialSettings = Pick<ClusterSettings, 'partitions'> &
  Partial<Pick<ClusterSettings, 'scriptErrors'>>;

/** A command whose script has been found, and whose timer has started. */
interface Timed {
  readonly args: readonly Buffer[];
  readonly wanted: Called;
  readonly isTimeOver: () => boolean;
  readonly writeSet: WriteSet;
  readonly options: RunOptions;
}

/** One run of a script, which is ready to begin. */
interface Attempt {
  readonly task: Task;
  readonly calls: CallRunner;
  readonly observer: RunObserver | undefined;
}

/** The script or function that a command calls, with its keys and arguments. */
interface Called extends ScriptArgs, Pick<CallsOptions, 'isReadOnly'> {
  readonly code: Script | LibraryFunction;
}

export interface StepwiseOptions {
  readonly timeMs: number;
  readonly errors: ScriptErrors | undefined;
  readonly refusalToGrow: Failure | undefined;
  /** Runs a command on data, in place of `runPart`. If it throws `Missing`, it has had no effect. */
  readonly run: (part: Part, own: WriteSet) => Reply;
}

const notFound = new Failure('ERR Function not found');
export const mayWrite = new Failure('ERR Can not execute a script with write flag using *_ro command.');

/**
 * The time limit for finding a script's first key. It is short, since other clients wait, and scripts usually use a key
 * at once.
 */
const BEGIN_MS = 20;

/** The default step limit, which takes some seconds to reach. */
const STEPS_MAX = 100_000_000;

/** A script is translated at this run. Translating it takes about as long as running all of it so many times. */
const HOT_RUN = 100;

const STRING_BYTES_MAX = withSpare(VALUE_BYTES_MAX);

/** How much of a long script's command is told to other servers, for FUNCTION STATS. */
const SHOWN = { words: 128, bytes: 1_024 };

/** `redis.LOG_WARNING` */
const WARNING = 3;

function outOfTime(): never {
  throw new Exhausted('time', 'more processor time than --script-time-limit allows');
}

/** Thrown to stop a script at its first use of a key. */
class KeysNamed extends Error {
  override readonly name = 'KeysNamed';
  readonly keys: readonly Key[];
  constructor(keys: readonly Key[]) {
    super('a script has asked for keys');
    this.keys = keys;
  }
}

/** The result of starting a script whose command names no key. */
export type Beginning =
  /** The first keys that the script uses, which determine where it must run. It has done nothing yet. */
  | { readonly kind: 'keys'; readonly keys: readonly Key[] }
  /** The script needed no key, and has finished. */
  | { readonly kind: 'done'; readonly reply: Reply };

export class Interpreter {
  readonly scriptCache: ScriptCache;
  readonly cooldown: Cooldown;
  readonly long: LongScripts;
  readonly undone: UndoneScripts;
  /** The cluster's function libraries, as far as this server knows them. */
  libraries = noLibraries;
  /** Answers the keyless commands that scripts call. Set by the dispatcher. */
  server: Server = () => undefined;
  /** This server's command names, for the scripts of its own clients. Set by the dispatcher. */
  names = REAL_NAMES;
  /** Wraps `begin`, and may leave the script to an owner instead. Set by a slave, for its quarantine (B4). */
  guard = (_args: readonly Buffer[], begin: () => Beginning): Beginning | undefined => begin();
  /**
   * Whether `maxmemory` or `min-replicas-to-write` is set; only an owner knows whether they are met. Set by the
   * dispatcher.
   */
  areWritesLimited = false;
  /** The version that scripts are told. Set by the dispatcher. */
  redisVersion: RedisVersion = REDIS_VERSION_PRESET;
  /**
   * Makes the observer of a run. `mayBeginAnew`: the run may be aborted and restarted elsewhere. Set by the dispatcher.
   */
  observerOf: (
    args: readonly Buffer[],
    user: User | undefined,
    mayBeginAnew: boolean,
  ) => RunObserver | undefined = () => undefined;
  readonly #options: InterpreterOptions;
  readonly #share = new LibraryShare((text) => this.#options.log(WARNING, text));
  readonly #onGrowth: Task['onGrowth'] = (state, bytes) =>
    this.#share.noteGrowth(this.libraries, state, bytes);
  #runs = 0;

  constructor(options: InterpreterOptions) {
    this.#options = options;
    this.scriptCache = options.scriptCache ?? new ScriptCache();
    this.cooldown = new Cooldown(options.clock);
    this.long = new LongScripts(options.clock);
    this.undone = new UndoneScripts(options.clock, (text) => options.log(WARNING, text));
  }

  /**
   * How long the slave must wait before it runs any command. It pauses after slow commands in order to do I/O, and
   * after interrupting a long script in order to receive SCRIPT KILL.
   */
  get cooldownMs(): number {
    return Math.max(this.cooldown.leftMs, this.long.pauseLeftMs);
  }

  /**
   * A runner for scripts that may use `timeMs` of processor time. `refusal` is the error if the disk or `maxmemory` is
   * full, or replicas are lacking.
   */
  within(timeMs: number, refusal?: Failure, errors?: ScriptErrors): Scripts {
    return {
      refusalToGrow: refusal,
      under: (other) => this.within(timeMs, other, errors),
      run: (args, writeSet, onWrite) => {
        // `min-replicas-to-write` applies to clients, but not to scripts replayed from a file that is being loaded.
        const refusalToGrow = writeSet.isFromSource && refusal === noGoodReplicas ? undefined : refusal;
        return this.#run(args, writeSet, {
          timeMs,
          refusalToGrow,
          errors,
          onWrite,
          onWriter: onWrite,
          onEnd: outOfTime,
        }).reply;
      },
    };
  }

  /**
   * Runs a script on borrowed data (`stepwise.ts`), and yields whenever `options.run` throws `Missing` (L15). The
   * caller keeps the data's changes, and undoes them unless the outcome is kept. `writeSet` gets the script's messages,
   * and the means to undo its changes to variables. Only one such run may be suspended at a time; `return` aborts it.
   * @throws Missing where the script cannot be suspended, as in a metamethod or in a callback of `table.sort`.
   * @throws Interruption for a long script, whose pause has begun. Run the same `args` array again after `cooldownMs`.
   * @throws CommandError from `options.run`.
   */
  stepwise(
    args: readonly Buffer[],
    writeSet: WriteSet,
    options: StepwiseOptions,
  ): Generator<void, Outcome, void> {
    const stopwatch = new Stopwatch(this.#options);
    const work = this.#runStepwise(args, writeSet, { stopwatch, onEnd: outOfTime, ...options });
    return inSlices(work, { args, stopwatch, cooldown: this.cooldown, long: this.long });
  }

  /** Starts a timer. The returned function says whether `timeMs` of processor time have been used. */
  timer(timeMs: number): () => boolean {
    return timerOf(this.#options, timeMs);
  }

  /** A clock in milliseconds that also advances while a command runs. */
  get clock(): () => number {
    return this.#options.clock;
  }

  /**
   * The keys of a command in a transaction. For a script that names none, a trial run finds the first keys that it
   * uses.
   */
  keysOf({ spec, args }: Part, writeSet: WriteSet): readonly Key[] {
    const named = keysOf(spec, args);
    if (named.length > 0 || !isScript(spec)) return named;
    const begun = this.begin(args, writeSet);
    writeSet.undoVariables();
    return begun.kind === 'done' ? [] : begun.keys.filter((one) => one !== ANYWHERE);
  }

  /**
   * Runs a script without declared keys until its first key access, to find out where it must run (L6). `args` is the
   * command, such as `EVAL text 0`. With a single partition and write limits in force, a script whose flags allow
   * writes is not started here, since the owner may have to refuse it.
   */
  begin(args: readonly Buffer[], writeSet: WriteSet, settings?: TrialSettings): Beginning {
    return (
      this.guard(args, () => this.#begin(args, writeSet, settings)) ?? { kind: 'keys', keys: [ANYWHERE] }
    );
  }

  #begin(args: readonly Buffer[], writeSet: WriteSet, settings: TrialSettings | undefined): Beginning {
    const onKeys = (keys: readonly Key[]): never => {
      throw new KeysNamed(keys);
    };
    const began = this.cooldown.begin();
    try {
      const onEnd = (): never => onKeys([ANYWHERE]);
      const onWriter = this.areWritesLimited && settings?.partitions === 1 ? onEnd : undefined;
      const options = {
        onKeys,
        onEnd,
        onWriter,
        errors: settings?.scriptErrors,
        timeMs: BEGIN_MS,
      };
      const { reply } = apart(true, () => this.#run(args, writeSet, options));
      return { kind: 'done', reply };
    } catch (error) {
      writeSet.undoVariables();
      // Without memory, or on an internal error, also rerun the script at an owner, which fails only this command (B3).
      return { kind: 'keys', keys: error instanceof KeysNamed ? error.keys : [ANYWHERE] };
    } finally {
      this.cooldown.end(began);
    }
  }

  /**
   * The command names that a script may use. The server's internal client may use both real names (in its own scripts)
   * and renamed ones (in scripts from an append-only file).
   */
  #namesFor({ user }: WriteSet): Names {
    const names = user?.names ?? this.names;
    if (user?.knowsRealNames !== true) return names;
    return { realOf: (args) => (commandOf(args[0] ?? EMPTY) === undefined ? names.realOf(args) : args) };
  }

  /** Runs the script once. If this throws, `writeSet` is unchanged. */
  #run(args: readonly Buffer[], writeSet: WriteSet, options: RunOptions): Outcome {
    const timed = this.#timed(args, writeSet, options);
    if (timed instanceof Failure) return refused(timed);
    const own = writeSet.begin();
    let outcome: Outcome | undefined;
    try {
      const attempt = this.#attemptOf(timed, own);
      return (outcome = this.#outcomeOf(timed, attempt, timed.wanted.code.run(attempt.task)));
    } finally {
      settle(writeSet, own, outcome);
    }
  }

  *#runStepwise(args: readonly Buffer[], writeSet: WriteSet, options: RunOptions): Suspendable<Outcome> {
    const timed = this.#timed(args, writeSet, options);
    if (timed instanceof Failure) return refused(timed);
    const own = writeSet.begin();
    let outcome: Outcome | undefined;
    try {
      const attempt = this.#attemptOf(timed, own);
      return (outcome = this.#outcomeOf(timed, attempt, yield* timed.wanted.code.stepwise(attempt.task)));
    } finally {
      settle(writeSet, own, outcome);
    }
  }

  /** Finds the script and starts its timer, or says why it may not begin. */
  #timed(args: readonly Buffer[], writeSet: WriteSet, options: RunOptions): Timed | Failure {
    const wanted = this.#calledBy(args);
    if (wanted instanceof Failure) return wanted;
    const { code } = wanted;
    const { refusalToGrow } = options;
    if (declaresWrites(code)) options.onWriter?.();
    if (refusalToGrow !== undefined && mayNotBegin(code, refusalToGrow)) return refusalToGrow;
    const isTimeOver = this.#timerFor(args, code, writeSet, options);
    return isTimeOver instanceof Failure ? isTimeOver : { args, wanted, isTimeOver, writeSet, options };
  }

  /** `own` is the script's part of the command's write set. */
  #attemptOf(timed: Timed, own: WriteSet): Attempt {
    const { args, wanted, isTimeOver, writeSet, options } = timed;
    const { code } = wanted;
    const { refusalToGrow, onKeys, onWrite } = options;
    own.limitTo(isTimeOver);
    // The client's server has counted and shown a transaction's PUBLISH already.
    const observer =
      nameOf(code) === PUBLISHING_SHA
        ? undefined
        : this.observerOf(args, writeSet.user, onKeys !== undefined);
    const calls = new CallRunner(own, {
      observer,
      server: this.server,
      names: this.#namesFor(writeSet),
      isReadOnly: wanted.isReadOnly || onWrite !== undefined,
      onWrite,
      named: wanted.keys,
      onKeys,
      run: options.run,
      refusalToGrow: overrides(code, refusalToGrow) ? undefined : refusalToGrow,
    });
    return { task: this.#taskOf(timed, calls, own), calls, observer };
  }

  #outcomeOf(
    { wanted: { code }, writeSet, options }: Timed,
    { calls, observer }: Attempt,
    ended: Ending,
  ): Outcome {
    const { onKeys, errors } = options;
    const ending = calls.errors.attributed(ended);
    const hasFailedLate = calls.hasChanged && hasOwnError(ending);
    // If this run only serves to find the script's keys (`begin`), restart the script at an owner: only an owner knows
    // whether the messages that a failed script has published are kept.
    if (hasFailedLate) onKeys?.([ANYWHERE]);
    observer?.ended(ending.reply);
    const outcome = { reply: ending.reply, isKept: isKept(ending, errors) || writeSet.isFromSource };
    if (hasFailedLate && !outcome.isKept) this.undone.note(`the ${kindOf(code)} ${nameOf(code)}`);
    return outcome;
  }

  #taskOf({ wanted: { keys, args }, isTimeOver, options }: Timed, calls: CallRunner, own: WriteSet): Task {
    const { stopwatch } = options;
    const meter = this.#meter(() => isTimeOver() && options.onEnd());
    this.#runs += 1;
    return {
      keys,
      args,
      meter,
      seed: this.#runs,
      hotRun: this.#options.translates === true ? HOT_RUN : undefined,
      redisVersion: this.redisVersion,
      call: (command, protocol) => {
        const reply = calls.answer(calls.admit(command), protocol);
        meter.lookAtClock();
        return reply;
      },
      callStepwise: stopwatch && stepwiseCallOf(calls, meter),
      onUndo: (undo) => own.onUndo(undo),
      onGrowth: this.#onGrowth,
      mayCall: (command) => calls.mayCall(command),
      log: this.#options.log,
      processorMs: (stopwatch ?? this.#options).processorMs ?? this.#options.clock,
    };
  }

  /**
   * Returns a function that says whether the script has reached its time limit, and throws to interrupt it. Returns a
   * failure if the script was killed.
   */
  #timerFor(
    args: readonly Buffer[],
    code: Called['code'],
    writeSet: WriteSet,
    { timeMs: limitMs, stopwatch }: RunOptions,
  ): (() => boolean) | Failure {
    // A script replayed from a Redis has already completed there, so it must not be killed here.
    const isReplayed = writeSet.isFromSource || writeSet.user?.knowsRealNames === true;
    const runMs = isReplayed ? limitMs : this.long.begin(limitMs);
    if (runMs === 'killed') return killed[kindOf(code)];
    const clocks = stopwatch ?? this.#options;
    const isRunOver = timerOf(clocks, runMs);
    const { deadline } = this.long;
    return () => {
      if (deadline !== undefined && clocks.clock() >= deadline) return true;
      // In a transaction, the script has only the time that the earlier commands have left. The write set's timer
      // would count suspensions, so the caller of a stepwise run takes that into account in `timeMs`.
      if (!isRunOver()) return stopwatch === undefined && writeSet.timer()();
      if (runMs === limitMs) return true;
      throw new Interruption({ kind: kindOf(code), name: nameOf(code), command: shownOf(args) }, runMs);
    };
  }

  #calledBy(args: readonly Buffer[]): Called | Failure {
    return functionIn(args) === undefined ? this.#scriptIn(args) : this.#functionIn(args);
  }

  #scriptIn(args: readonly Buffer[]): Called | Failure {
    const parsed = scriptArgsIn(args);
    if (parsed instanceof Failure) return parsed;
    const sha = shaIn(args);
    const code =
      sha === undefined
        ? this.scriptCache.scriptOf(args[1] ?? EMPTY)
        : (this.scriptCache.scriptNamed(sha) ?? noScript);
    return code instanceof Failure ? code : called(args, parsed, code);
  }

  #functionIn(args: readonly Buffer[]): Called | Failure {
    const name = functionIn(args) ?? '';
    if (this.libraries.functionNamed(name) === undefined) this.libraries = compiledAgain(this.libraries);
    const code = this.libraries.functionNamed(name);
    if (code === undefined) return notFound;
    const parsed = functionArgsIn(args);
    if (parsed instanceof Failure) return parsed;
    return called(args, parsed, code);
  }

  #meter(isOver: () => boolean): Meter {
    const { steps = STEPS_MAX } = this.#options;
    return scriptMeterOf({
      steps,
      bytes: firstBytes(),
      moreBytes: allowanceOf(),
      stringBytes: STRING_BYTES_MAX,
      isOver,
    });
  }
}

/** Keeps or undoes a script's `own` part of the write set. There is no outcome if the script was aborted. */
function settle(writeSet: WriteSet, own: WriteSet, outcome: Outcome | undefined): void {
  if (outcome?.isKept === true) writeSet.adopt(own);
  else writeSet.discard(own);
}

/** Code that declares flags must have `no-writes` to be called by an `_RO` command. */
function called(
  command: readonly Buffer[],
  { keys, args }: ScriptArgs,
  code: Called['code'],
): Called | Failure {
  const onlyReads = code.flags?.includes('no-writes');
  if (onlyReads === false && isReadOnly(command)) return mayWrite;
  return { keys, args, code, isReadOnly: onlyReads ?? isReadOnly(command) };
}

const overrides = ({ flags }: Called['code'], refusal: Failure | undefined): boolean =>
  refusal !== noGoodReplicas && flags?.includes('allow-oom') === true;

const kindOf = (code: Called['code']): ScriptKind => ('sha' in code ? 'script' : 'function');

const nameOf = (code: Called['code']): string => ('sha' in code ? code.sha : code.name);

const shownOf = (args: readonly Buffer[]): readonly string[] =>
  args.slice(0, SHOWN.words).map((arg) => arg.toString('latin1', 0, SHOWN.bytes));

const declaresWrites = ({ flags }: Called['code']): boolean => flags?.includes('no-writes') === false;

/**
 * As in Redis, a script whose flags allow writes is refused up front if replicas are lacking, or if memory is full and
 * it does not have `allow-oom`.
 */
const mayNotBegin = (code: Called['code'], refusal: Failure): boolean =>
  (refusal === oom || refusal === noGoodReplicas) && declaresWrites(code) && !overrides(code, refusal);
