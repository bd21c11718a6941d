/** Runs single commands of a tangled job on borrowed data, and fetches what they miss (protocol, Y4). */
import { definiteError, fault } from '../../../common/fault.ts';
import { ABANDONED, databaseOf, isHidden, type Key, PAGES } from '../../../common/ids.ts';
import { isReport, type KeyChange } from '../../../common/key-change.ts';
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { type Task, until } from '../../../common/task.ts';
import type { Instant } from '../../../common/time.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { below, prng } from '../../../common/util/prng.ts';
import { type Part, qualifiedKeysOf, runPart } from '../../../redis/commands/part.ts';
import { type CommandContext, DEFAULT_CONTEXT } from '../../../redis/commands/context.ts';
import { runOn } from '../../../redis/commands/run.ts';
import { isLfu } from '../../../common/maxmemory.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import type { DatabaseOrder } from '../../../redis/keyspace/database-map.ts';
import { Lookups } from '../../../redis/keyspace/lookups.ts';
import type { User } from '../../../redis/keyspace/rights.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { encodeCommand } from '../../../redis/resp/writer.ts';
import { concerns, originOf } from '../../../redis/rounds/databases.ts';
import { interestIn } from '../notifications/command-notifications.ts';
import { marked } from '../rounds/plain-work.ts';
import type { RoundContext } from './round-context.ts';
import { BorrowedKeys } from './borrowed-keys.ts';
import { BorrowedSeries } from './borrowed-series.ts';
import { BorrowedUses } from './borrowed-uses.ts';
import { BorrowedView, type Sources } from './borrowed-view.ts';
import { Borrowed, counterpartOf, MISSING, OWN_KEYS_MAX } from './borrowed.ts';
import { Setback } from './owners.ts';

/** Who runs a command. */
export interface Caller {
  readonly context: CommandContext;
  readonly user: User | undefined;
  /** The write set of the script that calls it. */
  readonly script?: WriteSet | undefined;
}

/** The running command. It keeps its random choices until it has run, so that it misses the same pages each time. */
interface Running {
  readonly command: Part;
  readonly seed: number;
  hasRunDry: boolean;
}

/** Other servers wait for a busy slave a little longer than this (B2). */
export const ROUND_MS_MAX = 90_000;

const tooSlow = fault('LIMIT', 'commands over several partitions may take 90 s');

const OF_HIDDEN_RECORDS = new CommandError(
  definiteError('in a ring, this command cannot run in a script or transaction'),
);

export class Calls {
  readonly sources: Sources;
  /** The events of all commands so far, with the reports for their clients. */
  readonly changes: KeyChange[] = [];
  uses: BorrowedUses;
  readonly #context: RoundContext;
  readonly #beganAt: Instant;
  #running: Running | undefined;
  /** The keys of the first `#noted` changes. */
  readonly #written = new KeyMap<true>();
  #noted = 0;
  /** The watched keys that a flush or a swap has changed. */
  readonly #replaced: Key[] = [];

  constructor(context: RoundContext) {
    const borrowed = new Borrowed(context);
    const { host } = context;
    this.#context = context;
    this.#beganAt = host.now();
    this.sources = {
      state: host.state,
      borrowed,
      keys: new BorrowedKeys(context, borrowed),
      series: new BorrowedSeries(context, borrowed),
      wall: host.wall(),
    };
    this.uses = new BorrowedUses(borrowed);
  }

  /** Asks for keys in the next fetch. Returns how many are new. */
  want(keys: readonly Key[], keysMax = Infinity): number {
    const { borrowed } = this.sources;
    let count = 0;
    for (const key of keys)
      if (count < keysMax && key.length <= KEY_BYTES_MAX + 1 && borrowed.want(key)) count += 1;
    return count;
  }

  /** Has the owner of a command's keys run it dry, if there is only one. */
  wantPagesOf(command: Part, seed = 0): void {
    const { borrowed } = this.sources;
    const [partition, ...others] = qualifiedKeysOf(command).map((key) => borrowed.partitionOf(key));
    if (partition === undefined || others.some((other) => other !== partition)) return;
    const { args } = command;
    const database = originOf(borrowed.databases, command.database ?? 0);
    if (database === undefined) return;
    const context = { ...DEFAULT_CONTEXT, database, isNoTouch: true };
    const piece = { partition, context, raw: encodeCommand(args) };
    borrowed.wantedAt(partition).dryRuns.push({ piece, seed });
  }

  /** Runs a command, and keeps its effects. @throws Missing, and then it has had none. */
  run(command: Part, caller: Caller): Reply {
    const running = this.#running ?? {
      command,
      seed: below(this.sources.state.host.random, 2 ** 32),
      hasRunDry: false,
    };
    this.#running = undefined;
    try {
      return this.#replyTo(command, running.seed, caller);
    } catch (error) {
      if (error === MISSING) this.#running = running;
      throw error;
    }
  }

  #replyTo(command: Part, seed: number, { user, script, context }: Caller): Reply {
    const { state, borrowed } = this.sources;
    const keys = qualifiedKeysOf(command);
    this.want(keys, OWN_KEYS_MAX);
    if (borrowed.isWanting) throw MISSING;
    const partitions = keys.map((key) => borrowed.partitionOf(key));
    for (const partition of partitions) borrowed.needed.add(partition);
    const match = command.spec.name === 'keys' ? command.args[1]?.toString('latin1') : undefined;
    const view = new BorrowedView(this.sources, { partition: partitions[0], random: prng(seed), match });
    const writeSet = new WriteSet(view, 0, user);
    const lookups = (writeSet.lookups = this.#lookupsFor(context));
    writeSet.isInScript = script !== undefined;
    if (script !== undefined) writeSet.limitTo(script.timer());
    borrowed.pagesRead = 0;
    borrowed.commandKeys = keys;
    const reply = runOn(writeSet, { kind: 'write', write: () => [runPart(writeSet, command)] }, command.args);
    const effects = view.effectsOf(writeSet);
    if (
      !effects.every(
        ({ key }) => !isHidden(key) || databaseOf(key) === PAGES || databaseOf(key) === ABANDONED,
      )
    )
      throw OF_HIDDEN_RECORDS;
    if (view.order !== undefined && !(reply instanceof Failure)) this.#order(view.order);
    borrowed.change(effects);
    addAll(this.changes, marked(writeSet.changes, context.mark));
    state.host.hits += lookups.hits;
    state.host.misses += lookups.misses;
    return Array.isArray(reply) ? (reply[0] as Reply) : reply; // The write has wrapped the command's own reply.
  }

  /** As in Redis, a watched key has changed if it exists before or after. @throws Missing before any change. */
  #order(order: DatabaseOrder): void {
    const { borrowed } = this.sources;
    const sidesOf = (key: Key): readonly Key[] =>
      order.kind === 'swap' ? [key, counterpartOf(key, order)] : [key];
    const watched = [...borrowed.watched.values()]
      .flatMap((keys) => keys ?? [])
      .filter((key) => concerns(order, databaseOf(key)));
    this.want(watched.flatMap(sidesOf));
    const exists = (key: Key): boolean => borrowed.find(key) !== undefined;
    addAll(
      this.#replaced,
      watched.filter((key) => sidesOf(key).some(exists)),
    );
    borrowed.order(order);
    this.uses = this.uses.after(order);
  }

  #lookupsFor({ mark, isNoTouch }: CommandContext): Lookups {
    const { host, maxmemory } = this.sources.state;
    return new Lookups({
      interest: interestIn(host.notifications, mark),
      uses: this.uses,
      now: host.now,
      isNoTouch,
      isLfu: isLfu(maxmemory.policy),
      areFollowersRead: host.protocol.strongReads !== undefined,
    });
  }

  /** Gets what the running command has missed. With `isRestarted`, that command will not be the next to run. */
  *fetch(isRestarted = false): Task {
    const { borrowed, keys, series } = this.sources;
    const running = this.#running;
    if (isRestarted) this.#running = undefined;
    this.#checkTime();
    if (running?.hasRunDry === false && borrowed.isWanting) {
      running.hasRunDry = true;
      this.wantPagesOf(running.command, running.seed);
    }
    yield* borrowed.fetch();
    yield* keys.fetch(running?.command.spec.name === 'keys');
    yield* series.fetch();
  }

  /** Waits while the slave pauses after slow commands (B2), or for a long script (L11). */
  *coolDown(): Task {
    const { scripts } = this.sources.state.config;
    this.#checkTime();
    while (scripts.cooldownMs > 0)
      yield* until((resolve) => this.#context.clock.after(Math.ceil(scripts.cooldownMs), resolve));
  }

  #checkTime(): void {
    if (this.#context.host.now() - this.#beganAt > ROUND_MS_MAX)
      throw new Setback({ kind: 'refused', failure: tooSlow });
  }

  /** Returns a function that undoes all later commands. */
  savepoint(): () => void {
    const { borrowed } = this.sources;
    const data = borrowed.savepoint;
    const changes = this.changes.length;
    const replaced = this.#replaced.length;
    const { uses } = this;
    const used = uses.savepoint;
    return () => {
      borrowed.rollBack(data);
      this.changes.length = changes;
      this.#replaced.length = replaced;
      this.uses = uses;
      uses.rollBack(used);
    };
  }

  /** Whether a command has changed the key, even if its value is as before. */
  hasWritten(keys: readonly Key[]): boolean {
    for (; this.#noted < this.changes.length; this.#noted += 1) {
      const change = this.changes[this.#noted] as KeyChange; // In bounds.
      if (!isReport(change)) this.#written.set(change.key, true);
    }
    for (const key of this.#replaced.splice(0)) this.#written.set(key, true);
    return keys.some((key) => this.#written.has(key) || this.sources.borrowed.changes.has(key));
  }
}
