/**
 * The fast path of a ring's gateway: forwards commands on one key straight from the input buffer, without making an
 * object of each argument.
 *
 * It refuses nothing. A command that could be denied, be wrong, or have to wait is left to the dispatcher, and so are
 * all that follow it in the same input.
 */
import type { Key } from '../../common/ids.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { copyOfPart } from '../../common/util/short-copy.ts';
import type { Input } from '../../common/wire/in-place.ts';
import { ArgsInPlace } from '../../redis/commands/args-in-place.ts';
import { hasArity } from '../../redis/commands/check.ts';
import { commandOf, type CommandSpec } from '../../redis/commands/registry.ts';
import type { Client, Dispatcher, DispatcherConnection } from '../../redis/frontend/session/dispatcher.ts';
import { type Forwarder, isPlain } from './forwarder.ts';

interface Connection extends DispatcherConnection {
  /** Registers a command that the fast path has consumed. The next `reply` or `defer` call applies to this command. */
  accept(args: readonly Buffer[], size: number, raw: Buffer): void;
  /** Whether backpressure allows another command. */
  hasRoom(): boolean;
}

interface Gateway<C extends Client> {
  readonly dispatcher: Dispatcher<C>;
  isInOrder(client: C): boolean;
  batchTaken(client: C): void;
}

/** Longer commands are left to the parser, which accounts for their memory. */
const ARGS_MAX = 16;

export class PlainCommands<C extends Client> {
  readonly #gateway: Gateway<C>;
  readonly #forwarder: Forwarder;
  readonly #args = new ArgsInPlace();
  /** The last command's name as it was sent, and that command if it is plain. Clients often repeat a command. */
  #name: readonly [Buffer] = [EMPTY];
  #spec: CommandSpec | undefined;
  #key = '';

  constructor(gateway: Gateway<C>, forwarder: Forwarder) {
    this.#gateway = gateway;
    this.#forwarder = forwarder;
  }

  /** Takes commands up to the first that is not plain. Returns whether it has taken any. */
  take(connection: Connection & C['connection'], input: Input): boolean {
    const { dispatcher } = this.#gateway;
    const client = dispatcher.passing(connection);
    if (client === undefined || !this.#mayRunAll(connection)) return false;
    if (!this.#gateway.isInOrder(client)) return false;
    const first = input.at;
    let end = this.#read(input);
    if (end === 0) return false;
    // The commands outlive the socket's buffer.
    const copy = copyOfPart(input.bytes, first, input.end);
    connection.mark = undefined;
    for (; end > 0; end = connection.hasRoom() ? this.#read(input) : 0) {
      const spec = this.#spec as CommandSpec; // `#read` has found a plain command.
      const raw = end - input.at === copy.length ? copy : copy.subarray(input.at - first, end - first);
      input.at = end;
      connection.accept(this.#name, raw.length, raw);
      dispatcher.passed(client, 1, spec.name);
      this.#forwarder.plain(connection, spec, { raw, key: this.#key as Key }); // Any bytes can be a key.
    }
    this.#forwarder.endPlain(connection);
    this.#gateway.batchTaken(client);
    return true;
  }

  /** Whether every command on keys is open to this connection, under its real name. */
  #mayRunAll(connection: Connection): boolean {
    const { accounts, aclGuard } = this.#gateway.dispatcher;
    return !connection.isForReads && accounts.names.areReal && aclGuard.isUnrestricted(connection);
  }

  /** Notes the next command and its key. Returns the offset after it, or 0 unless it is plain and complete. */
  #read(input: Input): number {
    const args = this.#args;
    args.open(input, false);
    const count = input.at < input.end ? args.count(input.at) : 0;
    let next = count === 0 || count > ARGS_MAX ? 0 : args.arg(args.from);
    const spec = next === 0 ? undefined : this.#specOfName();
    next = spec !== undefined && hasArity(spec, count) ? args.arg(next) : 0;
    if (next > 0) this.#key = input.bytes.toString('latin1', args.from, args.to);
    for (let left = count - 2; left > 0 && next > 0; left -= 1) next = args.arg(next);
    return next;
  }

  #specOfName(): CommandSpec | undefined {
    const args = this.#args;
    if (args.isExactly(this.#name[0])) return this.#spec;
    this.#name = [copyOfPart(args.bytes, args.from, args.to)];
    const spec = commandOf(this.#name[0]);
    return (this.#spec = spec !== undefined && isPlain(spec) ? spec : undefined);
  }
}
