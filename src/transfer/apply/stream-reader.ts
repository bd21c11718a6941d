/**
 * Parses the replication stream of a source Redis during a live migration, and queues each command for its partition.
 * Every byte counts for the replication offset, even in skipped commands.
 *
 * A command that cannot be applied, or would have another result here, is skipped. Its keys become *stale*, which means
 * that they are copied from the source again (`stale-keys.ts`).
 *
 * Invariant: where a command ends depends only on the bytes after the resume point, not on how they are chunked.
 */
import { DATABASES_MAX, type Key, key } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { checkCommand, foundBy, keysOf } from '../../redis/commands/check.ts';
import { databaseFrom } from '../../redis/keyspace/database.ts';
import { commandMetadata } from '../../redis/commands/command-metadata.ts';
import { STRING_BYTES_MAX } from '../../common/limits.ts';
import type { Part } from '../../redis/commands/part.ts';
import { adviceFor } from '../../redis/commands/refused.ts';
import { commandOf, runOf } from '../../redis/commands/registry.ts';
import { requestLimits, RequestParser } from '../../redis/resp/request.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import { isSwapdb } from '../../redis/commands/generic/swap.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import { ApplyError, commandText, nameText } from './apply-error.ts';
import { decided, PASSED_OVER } from './unconditional.ts';
import { isInexact } from './inexact.ts';
import type { Batch, PartitionQueues } from './partition-queues.ts';
import { offsetAt, positionInStream, type ResumePoint } from './positions.ts';
import { isDivisible, type Routes, routesOf, type Routing, writtenKeysOf } from './routing.ts';
import type { StaleKeys } from './stale-keys.ts';
import { vectorSetRefusal, writesVectorSet } from './vector-sets.ts';
import { SKIP_ADVICE } from '../indexes/compatibility.ts';
import { isOnIndex, translated, type IndexRouting } from '../indexes/logged-commands.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { type SlotRules, spreadDatabaseOf } from '../../common/slot-rules.ts';

/** The reason why `read` has returned. */
export type Pause =
  /** The reader needs more bytes (`hungry`), or the queues are full. */
  | { readonly kind: 'hungry' | 'full' }
  /** These FUNCTION commands belong to no partition. Carry them out before reading on. */
  | { readonly kind: 'functions'; readonly commands: readonly (readonly Buffer[])[] }
  /**
   * Only the source knows this command's keys. Call `onKeys` before reading on, with an empty list if the source does
   * not say.
   */
  | { readonly kind: 'unknown'; readonly args: readonly Buffer[]; onKeys(keys: readonly Key[]): void }
  | { readonly kind: 'flushed'; readonly command: string };

export interface StreamDeps {
  readonly queues: PartitionQueues;
  readonly stale: StaleKeys;
  readonly isSkipped: IsSkipped;
  /**
   * Which search indexes to leave out. Undefined to ignore all index commands: every master of a Redis Cluster has the
   * same indexes, so they are taken from only one.
   */
  readonly isIndexSkipped: IsSkipped | undefined;
  readonly canSwap: boolean;
  readonly together?: SlotRules | undefined;
  /** Called for each command that Piazza refuses, and whose keys are copied instead. */
  readonly onRefusal: (name: string, why: string) => void;
}

/** Commands that are too large for Piazza are still parsed, so that they can be reported, or skipped by key. */
const LIMITS = {
  ...requestLimits,
  argumentBytesMax: STRING_BYTES_MAX,
  commandBytesMax: 2 * STRING_BYTES_MAX,
};

const FLUSHING = new Set(['flushall', 'flushdb']);

/** The commands by which Redis and Valkey replicate key migrations between the masters of a cluster. */
const MIGRATING = new Set(['restore-asking', 'trimslots', 'cluster']);

/**
 * A script might have a different result in Piazza. Redis 5 and 6 replicate its effects by default, and later versions
 * always do.
 */
export const VERBATIM_SCRIPTS =
  'the source replicates scripts instead of their effects: set lua-replicate-commands to yes, or use --by scan';

export class ReplicationStreamReader {
  readonly counts = { commands: 0, divided: 0, skipped: 0 };
  readonly #queues: PartitionQueues;
  readonly #routing: Routing;
  readonly #canSwap: boolean;
  readonly #indexRouting: IndexRouting | undefined;
  readonly #stale: StaleKeys;
  readonly #onRefusal: StreamDeps['onRefusal'];
  readonly #parser = new RequestParser(LIMITS);
  /** The replication offset after the last byte that was pushed. */
  #pushed: number;
  #database: number;
  #point: ResumePoint;
  #isInMulti = false;
  /** The current command or transaction: its first partition, whether it touches others, and its FUNCTION commands. */
  #partition: number | undefined;
  #isDivided = false;
  #functions: (readonly Buffer[])[] = [];
  /** Whether the current command or transaction is fully read, and only waits for a `functions` or `unknown` pause. */
  #isWaiting = false;

  constructor(
    from: ResumePoint,
    { queues, stale, isSkipped, isIndexSkipped, canSwap, together, onRefusal }: StreamDeps,
  ) {
    this.#canSwap = canSwap;
    this.#queues = queues;
    this.#stale = stale;
    this.#onRefusal = onRefusal;
    this.#routing = { partitions: queues.partitions, together, isSkipped };
    this.#indexRouting = isIndexSkipped && { isIndexSkipped, advice: SKIP_ADVICE };
    this.#point = from;
    this.#pushed = from.offset;
    this.#database = from.database;
    queues.endAt(positionInStream(from.offset));
  }

  /** Everything before this point has been queued. */
  get point(): ResumePoint {
    return this.#point;
  }

  /** Call only when the reader has consumed all earlier bytes (`hungry`). */
  push(chunk: Buffer): void {
    this.#parser.push(chunk);
    this.#pushed += chunk.length;
  }

  /**
   * Queues commands until reading must pause.
   * @throws ApplyError if the stream is damaged, or a command cannot be applied.
   */
  read(): Pause {
    if (this.#isWaiting) this.#end();
    while (!this.#queues.isFull || this.#isInMulti) {
      const parsed = this.#parser.next();
      if (parsed === undefined) return { kind: 'hungry' };
      if (parsed.kind !== 'request') throw this.#damaged('why' in parsed ? parsed.why : parsed.failure.text);
      // Detects an inline command, which is shorter than its RESP array. No server replicates inline commands.
      if (parsed.request.raw.length !== parsed.request.size)
        throw this.#damaged('it has text that is not a command');
      const pause = this.#take(parsed.request.args) ?? (this.#isInMulti ? undefined : this.#endOrWait());
      if (pause !== undefined) return pause;
    }
    return { kind: 'full' };
  }

  /**
   * Handles a batch that failed because of the command at `index`, by making its keys stale. Returns false if the
   * command is not from the stream, or writes no keys.
   */
  onRefused(batch: Batch, index: number, error: string): boolean {
    const culprit = batch.commands[index];
    const since = offsetAt(this.#queues.startOf(batch, index));
    if (culprit === undefined || since === undefined || writtenKeysOf(culprit).length === 0) return false;
    this.#onRefusal(culprit.spec.name, `Piazza refuses ${commandText(culprit)}: ${error}`);
    this.#queues.withdraw(batch, index, (command) => {
      const isLeftOut =
        command === culprit || keysOf(command.spec, command.args).some((name) => this.#stale.has(name));
      if (isLeftOut) this.#stale.add(writtenKeysOf(command), since, this.#offset);
      return isLeftOut;
    });
    return true;
  }

  get #offset(): number {
    return this.#pushed - this.#parser.buffered;
  }

  #take(args: readonly Buffer[]): Pause | undefined {
    const arg = args[0] ?? EMPTY;
    const spec = commandOf(arg);
    const name = spec?.name ?? key(arg).toLowerCase();
    if (this.#beginsAnew(name)) return { kind: 'flushed', command: name.toUpperCase() };
    if (MIGRATING.has(name))
      throw new ApplyError('keys are moving between the masters of the source: begin anew when that is over');
    if (name === 'multi' || name === 'exec') this.#onBracket(name);
    else if (name === 'select') this.#select(args);
    else if (name === 'function') this.#functions.push(args);
    else if (isOnIndex(name)) this.#onIndex(name, args);
    else if (!PASSED_OVER.has(name)) return this.#onWrite(name, decided(name, args));
    return undefined;
  }

  #beginsAnew(name: string): boolean {
    return name === 'swapdb' ? !this.#canSwap : FLUSHING.has(name);
  }

  #onBracket(name: 'multi' | 'exec'): void {
    if (this.#isInMulti === (name === 'multi')) throw this.#damaged(`${name.toUpperCase()} is out of place`);
    this.#isInMulti = name === 'multi';
  }

  #select([, arg = EMPTY]: readonly Buffer[]): void {
    const database = databaseFrom(arg, DATABASES_MAX);
    if (database instanceof Failure)
      throw new ApplyError(`database ${nameText(arg)} is used, and Piazza has at most ${DATABASES_MAX}`);
    this.#database = database;
  }

  #onIndex(name: string, args: readonly Buffer[]): void {
    const command =
      this.#indexRouting && translated(name, { args, database: this.#database }, this.#indexRouting);
    this.counts.commands += 1;
    if (command === undefined) this.counts.skipped += 1;
    else this.#queues.add(0, command);
  }

  #onWrite(name: string, args: readonly Buffer[]): Pause | undefined {
    const spec = commandOf(args[0] ?? EMPTY);
    if (spec !== undefined && isScript(spec)) throw new ApplyError(VERBATIM_SCRIPTS);
    const first = args[1] ?? EMPTY;
    if (writesVectorSet(name, args) && !this.#routing.isSkipped(key(first)))
      throw new ApplyError(vectorSetRefusal(first));
    this.counts.commands += 1;
    const checked = checkCommand(args);
    if (checked instanceof Failure || spec === undefined || runOf(spec) === undefined)
      return this.#onUnknown(name, args, checked instanceof Failure && spec ? checked : undefined);
    this.#route({ spec, args, database: this.#database });
    return undefined;
  }

  #route(command: Part): void {
    if (isInexact(command)) return this.#leaveOut(writtenKeysOf(command));
    const routes =
      this.#stale.size === 0 ? routesOf(command, this.#routing) : this.#routesBesideStale(command);
    if (typeof routes === 'string') return this.#leaveOut(writtenKeysOf(command), command.spec.name, routes);
    if (routes.length === 0) this.counts.skipped += 1;
    for (const [partition, part] of routes) {
      this.#isDivided ||= partition !== (this.#partition ??= partition);
      this.#queues.add(partition, part);
    }
  }

  /** The partitions that hold a key of this name in any database. */
  partitionsOf(name: Key): readonly number[] {
    const routing = this.#routing;
    const databases = [...(routing.together?.databases ?? []), spreadDatabaseOf(routing.together)];
    return databases.map((database) => partitionOfKey(name, routing, database));
  }

  /** Routes the part of a command that involves no stale key. */
  #routesBesideStale(command: Part): Routes | string {
    const stale = this.#stale;
    const { isSkipped } = this.#routing;
    if (isSwapdb(command.spec)) this.#leaveOut(stale.names);
    const named = keysOf(command.spec, command.args).filter((name) => stale.has(name));
    if (named.length === 0) return routesOf(command, this.#routing);
    this.#leaveOut(isDivisible(command) ? named : writtenKeysOf(command));
    if (!isDivisible(command)) return [];
    return routesOf(command, { ...this.#routing, isSkipped: (name) => isSkipped(name) || stale.has(name) });
  }

  /**
   * Marks the keys written by an unapplied command as stale. `why` is given if the operator should hear of it.
   */
  #leaveOut(keys: readonly Key[], name = '', why?: string): void {
    const wanted = keys.filter((one) => !this.#routing.isSkipped(one));
    this.#stale.add(wanted, this.#point.offset, this.#offset);
    if (why !== undefined && wanted.length > 0) this.#onRefusal(name, why);
  }

  /**
   * Handles a command that Piazza cannot run. For `--skip`, a module command's key is assumed to be its first argument,
   * as it nearly always is. To copy keys a guess is not enough, so the source is asked.
   */
  #onUnknown(name: string, args: readonly Buffer[], failure: Failure | undefined): Pause | undefined {
    const keys =
      commandMetadata.get(name)?.keys.flatMap((search) => foundBy(search, args)) ?? args.slice(1, 2);
    if (keys.length > 0 && keys.map(key).every(this.#routing.isSkipped)) {
      this.counts.skipped += 1;
      return undefined;
    }
    const command = nameText(Buffer.from(name.toUpperCase(), 'latin1'));
    const reason = failure?.text ?? adviceFor(name) ?? 'it is unknown, or the stream is damaged';
    const [first] = keys;
    const why = `Piazza cannot apply ${command}${first === undefined ? '' : ` of ${nameText(first)}`}: ${reason}`;
    const onKeys = (named: readonly Key[]): void => {
      if (named.length === 0)
        throw new ApplyError(first === undefined ? why : `${why}; --skip leaves keys out`);
      this.#leaveOut(named, name, why);
      this.#isWaiting = !this.#isInMulti;
    };
    return { kind: 'unknown', args, onKeys };
  }

  /**
   * Ends the current command or transaction, or first pauses so that the caller runs its FUNCTION commands. If any
   * partition has already applied the stream beyond this point, they were run before the migration was resumed, and are
   * not repeated.
   */
  #endOrWait(): Pause | undefined {
    this.#isWaiting =
      this.#functions.length > 0 && this.#queues.appliedOffsetMax < positionInStream(this.#offset);
    if (this.#isWaiting) return { kind: 'functions', commands: this.#functions };
    this.#end();
    return undefined;
  }

  #end(): void {
    this.#point = { offset: this.#offset, database: this.#database };
    this.#queues.endAt(positionInStream(this.#point.offset));
    if (this.#isDivided) this.counts.divided += 1;
    if (this.#functions.length > 0) this.#functions = [];
    this.#partition = undefined;
    this.#isDivided = false;
    this.#isWaiting = false;
  }

  #damaged(why: string): ApplyError {
    return new ApplyError(`the stream is damaged after offset ${this.#point.offset}: ${why}`);
  }
}
