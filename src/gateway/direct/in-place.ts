/** The fast path of a gateway's clients: the local slave runs plain reads and writes straight from the input buffer. */
import { invariant } from '../../common/invariant.ts';
import type { Input, Output } from '../../common/wire/in-place.ts';
import { commandOf, type CommandSpec } from '../../redis/commands/registry.ts';
import type { DispatcherConnection } from '../../redis/frontend/session/dispatcher.ts';
import type { LocalReads, LocalSlave } from '../../redis/frontend/session/local-slave.ts';
import type { GatewayCommands } from '../commands/gateway-commands.ts';

interface Connection extends DispatcherConnection {
  /** Registers a command that the fast path has consumed. The next `reply` or `defer` call applies to this command. */
  accept(args: readonly Buffer[], size: number): void;
}

export class GatewayFastPath {
  readonly #dispatcher: GatewayCommands['dispatcher'];
  readonly #reads: LocalReads;
  readonly #set: CommandSpec;

  constructor(dispatcher: GatewayCommands['dispatcher'], slave: LocalSlave) {
    const set = commandOf(Buffer.from('set'));
    invariant(set !== undefined, 'SET is a command');
    this.#dispatcher = dispatcher;
    this.#reads = slave.readsFor(dispatcher.stats);
    this.#set = set;
  }

  /** Answers plain reads, and returns their number. All earlier commands of the connection must have been answered. */
  answer(connection: Connection, input: Input, output: Output): number {
    const client = this.#dispatcher.passing(connection);
    if (client === undefined) return 0;
    const count = this.#reads.answer(input, output, connection);
    if (count > 0) this.#dispatcher.passed(client, count, this.#reads.lastCommand);
    return count;
  }

  take(connection: Connection, input: Input): boolean {
    const client = this.#dispatcher.passing(connection);
    const direct = client?.route?.direct;
    if (client === undefined || direct === undefined) return false;
    return direct.takeInPlace(input, this.#set, (args, size) => {
      connection.accept(args, size);
      this.#dispatcher.passed(client, 1, 'set');
    });
  }
}
