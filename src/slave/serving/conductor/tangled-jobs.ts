/** Runs a round's tangled jobs and cuts at the conductor, one after the other (protocol, Y4 and Y8). */
import { isLimit, noGoodReplicas } from '../../../common/fault.ts';
import type { Partition } from '../../../common/ids.ts';
import { WAITS } from '../../../common/key-change.ts';
import { orMemoryFailure } from '../../../common/memory/drawing.ts';
import { READ_ONLY_FAILURES } from '../../../common/move.ts';
import { Failure, isNil, NO_LIST, type Reply } from '../../../common/reply.ts';
import type { Task } from '../../../common/task.ts';
import { addAll, addTo } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { type Part, qualifiedKeysOf } from '../../../redis/commands/part.ts';
import { isPublish, messageIn } from '../../../redis/frontend/pubsub/transactions.ts';
import { Interruption } from '../../../redis/frontend/scripting/long-scripts.ts';
import type { Outcome } from '../../../redis/frontend/scripting/outcomes.ts';
import { isScript } from '../../../redis/frontend/scripting/script-args.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { Missing } from '../../../redis/keyspace/missing.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { encodeReply, type Protocol, weightOf } from '../../../redis/resp/writer.ts';
import type { Piece, Unit } from '../../../redis/rounds/batches.ts';
import type { KeyUse, TangledWork, WatchCheck } from '../../../redis/rounds/steps.ts';
import { fingerprintOf } from '../../quarantine/fingerprints.ts';
import { enter, failureAfterBug, leave } from '../guards/evaluation.ts';
import { change } from '../writes/transaction.ts';
import { writes } from '../writes/replicas-to-write.ts';
import type { Results, RoundContext } from './round-context.ts';
import { BorrowedView, timeLimitMsOf } from './borrowed-view.ts';
import { Calls } from './calls.ts';
import { HandOver } from './hand-over.ts';
import { spansOf, type TakenJob } from './jobs.ts';
import { KeyGuesses } from './key-guesses.ts';
import { Setback } from './owners.ts';
import { inExec, ranBy } from './plain-jobs.ts';

/** A round takes no further tangled job after this time, since all other jobs wait for it. */
const TANGLED_MS_MAX = 20;

/** The most keys and commands that are fetched ahead in one step. */
const KEYS_MAX = 4_096;

/** A command at its place in a job. */
interface Placed {
  readonly taken: TakenJob;
  readonly command: Part;
  readonly piece: Piece;
}

export class TangledJobs {
  writtenBytes = 0;
  readonly #context: RoundContext;
  readonly #into: Results;
  readonly #calls: Calls;
  /** The write sets of the scripts that have run, which can undo their changes to variables (L9). */
  readonly #scripts: WriteSet[] = [];
  readonly #checks = new Map<Unit, readonly WatchCheck[]>();
  /** The partitions that are used by a writing job which knows of no lack of space. */
  readonly #heedless = new Set<Partition>();
  /** The commands that are still to run, for fetching their keys ahead. */
  #ahead: Iterator<Placed> = [].values();
  /** The functions as the running transaction has changed them (L12). */
  #functions: Parameters<typeof change>[0] | undefined;
  #uses: Map<Partition, KeyUse[]> | undefined;

  constructor(context: RoundContext, into: Results) {
    this.#context = context;
    this.#into = into;
    this.#calls = new Calls(context);
  }

  get unsettled(): Iterable<Partition> {
    return this.#calls.sources.borrowed.unsettled;
  }

  get holdsAllKeys(): boolean {
    return this.#calls.sources.keys.counted !== undefined;
  }

  usesIn(partition: Partition): readonly KeyUse[] {
    if (this.#uses === undefined) {
      this.#uses = new Map();
      for (const use of this.#calls.uses.list())
        addTo(this.#uses, this.#calls.sources.borrowed.partitionOf(use.key), use);
    }
    return this.#uses.get(partition) ?? [];
  }

  undoVariables(downTo = 0): void {
    for (const writeSet of this.#scripts.splice(downTo).reverse()) writeSet.undoVariables();
  }

  *run(jobs: readonly TakenJob[]): Task {
    const { host } = this.#context;
    const { borrowed } = this.#calls.sources;
    this.#ahead = placedIn(jobs);
    for (const taken of jobs) this.#wantWatches(taken);
    yield* this.#fetchAhead();
    const beganAt = host.now();
    for (const taken of jobs) {
      borrowed.needed = taken.partitions;
      if (taken !== jobs[0] && host.now() - beganAt > TANGLED_MS_MAX)
        this.#into.results.set(taken, { kind: 'postponed' });
      else if (taken.job.form === 'cut') yield* this.#cut(taken);
      else yield* this.#runJob(taken);
    }
    this.#context.meter.noteCommand(undefined);
    if (host.state.host.notifications !== undefined) addAll(this.#into.changes, this.#calls.changes);
  }

  /** What each partition is to seal. Large new trees are stored there first. */
  *handOver(): Task<ReadonlyMap<Partition, TangledWork>> {
    const handOver = new HandOver(this.#context, this.#calls.sources.borrowed, this.#heedless);
    const work = yield* handOver.workOf(this.#calls.changes);
    this.writtenBytes = handOver.bytes;
    return work;
  }

  #wantWatches({ job, gateway, start, partitions }: TakenJob): void {
    const { borrowed } = this.#calls.sources;
    borrowed.needed = partitions;
    for (const unit of job.units) {
      const checks = unit.watches.map(({ partition, numbers }) => {
        const check = { gateway, start, numbers };
        borrowed.wantedAt(partition).watches.push(check);
        return check;
      });
      this.#checks.set(unit, checks);
    }
  }

  /** Borrows the declared keys of the next commands, of all jobs, in one step. */
  *#fetchAhead(): Task {
    const { borrowed } = this.#calls.sources;
    const { needed } = borrowed;
    for (let count = 0, next; count < KEYS_MAX && (next = this.#ahead.next()).done !== true; count += 1) {
      const { taken, command } = next.value;
      borrowed.needed = taken.partitions;
      count += this.#calls.want(qualifiedKeysOf(command), KEYS_MAX);
      if (!isScript(command.spec)) this.#calls.wantPagesOf(command);
    }
    borrowed.needed = needed;
    yield* borrowed.fetch();
  }

  *#cut(taken: TakenJob): Task {
    const counted = yield* this.#calls.sources.keys.cut(taken.job.name);
    const places = [...counted]
      .sort(([one], [other]) => one - other)
      .map(([, { epoch, seq }]) => [epoch, seq]);
    this.#into.results.set(taken, { kind: 'done', replies: [encodeReply(places, 2)], instead: [] });
  }

  *#runJob(taken: TakenJob): Task {
    const { job, partitions, refusalToGrow } = taken;
    const { borrowed } = this.#calls.sources;
    const replies: Buffer[] = [];
    const instead: (Buffer | undefined)[] = [];
    for (const [from, to, unit] of spansOf(job)) {
      const placed = job.pieces
        .slice(from, to)
        .map((piece, at) => ({ taken, piece, command: taken.commands[from + at] as Part })); // In bounds.
      const outcome = yield* this.#runWhole(taken, placed, unit);
      const encode = (reply: Reply, at = 0): Buffer =>
        this.#encoded(reply, placed[at]?.piece.context.protocol ?? 2);
      if (unit !== undefined)
        instead.push(outcome.instead === undefined ? undefined : encode(outcome.instead));
      addAll(
        replies,
        placed.map((_, at) =>
          outcome.instead === undefined
            ? encode(outcome.replies[at], at)
            : unit === undefined
              ? encode(outcome.instead)
              : EMPTY,
        ),
      );
      if (borrowed.savepoint > 0 && refusalToGrow === undefined)
        for (const one of partitions) this.#heedless.add(one);
      borrowed.release();
    }
    this.#into.results.set(taken, { kind: 'done', replies, instead });
  }

  #encoded(reply: Reply, protocol: Protocol): Buffer {
    this.#calls.sources.borrowed.count(weightOf(reply));
    return encodeReply(reply, protocol);
  }

  /** Runs a command or a transaction. If it is refused as a whole, `instead` is its reply, and nothing has changed. */
  *#runWhole(
    taken: TakenJob,
    placed: readonly Placed[],
    unit: Unit | undefined,
  ): Task<{ readonly replies: readonly Reply[]; readonly instead?: Reply | undefined }> {
    const isExec = unit?.isExec === true;
    const refusal =
      unit !== undefined && !this.#isUnchanged(unit) ? NO_LIST : refusalOf(taken, placed, isExec);
    if (refusal !== undefined) return { replies: [], instead: refusal };
    const undo = this.#savepoint();
    const { borrowed } = this.#calls.sources;
    const ran = yield* this.#runAll(placed, isExec);
    const { refusalToGrow } = taken;
    const isForbidden = borrowed.savepoint > 0 && isReadOnly(refusalToGrow);
    if (!(ran instanceof Failure) && !isForbidden) return { replies: ran };
    undo();
    return { replies: [], instead: ran instanceof Failure ? ran : refusalToGrow };
  }

  *#runAll(placed: readonly Placed[], isExec: boolean): Task<readonly Reply[] | Failure> {
    const mark = placed[0]?.piece.context.mark;
    const { changes } = this.#calls;
    const reportAt = changes.length;
    if (mark !== undefined) changes.push(ranBy(mark));
    this.#functions = undefined;
    const replies: Reply[] = [];
    for (const one of placed) {
      this.#context.meter.noteCommand(one.command);
      this.#context.host.state.roundCommands += 1;
      const reply = yield* this.#runCommand(one);
      if (reply instanceof CommandError) return reply.failure;
      // Later commands of a transaction assume that this one has run as in Redis.
      if (isExec && reply instanceof Failure && isLimit(reply)) return reply;
      // Do not report a still blocked command as run, or its client's invalidations would wait for its reply (M10).
      if (mark !== undefined && !isExec && staysBlocked(one.command, reply))
        changes[reportAt] = { ...ranBy(mark), events: WAITS };
      replies.push(reply);
    }
    return replies;
  }

  #savepoint(): () => void {
    const undoData = this.#calls.savepoint();
    const scripts = this.#scripts.length;
    const messages = this.#into.messages.length;
    return () => {
      undoData();
      this.undoVariables(scripts);
      this.#into.messages.length = messages;
    };
  }

  #isUnchanged(unit: Unit): boolean {
    return (this.#checks.get(unit) ?? []).every((check) => {
      const keys = this.#calls.sources.borrowed.watched.get(check);
      return keys !== undefined && !this.#calls.hasWritten(keys);
    });
  }

  /** A `CommandError` undoes the whole transaction. */
  *#runCommand(placed: Placed): Task<Reply | CommandError> {
    const { taken, command, piece } = placed;
    const { state, borrowed } = this.#calls.sources;
    const { spec, args } = command;
    const { scripts } = state.config;
    if (spec.name === 'function')
      return change((this.#functions ??= { libraries: scripts.libraries }), command);
    if (isPublish(spec)) {
      this.#into.messages.push(messageIn(spec, args));
      return scripts.server(spec, args) ?? 0;
    }
    if (qualifiedKeysOf(command).some((key) => borrowed.loanOf(key) === undefined)) yield* this.#fetchAhead();
    if (isScript(spec)) return yield* this.#runScript(placed);
    for (;;) {
      if (scripts.cooldownMs > 0) yield* this.#calls.coolDown();
      const began = scripts.cooldown.begin();
      const reply = this.#guarded(args, () =>
        this.#calls.run(command, { user: taken.user, context: piece.context }),
      );
      scripts.cooldown.end(began);
      if (!(reply instanceof Missing || reply instanceof Interruption)) return reply;
      yield* this.#calls.fetch();
    }
  }

  /** A script begins anew if it is interrupted (L11), or misses data where it cannot wait. */
  *#runScript({
    taken: { user, refusalToGrow },
    command: { args, database },
    piece,
  }: Placed): Task<Reply | CommandError> {
    const { sources } = this.#calls;
    const { state } = sources;
    for (;;) {
      if (state.config.scripts.cooldownMs > 0) yield* this.#calls.coolDown();
      const undo = this.#savepoint();
      const writeSet = new WriteSet(
        new BorrowedView(sources, { partition: undefined, random: state.host.random }),
        database,
        user,
      );
      const guesses = new KeyGuesses(args);
      const script = state.config.scripts.stepwise(args, writeSet, {
        timeMs: timeLimitMsOf(state),
        errors: state.view?.settings.scriptErrors,
        refusalToGrow: isReadOnly(refusalToGrow) ? undefined : refusalToGrow,
        run: (call, own) => this.#call(call, { user, script: own, context: piece.context }, guesses),
      });
      this.#scripts.push(writeSet);
      const outcome = yield* this.#resumeToEnd(args, script);
      const hasEnded = !(outcome instanceof Error);
      if (hasEnded && outcome.isKept) addAll(this.#into.messages, writeSet.messages);
      else undo();
      if (hasEnded) return outcome.reply;
      if (outcome instanceof CommandError) return outcome;
      yield* this.#calls.fetch(true);
    }
  }

  *#resumeToEnd(args: readonly Buffer[], script: Generator<void, Outcome, void>): Task<Outcome | Stop> {
    try {
      for (;;) {
        const step = this.#guarded(args, () => script.next());
        if (step instanceof Error) return step;
        if (step.done === true) return step.value;
        yield* this.#calls.fetch();
        yield* this.#calls.coolDown();
      }
    } finally {
      script.return({ reply: undefined, isKept: false });
    }
  }

  #call(call: Part, caller: Parameters<Calls['run']>[1], guesses: KeyGuesses): Reply {
    const { borrowed } = this.#calls.sources;
    const missed = qualifiedKeysOf(call).find((key) => borrowed.loanOf(key) === undefined);
    if (missed !== undefined) this.#calls.want(guesses.after(missed));
    const reply = this.#calls.run(call, caller);
    guesses.note(reply);
    return reply;
  }

  /** Runs a part of a command as `evaluate` does: under the quarantine, with the memory measured, and failing alone. */
  #guarded<Result>(args: readonly Buffer[], work: () => Result): Result | Stop {
    const { state } = this.#calls.sources;
    const { scripts } = state.config;
    const refusal = enter(state, fingerprintOf(args, scripts.scriptCache));
    if (refusal !== undefined) return new CommandError(refusal);
    const { libraries } = scripts;
    if (this.#functions !== undefined) scripts.libraries = this.#functions.libraries;
    try {
      const result = orMemoryFailure(() => [work()] as const);
      return result instanceof Failure ? new CommandError(result) : result[0];
    } catch (error) {
      if (error instanceof Missing || error instanceof Interruption || error instanceof CommandError)
        return error;
      if (error instanceof Setback) throw error;
      return new CommandError(failureAfterBug(state, args, error));
    } finally {
      if (this.#functions !== undefined) scripts.libraries = libraries;
      leave(state);
    }
  }
}

/** Why a command has not run to its end. */
type Stop = Missing | Interruption | CommandError;

function* placedIn(jobs: readonly TakenJob[]): Generator<Placed> {
  for (const taken of jobs)
    for (const [at, command] of taken.commands.entries())
      yield { taken, command, piece: taken.job.pieces[at] as Piece }; // In bounds.
}

const staysBlocked = ({ spec, args }: Part, reply: Reply): boolean =>
  isNil(reply) && spec.blocks?.timeout(args) !== undefined;

/** During a move, only what has changed something is refused (T1). */
const isReadOnly = (refusal: Failure | undefined): boolean =>
  refusal !== undefined && READ_ONLY_FAILURES.includes(refusal);

/** What an owner would answer if it lacked space or replicas. Scripts decide that for themselves. */
function refusalOf(
  { refusalToGrow }: TakenJob,
  placed: readonly Placed[],
  isExec: boolean,
): Failure | undefined {
  if (refusalToGrow === undefined || isReadOnly(refusalToGrow)) return undefined;
  const isMeant = ({ command: { spec, args } }: Placed): boolean =>
    refusalToGrow === noGoodReplicas ? writes(spec, args) : spec.grows;
  if (!placed.some(isMeant)) return undefined;
  return isExec ? inExec(refusalToGrow) : refusalToGrow;
}
