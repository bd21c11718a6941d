/**
 * Keeps a connection's commands in order within each partition, although cross-partition transactions bypass the lanes.
 * A command waits for its connection's replies if it shares a partition with an unanswered one, and either of the two is
 * such a transaction. Beside a script that may stray, only commands of its own lane may be unanswered (Y15).
 */
import type { Partition } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { partitionOf, partitionOfKey, type Sharding } from '../../common/slot.ts';
import { flat } from '../../common/util/add-to.ts';
import { checkCommand, keysOf } from '../../redis/commands/check.ts';
import { qualifiedKeysOf } from '../../redis/commands/part.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { Client } from '../../redis/frontend/session/role.ts';
import { commandIn } from '../../redis/resp/piazza/wrapped.ts';
import { awaitsReplies } from '../../redis/resp/suspension/suspended-command.ts';
import { isMget, type Job, mayStray } from '../transactions/job.ts';
import type { StrayingCommands } from './straying-commands.ts';

/** Two commands that go the same way keep their order without waiting here, unless both are transactions. */
type Way = 'lane' | 'mget' | 'transaction';

/** Stands for the lane of a command that has none, or several. */
const NO_LANE = -1;

/** What a connection has sent since it last had all its replies. */
interface Used {
  readonly ways: Map<Partition, Way>;
  /** The first transaction, until another command makes its partitions matter. */
  first: Job | undefined;
  /** Set behind a command that may reach any partition: the only lane that others may use. */
  only: Partition | typeof NO_LANE | undefined;
}

export interface OrderDeps {
  readonly sharding: () => Sharding;
  /** False if reads such as MGET are split into the lanes. */
  readonly keepsReadsWhole: () => boolean;
}

export class CrossPartitionOrder {
  readonly #deps: OrderDeps;
  readonly #straying: StrayingCommands;
  /** Connections that have used only the lanes are not here. */
  readonly #used = new Map<number, Used>();

  constructor(deps: OrderDeps, straying: StrayingCommands) {
    this.#deps = deps;
    this.#straying = straying;
  }

  /** Suspends the command, and returns true, if it must wait. `spec` is undefined for a command of Piazza's own. */
  holds(client: Client, spec: CommandSpec | undefined, args: readonly Buffer[]): boolean {
    const { connection } = client;
    if (connection.pending === 0) this.forget(connection.id);
    return isOnData(client, spec) && !this.#admits(client, spec, args) && awaitsReplies(connection);
  }

  /** Whether the connection has no unanswered command that a command on one key could have to wait for. */
  isFree({ id, pending }: Client['connection']): boolean {
    if (pending === 0) this.forget(id);
    return !this.#used.has(id);
  }

  #admits(client: Client, spec: CommandSpec | undefined, args: readonly Buffer[]): boolean {
    const { id, pending } = client.connection;
    const used = this.#used.get(id);
    if (used?.only !== undefined || this.#strays(client, spec, args))
      return this.#admitsToOnlyLane(client, laneAmong(this.#partitionsOf(client, spec, args)));
    const spanningWay = this.#wayIfSpanning(spec, args);
    if (pending === 0 || (used === undefined && spanningWay === 'lane')) return true;
    const partitions = this.#partitionsOf(client, spec, args);
    const way = partitions.length > 0 && laneAmong(partitions) === NO_LANE ? spanningWay : 'lane';
    return used === undefined ? way === 'lane' : admit(this.#waysOf(used), partitions, way);
  }

  #admitsToOnlyLane({ connection: { id, pending } }: Client, lane: Partition | typeof NO_LANE): boolean {
    if (pending > 0) return lane !== NO_LANE && lane === this.#used.get(id)?.only;
    this.#used.set(id, { ways: new Map(), first: undefined, only: lane });
    return true;
  }

  #strays(
    { transaction, connection }: Client,
    spec: CommandSpec | undefined,
    args: readonly Buffer[],
  ): boolean {
    if (spec === undefined) return false;
    const isAlone = connection.pending === 0;
    if (!transaction.isOpen) return mayStray(spec) && this.#straying.suspects({ spec, args }, isAlone);
    return transaction.queued.some((command) => this.#straying.suspects(command, isAlone));
  }

  /** WATCH and a plain DEL go through the lanes, whatever their keys are. */
  #wayIfSpanning(spec: CommandSpec | undefined, args: readonly Buffer[]): Way {
    if (spec === undefined || spec.onlyKey > 0 || spec.name === 'watch') return 'lane';
    if (spec.splits === undefined) return 'transaction';
    if (args.length <= 2 || spec.kind === 'write' || !this.#deps.keepsReadsWhole()) return 'lane';
    return spec.name === 'mget' ? 'mget' : 'transaction';
  }

  #waysOf(used: Used): Used['ways'] {
    const { first, ways } = used;
    if (first === undefined) return ways;
    used.first = undefined;
    const sharding = this.#deps.sharding();
    const way = isMget(first) ? 'mget' : 'transaction';
    for (const key of flat(first.commands.map(qualifiedKeysOf))) ways.set(partitionOfKey(key, sharding), way);
    for (const { slot } of first.watches) ways.set(partitionOf(slot, sharding.partitions), way);
    return ways;
  }

  /** Like `holds`, for a subcommand of PIAZZA, which may carry a command. */
  holdsCarried(client: Client, args: readonly Buffer[]): boolean {
    const carried = commandIn(args);
    const checked = carried === args || client.transaction.isOpen ? undefined : checkCommand(carried);
    return this.holds(client, checked instanceof Failure ? undefined : checked?.spec, carried);
  }

  /** Notes a transaction that begins now. */
  began(job: Job): void {
    if (!this.#used.has(job.client))
      this.#used.set(job.client, { ways: new Map(), first: job, only: undefined });
  }

  /** Makes all further commands of the connection wait for its replies. */
  holdAll(client: number): void {
    this.#used.set(client, { ways: new Map(), first: undefined, only: NO_LANE });
  }

  forget(client: number): void {
    if (this.#used.size > 0) this.#used.delete(client);
  }

  /** Returns no partition if they are not known. */
  #partitionsOf(
    { connection, transaction }: Client,
    spec: CommandSpec | undefined,
    args: readonly Buffer[],
  ): readonly Partition[] {
    if (transaction.isOpen && spec !== undefined) return transaction.partitions;
    const sharding = this.#deps.sharding();
    return spec === undefined
      ? []
      : keysOf(spec, args).map((key) => partitionOfKey(key, sharding, connection.database));
  }
}

function isOnData({ transaction }: Client, spec: CommandSpec | undefined): boolean {
  if (spec === undefined) return true;
  const { kind, name } = spec;
  return transaction.isOpen
    ? name === 'exec'
    : kind === 'read' || kind === 'write' || kind === 'ring' || name === 'watch';
}

function laneAmong(partitions: readonly Partition[]): Partition | typeof NO_LANE {
  const [first = NO_LANE] = partitions;
  return partitions.every((other) => other === first) ? first : NO_LANE;
}

/** Returns whether the command may begin now, and if so notes its partitions. */
function admit(ways: Used['ways'], partitions: readonly Partition[], way: Way): boolean {
  const isFree = (one: Partition): boolean =>
    !ways.has(one) || (way !== 'transaction' && ways.get(one) === way);
  if (partitions.length === 0 || !partitions.every(isFree)) return false;
  for (const one of partitions) ways.set(one, way);
  return true;
}
