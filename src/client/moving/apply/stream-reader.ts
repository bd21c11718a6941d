/**
 * Reads a replication stream into the partitions' queues. Every byte counts for the offset, also those of what is passed over.
 *
 * Invariant: what it does depends only on the bytes behind its resume point, not on the pieces in which they come.
 */
import { DATABASES_MAX, key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { checkCommand, foundBy } from '../../../redis/commands/check.ts';
import { databaseFrom } from '../../../redis/commands/database.ts';
import { facts } from '../../../redis/commands/facts.ts';
import { STRING_BYTES_MAX } from '../../../redis/commands/limits.ts';
import type { Part } from '../../../redis/commands/part.ts';
import { adviceFor } from '../../../redis/commands/refused.ts';
import { commandOf, runOf } from '../../../redis/commands/registry.ts';
import { requestLimits, RequestParser } from '../../../redis/protocol/request.ts';
import { isScript } from '../../../redis/scripting/script-words.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import { ApplyError, nameText } from './apply-error.ts';
import { decided, PASSED_OVER } from './decided.ts';
import type { PartitionQueues } from './partition-queues.ts';
import { positionInStream, type ResumePoint } from './positions.ts';
import { routesOf, type Routing } from './routing.ts';

/** Why the reader does not go on by itself. */
export type Pause =
  /** It has read all bytes, or the queues are full. */
  | { readonly kind: 'hungry' | 'full' }
  /** These FUNCTION commands belong to no partition. Carry them out before reading on. */
  | { readonly kind: 'functions'; readonly commands: readonly (readonly Buffer[])[] }
  | { readonly kind: 'flushed'; readonly command: string };

/** What is too large for Piazza is read all the same, so that it can be named, or skipped by its key. */
const LIMITS = {
  ...requestLimits,
  argumentBytesMax: STRING_BYTES_MAX,
  commandBytesMax: 2 * STRING_BYTES_MAX,
};

const FLUSHING = new Set(['flushall', 'flushdb']);

/** How Redis and Valkey replicate that keys come to a master of a cluster, or leave it. */
const MIGRATING = new Set(['restore-asking', 'trimslots', 'cluster']);

/** A script might do something else here. Redis 5 and 6 send its effects unless they are told otherwise, and later ones always. */
export const VERBATIM_SCRIPTS =
  'the source replicates scripts instead of their effects: set lua-replicate-commands to yes, or use --by scan';

export class StreamReader {
  readonly counts = { commands: 0, divided: 0, skipped: 0 };
  readonly #queues: PartitionQueues;
  readonly #routing: Routing;
  readonly #canSwap: boolean;
  readonly #parser = new RequestParser(LIMITS);
  /** Behind the last byte that was pushed. */
  #pushed: number;
  #database: number;
  #point: ResumePoint;
  #isInMulti = false;
  /** Of the current command or transaction: its first partition, whether it has others, and its FUNCTION commands. */
  #partition: number | undefined;
  #isDivided = false;
  #functions: (readonly Buffer[])[] = [];
  /** Whether it is read to its end, and only waits for its functions. */
  #isWaiting = false;

  constructor(from: ResumePoint, queues: PartitionQueues, isSkipped: IsSkipped, canSwap = false) {
    this.#canSwap = canSwap;
    this.#queues = queues;
    this.#routing = { partitions: queues.partitions, isSkipped };
    [this.#point, this.#pushed, this.#database] = [from, from.offset, from.database];
    queues.endAt(positionInStream(from.offset));
  }

  /** All before it is in the queues. */
  get point(): ResumePoint {
    return this.#point;
  }

  /** Only when it is hungry. */
  push(chunk: Buffer): void {
    this.#parser.push(chunk);
    this.#pushed += chunk.length;
  }

  /** @throws ApplyError for what is damaged, or cannot be applied. */
  read(): Pause {
    if (this.#isWaiting) this.#end();
    while (!this.#queues.isFull || this.#isInMulti) {
      const parsed = this.#parser.next();
      if (parsed === undefined) return { kind: 'hungry' };
      if (parsed.kind !== 'request') throw this.#damaged(parsed.why);
      // An inline command is shorter than its array. No server sends one.
      if (parsed.request.raw.length !== parsed.request.size)
        throw this.#damaged('it has text that is no command');
      const pause = this.#take(parsed.request.args) ?? (this.#isInMulti ? undefined : this.#endOrWait());
      if (pause !== undefined) return pause;
    }
    return { kind: 'full' };
  }

  get #offset(): number {
    return this.#pushed - this.#parser.buffered;
  }

  #take(args: readonly Buffer[]): Pause | undefined {
    const word = args[0] ?? EMPTY;
    const spec = commandOf(word);
    const name = spec?.name ?? key(word).toLowerCase();
    if (this.#beginsAnew(name)) return { kind: 'flushed', command: name.toUpperCase() };
    if (MIGRATING.has(name))
      throw new ApplyError('keys are moving between the masters of the source: begin anew when that is over');
    if (name === 'multi' || name === 'exec') this.#onBracket(name);
    else if (name === 'select') this.#select(args);
    else if (name === 'function') this.#functions.push(args);
    else if (!PASSED_OVER.has(name)) this.#onWrite(name, decided(name, args));
    return undefined;
  }

  #beginsAnew(name: string): boolean {
    return name === 'swapdb' ? !this.#canSwap : FLUSHING.has(name);
  }

  #onBracket(name: 'multi' | 'exec'): void {
    if (this.#isInMulti === (name === 'multi')) throw this.#damaged(`${name.toUpperCase()} is out of place`);
    this.#isInMulti = name === 'multi';
  }

  #select([, word = EMPTY]: readonly Buffer[]): void {
    const database = databaseFrom(word, DATABASES_MAX);
    if (database instanceof Failure)
      throw new ApplyError(`database ${nameText(word)} is used, and Piazza has at most ${DATABASES_MAX}`);
    this.#database = database;
  }

  #onWrite(name: string, args: readonly Buffer[]): void {
    const spec = commandOf(args[0] ?? EMPTY);
    if (spec !== undefined && isScript(spec)) throw new ApplyError(VERBATIM_SCRIPTS);
    this.counts.commands += 1;
    const checked = checkCommand(args);
    if (checked instanceof Failure || spec === undefined || runOf(spec) === undefined)
      return this.#onRefused(name, args, checked instanceof Failure && spec ? checked : undefined);
    this.#route({ spec, args, database: this.#database });
  }

  #route(command: Part): void {
    const routes = routesOf(command, this.#routing);
    if (routes.length === 0) this.counts.skipped += 1;
    for (const [partition, part] of routes) {
      this.#isDivided ||= partition !== (this.#partition ??= partition);
      this.#queues.add(partition, part);
    }
  }

  /** Nobody knows the keys of a module's command, but nearly all have one, in the first place. */
  #onRefused(name: string, args: readonly Buffer[], failure: Failure | undefined): void {
    const keys = facts.get(name)?.keys.flatMap((search) => foundBy(search, args)) ?? args.slice(1, 2);
    if (keys.length > 0 && keys.map(key).every(this.#routing.isSkipped)) {
      this.counts.skipped += 1;
      return;
    }
    const command = nameText(Buffer.from(name.toUpperCase(), 'latin1'));
    const why = failure?.text ?? adviceFor(name) ?? 'it is unknown, or the stream is damaged';
    const [first] = keys;
    if (first === undefined) throw new ApplyError(`Piazza cannot apply ${command}: ${why}`);
    throw new ApplyError(
      `Piazza cannot apply ${command} of ${nameText(first)}: ${why}; --skip leaves keys out`,
    );
  }

  /** No mark passes functions before they are carried out. So if one has, an earlier start has done that. */
  #endOrWait(): Pause | undefined {
    this.#isWaiting = this.#functions.length > 0 && this.#queues.markMax < positionInStream(this.#offset);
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
    return new ApplyError(`the stream is damaged behind offset ${this.#point.offset}: ${why}`);
  }
}
