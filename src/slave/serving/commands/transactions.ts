/**
 * Transactions at the owner of their slot, for clients of this slave and of the gateway.
 *
 *     EXEC,  PIAZZA TRANSACT …         one write for the state machine
 *     WATCH, PIAZZA WATCH number …     a read, after which the owner counts writes to these keys (`watched-keys.ts`)
 *     PIAZZA UNWATCH number …          these watches have ended without an EXEC
 */
import { refusalToKeep, memoryOfArguments } from '../../../common/memory/drawing.ts';
import { runOf } from '../../../redis/commands/registry.ts';
import { contextIn, DEFAULT_CONTEXT } from '../../../redis/commands/context.ts';
import { isScript } from '../../../redis/frontend/scripting/script-args.ts';
import { piecesOf } from '../../../redis/frontend/transactions/packed-commands.ts';
import { executeOf } from '../../../redis/frontend/transactions/transact-args.ts';
import type { Finish } from '../../../redis/frontend/session/dispatcher.ts';
import type { OwnerStep, Queued } from '../../../redis/frontend/transactions/transaction.ts';
import { type Key, key, keyIn, type Partition, type Slot } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { partitionOf, slotOfKey, UNSHARDED } from '../../../common/slot.ts';
import type { Instant } from '../../../common/time.ts';
import type { Data, Read } from '../../../redis/keyspace/data.ts';
import type { WatchCheck } from '../../../redis/rounds/steps.ts';
import { UNNOTICED } from '../../../redis/keyspace/lookups.ts';
import type { WriterId } from '../../log/dedup-lines.ts';
import type { Client } from '../links/client.ts';
import type { DataCommands } from '../commands/data-commands.ts';
import { isWorthAsking, refusalOf, WRITE } from '../guards/authority.ts';
import { transactionFingerprintOf } from '../../quarantine/fingerprints.ts';
import type { State } from '../../state.ts';
import type { KeyLocation, ClientCommand } from '../../request.ts';
import { isRefusal } from '../links/link-order.ts';
import { needingReplicas } from '../writes/replicas-to-write.ts';
import { transactionOf } from '../writes/transaction.ts';
import { WatchedKeys } from '../../owner-state/watched-keys.ts';
import { isStepped, interimIn } from '../../../redis/search/steps.ts';
import { awaitingBuilds } from './awaiting-builds.ts';

const malformed = new Failure('ERR invalid transaction from a gateway');

type Watch = OwnerStep & { readonly kind: 'watch' };
type Execute = OwnerStep & { readonly kind: 'execute' };

/** Whether a command's reply may be the last copy of a value. Reads count, since a `DEL` may follow a `GET`. */
function mayTake({ spec }: Queued): boolean {
  const run = runOf(spec);
  return run?.kind === 'read' || run?.takes === true;
}

/**
 * A transaction with more commands than this may have a reply too long for the dedup table, which keeps only short
 * replies for retries. Its reply is then cached until the gateway confirms it, so that it survives a failover.
 */
const FEW_COMMANDS = 32;

const EXEC = Buffer.from('EXEC');

export function spelledOut({ scripts }: Client, command: Queued): Queued {
  noteProgress();
  const { spec, database = 0 } = command;
  return isScript(spec) ? { spec, database, args: scripts.spelledOut(command) } : command;
}

const existsIn =
  (data: Data) =>
  (name: Key): boolean =>
    data.entry(name) !== undefined;

export class Transactions {
  readonly #state: State;
  readonly #data: DataCommands;
  /** The link on which each gateway has last watched keys. */
  readonly #watchers = new Map<WriterId, Client>();

  constructor(state: State, data: DataCommands) {
    this.#state = state;
    this.#data = data;
  }

  take(client: Client, step: OwnerStep, finish?: Finish): void {
    if (step.kind === 'watch') this.#watch(client, step, finish);
    else this.#execute(client, step, finish);
  }

  /** Handles `PIAZZA TRANSACT …`, given its arguments. */
  transact(client: Client, args: readonly Buffer[]): void {
    const step = executeOf(args);
    if (step === undefined) client.connection.reply(malformed);
    else this.#execute(client, step);
  }

  /** Handles `PIAZZA WATCH number key …`, given its arguments. */
  watch(client: Client, [number, ...keys]: readonly Buffer[]): void {
    const [first] = keys;
    if (number === undefined || first === undefined) return client.connection.reply(malformed);
    const watch = Number(number.toString('latin1'));
    const { database } = client.connection.context;
    const slot = slotOfKey(key(first), this.#state.view?.settings ?? UNSHARDED, database);
    if (client.order !== undefined) this.#watchers.set(client.order.sender.writer, client);
    this.#watch(client, { kind: 'watch', watch, slot, database, keys });
  }

  closed(client: Client): void {
    const writer = client.order?.sender.writer;
    if (writer !== undefined && this.#watchers.get(writer) === client) this.#watchers.delete(writer);
  }

  /** The keys of a gateway's watches in this partition, or undefined if any has changed (Y4). */
  unchangedKeys(
    { gateway, start, numbers }: WatchCheck,
    partition: Partition,
    data: Data,
  ): readonly Key[] | undefined {
    const client = this.#watchers.get(gateway as WriterId); // An unknown id finds nothing.
    if (client?.order?.sender.start !== start || !this.#isUnchanged(client, partition, numbers, data))
      return undefined;
    return client.watches.all(numbers)?.flatMap(({ keys }) => keys.map(({ counter }) => counter.key));
  }

  /** Handles `PIAZZA UNWATCH number …`, given its arguments. */
  unwatch({ watches }: Client, numbers: readonly Buffer[]): Reply {
    watches.forget(numbers.map((number) => Number(number.toString('latin1'))));
    return OK;
  }

  /** The error if commands for this slot cannot be queued here. */
  refusalOf(slot: Slot, keys: readonly Key[], now: Instant): Failure | undefined {
    const place = { keys, ...this.#placeOf(slot) };
    const isHere = isWorthAsking(this.#state, place.partition, WRITE, now);
    return isHere ? undefined : refusalOf(this.#state, place, now);
  }

  #placeOf(slot: Slot): KeyLocation {
    return { partition: partitionOf(slot, this.#state.view?.settings.partitions ?? 1), slot };
  }

  /** Undefined at a follower, where no transaction runs. */
  #watchedKeysOf(partition: Partition): WatchedKeys | undefined {
    const role = this.#state.replicas[partition]?.role;
    return role?.kind === 'owner' ? (role.watchedKeys ??= new WatchedKeys()) : undefined;
  }

  #watch(client: Client, { watch, slot, database = 0, keys: args }: Watch, finish?: Finish): void {
    const keys = args.map((name) => keyIn(database, key(name)));
    const place = this.#placeOf(slot);
    const read: Read = (_, held): Reply => {
      // Watching a key must not count as an access. Set that explicitly: the default is derived from `args[0]`, which
      // here is a key that may look like a command name.
      held.lookups?.begin(UNNOTICED);
      const shortage = refusalToKeep(memoryOfArguments(args).bytes);
      if (shortage !== undefined) return shortage;
      const watchedKeys = this.#watchedKeysOf(place.partition);
      if (watchedKeys !== undefined)
        client.watches.keep(watch, () => watchedKeys.watch(keys, existsIn(held)));
      return OK;
    };
    const run = { kind: 'read', read, awaitsWrites: true, isWatch: true } as const;
    this.#data.ask(client, { keys, args, context: DEFAULT_CONTEXT, run, grows: false, ...place }, finish);
  }

  /** A watch that this owner does not remember, as after a failover, counts as changed. */
  #isUnchanged(client: Client, partition: Partition, watches: readonly number[], data: Data): boolean {
    if (watches.length === 0) return true;
    const watchedKeys = this.#watchedKeysOf(partition);
    data.lookups?.begin(UNNOTICED);
    return client.watches.all(watches)?.every((one) => watchedKeys?.holds(one, existsIn(data))) === true;
  }

  #execute(client: Client, step: Execute, finish?: Finish): void {
    const { slot, commands: queued, watches } = step;
    const commands = queued.map((command) => spelledOut(client, command));
    const { partition } = this.#placeOf(slot);
    const transaction = transactionOf(
      commands,
      (data) => this.#isUnchanged(client, partition, watches, data),
      this.#state.config.scripts,
    );
    const waits = commands.some(({ spec }) => isStepped(spec));
    const pieces = piecesOf(queued);
    const write: ClientCommand = {
      partition,
      slot,
      // `keys` is used only for reads.
      keys: [],
      // `args` serves to account for the transaction's memory. Script sources are left out, since the connection's
      // script cache (`links/link-scripts.ts`) already holds them.
      args: [EXEC, ...pieces],
      // Each command has its own database.
      context: contextIn(client.scriptContext, 0),
      run: {
        kind: 'write',
        write: needingReplicas(
          this.#state,
          partition,
          commands,
          waits ? awaitingBuilds(commands, transaction) : transaction,
        ),
        takes: commands.length > FEW_COMMANDS || commands.some(mayTake),
        fingerprint: transactionFingerprintOf(commands, pieces, this.#state.config.scripts.scriptCache),
      },
      grows: commands.some(({ spec }) => spec.grows),
    };
    this.#data.write(client, write, watches.length === 0 ? finish : unwatching(client, watches, finish));
  }
}

/** Ends a transaction's watches with its reply, unless EXEC may be retried, after a refusal or an index's build. */
const unwatching =
  (client: Client, watches: readonly number[], finish: Finish | undefined): Finish =>
  (reply) => {
    if (!isRefusal(reply) && interimIn(reply) === undefined) client.watches.forget(watches);
    return finish === undefined ? reply : finish(reply);
  };
