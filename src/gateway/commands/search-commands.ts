/** Decides what becomes of a search command at a ring's gateway: it is run here (`../search`), forwarded, or refused. */
import { Failure, type Reply } from '../../common/reply.ts';
import type { View } from '../../common/view.ts';
import { checkCommand } from '../../redis/commands/check.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type {
  Client,
  Dispatcher,
  DispatcherOptions,
  RoleCommands,
} from '../../redis/frontend/session/dispatcher.ts';
import { requestOf } from '../../redis/resp/request.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { awaitsReplies } from '../../redis/resp/suspension/suspended-command.ts';
import { isForGateway } from '../../redis/search/steps.ts';
import { RingSearch } from '../search/ring-search.ts';
import { type Forwarder, stopping } from './forwarder.ts';
import type { ScatterGatherHost } from './scatter-gather-runner.ts';

interface SearchDeps<C extends Client> {
  readonly role: Pick<RoleCommands<C>, 'ask'> & {
    readonly dispatcher: Dispatcher<C>;
    readonly view: View | undefined;
  };
  readonly forwarder: Forwarder;
  readonly host: ScatterGatherHost;
  readonly options: DispatcherOptions & { readonly partitions: number; readonly requestTimeoutMs: number };
}

export class SearchCommands<C extends Client> {
  readonly #deps: SearchDeps<C>;
  #ringSearch: RingSearch | undefined;

  constructor(deps: SearchDeps<C>) {
    this.#deps = deps;
  }

  /** Suspends the command, and returns true, if it could overtake its client's earlier commands (protocol, Q24). */
  holds({ connection }: C, spec: CommandSpec, args: readonly Buffer[]): boolean {
    return this.#deps.options.partitions > 1 && isForGateway(spec, args) && awaitsReplies(connection);
  }

  /** Returns false for a command that is to be forwarded. */
  takes(client: C, spec: CommandSpec, args: readonly Buffer[]): boolean {
    const { role, forwarder, options } = this.#deps;
    const { connection } = client;
    if (options.partitions === 1) return false;
    if (forwarder.isStopping) connection.reply(stopping);
    else if (!isForGateway(spec, args)) return false;
    else
      this.#search.begin({
        connection,
        spec,
        args,
        denial: (kept) => role.dispatcher.denialOf(client, spec, kept),
        run: (command, then) => this.#forward(client, command, then),
      });
    return true;
  }

  relayCatalog(): void {
    this.#search.relay.request();
  }

  get #search(): RingSearch {
    const { role, host, options } = this.#deps;
    const { clock, requestTimeoutMs, random, scripts } = options;
    return (this.#ringSearch ??= new RingSearch({
      ...host,
      clock,
      requestTimeoutMs,
      random,
      workClock: scripts.clock,
      view: () => role.view,
      indexWaiters: role.dispatcher.indexWaiters,
      isPaused: () => role.dispatcher.pause.isOn,
    }));
  }

  #forward(client: C, args: readonly Buffer[], then: (reply: Reply) => void): void {
    const checked = checkCommand(args);
    if (checked instanceof Failure) return then(checked);
    this.#deps.role.ask(client, checked.spec, requestOf(args), {
      answer: then,
      answerRaw: (raw) => then(decodeReply(raw)),
    });
  }
}
