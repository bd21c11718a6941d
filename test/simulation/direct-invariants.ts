/**
 * A gateway forwards no direct write whose outcome is uncertain (E11).
 *
 * Direct writes have no numbers, so the check knows them by their bytes. It follows only `SET`, whose values differ. If
 * the slave has also refused an equal command, that one may be forwarded.
 */
import { causeOf } from '../../src/common/fault.ts';
import { invariant } from '../../src/common/invariant.ts';
import { Failure, type Reply } from '../../src/common/reply.ts';
import type { Routed } from '../../src/gateway/routing.ts';
import type { Answering, LocalClient } from '../../src/redis/frontend/session/local-slave.ts';
import { encodeCommand } from '../../src/redis/resp/writer.ts';

export class DirectInvariants {
  readonly #uncertain = new Set<string>();
  readonly #refused = new Set<string>();
  /** The `SET` that the slave is taking. The slave answers or defers it during the call. */
  #args: readonly Buffer[] | undefined;

  /** The same client, whose replies on this connection are noted. */
  observed(client: LocalClient, connection: Answering): LocalClient {
    this.#observeReplies(connection);
    return {
      ...client,
      command: (spec, args) => {
        this.#args = spec.name === 'set' ? args : undefined;
        client.command(spec, args);
        this.#args = undefined;
      },
      takeInPlace: (input, accept) => {
        const isTaken = client.takeInPlace(input, (args, size) => {
          this.#args = args;
          return accept(args, size);
        });
        this.#args = undefined;
        return isTaken;
      },
    };
  }

  /** The gateway forwards these commands, because it takes them for refused. */
  checkForwarded(commands: readonly Routed[]): void {
    for (const routed of commands) {
      if (routed.kind !== 'single') continue;
      const text = routed.bytes.toString('latin1');
      invariant(
        !this.#uncertain.has(text) || this.#refused.has(text),
        () => `E11: a direct write is forwarded, although it may have been done: ${JSON.stringify(text)}`,
      );
    }
  }

  #observeReplies(connection: Answering): void {
    const [answerNow, defer] = [connection.reply.bind(connection), connection.defer.bind(connection)];
    connection.reply = (reply) => {
      this.#note(this.#args, reply);
      answerNow(reply);
    };
    connection.defer = () => {
      const [args, ticket] = [this.#args, defer()];
      return {
        answer: (reply) => {
          this.#note(args, reply);
          ticket.answer(reply);
        },
        answerRaw: (raw) => ticket.answerRaw(raw),
      };
    };
  }

  #note(args: readonly Buffer[] | undefined, reply: Reply): void {
    if (args === undefined || !(reply instanceof Failure)) return;
    const commands = causeOf(reply.text) === undefined ? this.#refused : this.#uncertain;
    commands.add(encodeCommand(args).toString('latin1'));
  }
}
