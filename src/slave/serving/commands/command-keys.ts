/** Finds the keys by which a client's command is routed, and answers commands and scripts that have no keys. */
import { keysOf, slotOfKeys } from '../../../redis/commands/check.ts';
import { type CommandSpec, isOnOnlyPartition } from '../../../redis/commands/registry.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { nowhere } from '../../../redis/commands/empty-view.ts';
import { refusalWithoutKeys } from '../../../redis/commands/run.ts';
import { afterReceipt, PublishReceipt } from '../../../redis/mesh/receipt.ts';
import { ANYWHERE } from '../../../redis/frontend/scripting/calls.ts';
import type { Beginning } from '../../../redis/frontend/scripting/interpreter.ts';
import { type Key, keysIn, type Slot, slot } from '../../../common/ids.ts';
import type { Failure, Reply } from '../../../common/reply.ts';
import { type Sharding, slotOfKey } from '../../../common/slot.ts';
import { NEEDS_GATEWAY } from '../../../redis/search/errors.ts';
import { needsDocuments } from '../../../redis/search/steps.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import { isOfRing } from '../indexes/indexing.ts';
import type { Stamp } from '../../../common/time.ts';
import { type Client, whenIdle } from '../links/client.ts';
import type { ScriptMessages } from '../notifications/script-messages.ts';
import type { State } from '../../state.ts';
import { databasesOf } from '../../../redis/keyspace/database.ts';

interface Host {
  readonly state: State;
  wall(): Stamp;
}

/** A ring's commands on the search catalog go to partition 0, where no key is sure to be. */
const NO_KEYS: readonly Key[] = [];

export class CommandKeys {
  readonly #host: Host;
  readonly #messages: () => ScriptMessages | undefined;

  constructor(host: Host, messages: () => ScriptMessages | undefined) {
    this.#host = host;
    this.#messages = messages;
  }

  /**
   * The keys that determine where a command runs. A command without keys, such as some scripts, is answered right here,
   * and the result is undefined.
   */
  of(client: Client, spec: CommandSpec, args: readonly Buffer[]): readonly Key[] | undefined {
    const { connection } = client;
    const { database } = connection.context;
    if (spec.group === 'search' && isOfRing(this.#host.state)) {
      if (!needsDocuments(spec.name)) return NO_KEYS;
      connection.reply(NEEDS_GATEWAY.failure);
      return undefined;
    }
    const keys = keysIn(database, keysOf(spec, args));
    if (keys.length > 0) return keys;
    if (isOnOnlyPartition(spec) && (this.#host.state.view?.settings.partitions ?? 1) === 1) return [ANYWHERE];
    if (spec.group !== 'scripting') {
      connection.reply(refusalWithoutKeys(spec, args));
      return undefined;
    }
    return client.routingKey === undefined ? this.#ofTrialRun(client, args) : [client.routingKey];
  }

  #ofTrialRun(client: Client, args: readonly Buffer[]): readonly Key[] | undefined {
    const { connection } = client;
    const { database } = connection.context;
    const {
      view,
      config: { scripts },
    } = this.#host.state;
    const writeSet = new WriteSet(
      nowhere(this.#host.wall(), view && databasesOf(view)),
      database,
      client.user,
    );
    const begun: Beginning = scripts.begin(args, writeSet, view?.settings);
    if (begun.kind === 'keys') return begun.keys;
    if (writeSet.messages.length > 0) return this.#publishFor(client, writeSet, begun.reply);
    connection.reply(begun.reply);
    return undefined;
  }

  /** Handles a script that only publishes. Its messages must not overtake the client's earlier commands. */
  #publishFor(client: Client, writeSet: WriteSet, reply: Reply): readonly Key[] | undefined {
    // With one partition, the script queues behind the pending commands, so later commands cannot overtake it either.
    if (client.pending.total > 0 && this.#host.state.view?.settings.partitions === 1) {
      writeSet.undoVariables();
      return [ANYWHERE];
    }
    const { messages } = writeSet;
    const ticket = client.connection.defer();
    whenIdle(client, () =>
      afterReceipt(this.#messages()?.pubsub.publish(messages) ?? new PublishReceipt(), ticket).answer(reply),
    );
    return undefined;
  }
}

export function slotFor(keys: readonly Key[], sharding: Sharding): Slot | Failure {
  const first = keys.at(0);
  if (first === undefined) return keys === NO_KEYS ? slot(0) : CLUSTERDOWN;
  return keys.length === 1 ? slotOfKey(first, sharding) : (slotOfKeys(keys, sharding) ?? CLUSTERDOWN);
}
