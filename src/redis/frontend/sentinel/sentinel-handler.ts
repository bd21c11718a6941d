/**
 * Handles the Sentinel port, which accepts only the client commands of Redis Sentinel. The port has its own login and
 * pub/sub channels, so it gives no access to application data.
 *
 * A Sentinel must not name a master unless it is sure. Failovers are short, so queries first wait for the failover to
 * end. If the Sentinel still has no contact with the cluster's leader, it disconnects its querying and subscribed
 * clients. Only a disconnect makes every library try the next Sentinel: some give up on a null, and others on an error.
 */
import { Failure, OK, Pairs, type Reply } from '../../../common/reply.ts';
import { checkCommand } from '../../commands/check.ts';
import { textOf } from '../../resp/errors.ts';
import { commands, type CommandSpec, nameOf } from '../../commands/registry.ts';
import { unknownCommand } from '../../commands/unknown.ts';
import type { Request } from '../../resp/request.ts';
import { pubsubAlone } from '../pubsub/alone.ts';
import { Subscribers } from '../pubsub/subscribers.ts';
import { ownClient } from '../client/client-commands.ts';
import { clientNameOf } from '../client/client-line.ts';
import { listCommands } from '../session/command-listing.ts';
import { AclGuard } from '../session/acl-guard.ts';
import type { DispatcherConnection as Connection } from '../session/dispatcher.ts';
import { type InfoSection, renderInfo } from '../info/info.ts';
import { fullVersionOf, type RedisVersion } from '../../../common/redis-version.ts';
import { auth, handshake, ping } from '../session/session-commands.ts';
import type { Session, Standing } from '../session/session.ts';
import type { Accounts } from '../../acl/accounts.ts';
import { bulk } from './descriptions.ts';
import { Sentinel, type SentinelOptions } from './sentinel.ts';
import { sentinelInfo } from './sentinel-info.ts';
import type { Topology } from './topology.ts';
import { DatasetState } from '../session/dataset-state.ts';
import { suspendUntilReply } from '../../resp/suspension/suspended-command.ts';
import { WaitQueue } from '../../resp/suspension/wait-queue.ts';

/** How long a query waits for a master: longer than a failover takes, even if the leader has died with the master. */
export const FAILOVER_WAIT_MS = 2_000;

/**
 * The subscription limit per client. Every event is matched against every pattern, in the thread that decides
 * failovers. Redis has some forty events.
 */
const SUBSCRIPTIONS_MAX = 64;

const NAMES: ReadonlySet<string> = new Set([
  'auth',
  'client',
  'command',
  'hello',
  'info',
  'ping',
  'quit',
  'role',
  'sentinel',
  'subscribe',
  'psubscribe',
  'unsubscribe',
  'punsubscribe',
]);

const COMMANDS = commands.filter(({ name }) => NAMES.has(name));

/** The subcommands that need no topology. */
const ABOUT_ITSELF: ReadonlySet<string> = new Set(
  ['help', 'myid', 'ckquorum', 'flushconfig', 'reset', 'set'].map((name) => `sentinel|${name}`),
);

const onlyOwnClient = new Failure(
  'ERR unknown subcommand: this Sentinel has CLIENT ID, GETNAME, SETNAME and SETINFO',
);

const tooMany = new Failure(
  `LIMIT a Sentinel takes at most ${SUBSCRIPTIONS_MAX} subscriptions of a client`,
  'limit',
);

/** How to handle a query about the master. */
type Verdict = 'answer' | 'wait' | 'hang-up';

const failoverNeedsPassword = new Failure(
  "NOPERM the data is protected, and this Sentinel is not: send SENTINEL FAILOVER from the Sentinel's own machine, or set --sentinel-password",
);

export interface SentinelHandlerOptions extends Omit<SentinelOptions, 'publish'> {
  /** The accounts of the Sentinel port, separate from those of the data port. */
  readonly accounts: Accounts;
  /** The process' INFO sections. `commands` is the number of commands received on this port. */
  readonly info: (commands: number) => readonly InfoSection[];
  readonly redisVersion?: () => RedisVersion;
  readonly warn: (text: string) => void;
  /** Whether a logged-in client may force a failover. By default, all may. */
  readonly mayFailOver?: ((client: Connection) => boolean) | undefined;
  /**
   * Forces a failover, and passes the reply to `then`. Absent if the address reported as master is that of a proxy
   * (gateway) rather than of a server with data.
   */
  readonly failover?: ((by: string, then: (reply: Reply) => void) => void) | undefined;
}

export class SentinelHandler {
  readonly accounts: Accounts;
  readonly #options: SentinelHandlerOptions;
  readonly #sentinel: Sentinel;
  readonly #subscribers: Subscribers;
  readonly #aclGuard: AclGuard;
  readonly #connections = new Set<Connection>();
  /** The connections whose query waits for the end of a failover. */
  readonly #waiting = new WaitQueue();
  #verdict: Verdict = 'wait';
  #cancelWait: (() => void) | undefined;
  /** The master has been in doubt for `FAILOVER_WAIT_MS`. */
  #isWaitOver = false;
  #commands = 0;

  constructor(options: SentinelHandlerOptions) {
    const { clock, accounts } = options;
    this.accounts = accounts;
    this.#options = options;
    this.#aclGuard = new AclGuard(accounts, new DatasetState(), clock, {
      standingOf: (session) => this.standingOf(session),
      databases: undefined,
    });
    this.#subscribers = new Subscribers({
      nowMs: () => clock.wall(),
      after: (ms, then) => clock.after(ms, then),
      pubsub: pubsubAlone(clock),
      wantedEvents: () => '',
    });
    this.#sentinel = new Sentinel({
      ...options,
      publish: (event) => this.#subscribers.deliver({ isShard: false, ...event }),
    });
  }

  get nowMs(): number {
    return this.#options.clock.wall();
  }

  standingOf(session: Session): Standing {
    return {
      queued: undefined,
      queuedBytes: 0,
      keptBytes: 0,
      watched: 0,
      ...this.#subscribers.standingOf(session),
    };
  }

  /** Called whenever the topology may have changed. */
  refresh(): void {
    const before = this.#verdict;
    this.#verdict = this.#verdictOn(this.#sentinel.refresh());
    if (this.#verdict === before) return;
    this.#waiting.wakeAll();
    if (this.#verdict !== 'hang-up') return;
    for (const connection of this.#connections) if (connection.subscriptions > 0) this.#hangUp(connection);
  }

  #verdictOn(topology: Topology | undefined): Verdict {
    if (topology?.master.health === 'up') {
      this.#cancelWait?.();
      this.#cancelWait = undefined;
      this.#isWaitOver = false;
      return 'answer';
    }
    if (this.#isWaitOver) return topology === undefined ? 'hang-up' : 'answer';
    this.#cancelWait ??= this.#options.clock.after(FAILOVER_WAIT_MS, () => this.#onWaitOver());
    return 'wait';
  }

  #onWaitOver(): void {
    this.#cancelWait = undefined;
    this.#isWaitOver = true;
    this.refresh();
  }

  opened(connection: Connection): void {
    connection.user = this.accounts.firstUserOf(connection);
    this.#connections.add(connection);
  }

  commands(connection: Connection, requests: readonly Request[]): void {
    for (const { args } of requests) {
      this.#commands += 1;
      this.#receive(connection, args);
      if (!connection.isOpen) break;
    }
  }

  closed(connection: Connection): void {
    this.#subscribers.forget(connection);
    this.#aclGuard.forget(connection);
    connection.suspended?.interrupt('closed');
    this.#connections.delete(connection);
  }

  #receive(connection: Connection, args: readonly Buffer[]): void {
    const checked = NAMES.has(textOf(args[0]).toLowerCase()) ? checkCommand(args) : unknownCommand(args);
    if (checked instanceof Failure) return connection.reply(checked);
    const { spec } = checked;
    const refusal = this.#refusalOf(connection, spec, args);
    if (refusal !== undefined) return connection.reply(refusal);
    if (this.#aclGuard.throttles({ connection }, spec, args)) return;
    connection.lastCommand = nameOf(spec, args);
    if (this.#isHeld(connection, spec) || this.#failsOver(connection, args)) return;
    if (spec.kind !== 'pubsub') return connection.reply(this.#replyTo(connection, spec, args));
    this.#subscribers.take(connection, spec, args);
    connection.keptBytes = this.#subscribers.weightOf(connection);
  }

  #refusalOf(connection: Connection, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
    // The command table lets SENTINEL run without a login, as it may on a gateway's data port. Here it needs one, since
    // this port's password exists to protect that very command.
    const needsLogIn = spec.name === 'sentinel' || !spec.flags.includes('no_auth');
    if (connection.user === undefined && needsLogIn) return this.accounts.whyNobody();
    if (isSubscribe(spec) && connection.subscriptions + args.length - 1 > SUBSCRIPTIONS_MAX) return tooMany;
    return this.#subscribers.notice(connection, spec);
  }

  /** Holds the command back, or disconnects its client, if the master is unknown. Returns true in either case. */
  #isHeld(connection: Connection, spec: CommandSpec): boolean {
    const isQuestion = spec.name === 'sentinel' && !ABOUT_ITSELF.has(connection.lastCommand);
    if (!isQuestion && !isSubscribe(spec)) return false;
    this.refresh();
    const verdict = this.#verdict;
    if (verdict === 'answer' || (verdict === 'wait' && !isQuestion)) return false;
    this.#waiting.add(connection);
    if (verdict !== 'wait') this.#hangUp(connection);
    return true;
  }

  /** Handles `SENTINEL FAILOVER`, if this server supports it. Returns whether the command was handled. */
  #failsOver(connection: Connection, [, , name]: readonly Buffer[]): boolean {
    const { failover, mayFailOver } = this.#options;
    if (connection.lastCommand !== 'sentinel|failover' || failover === undefined) return false;
    if (!this.#sentinel.takesName(textOf(name))) return false;
    if (mayFailOver?.(connection) === false) {
      connection.reply(failoverNeedsPassword);
      return true;
    }
    const ticket = suspendUntilReply(connection, connection.defer());
    failover(clientNameOf(connection), (reply) => ticket.answer(reply));
    return true;
  }

  #hangUp(connection: Connection): void {
    this.#options.warn(
      'this Sentinel has no contact with the leader, so it disconnects its clients to make them ask another Sentinel',
    );
    connection.closeAfterReplies();
  }

  #replyTo(connection: Connection, { name }: CommandSpec, args: readonly Buffer[]): Reply {
    switch (name) {
      case 'sentinel':
        return this.#sentinel.answer(args, connection);
      case 'auth':
        return auth(args, connection, this);
      case 'hello':
        return handshake(args, connection, this) ?? greetingOf(connection, this.#options.redisVersion?.());
      case 'client':
        return clientReply(args, connection);
      case 'command':
        return listCommands(args, COMMANDS);
      case 'info':
        return this.#info(connection, args);
      case 'role':
        return [bulk('sentinel'), this.#sentinel.names.map(bulk)];
      case 'quit':
        connection.closeAfterThis();
        return OK;
      default:
        return ping(args, connection);
    }
  }

  #info(connection: Connection, args: readonly Buffer[]): Reply {
    const sections = sentinelInfo(this.#options.info(this.#commands), {
      clients: this.#connections.size,
      names: this.#sentinel.names,
      topology: this.#sentinel.topologyFor(connection),
    });
    return Buffer.from(renderInfo(sections, args.slice(1).map(textOf)));
  }
}

const isSubscribe = ({ name }: CommandSpec): boolean => name === 'subscribe' || name === 'psubscribe';

function clientReply(args: readonly Buffer[], session: Session): Reply {
  const answer = ownClient[textOf(args[1]).toLowerCase()];
  return answer === undefined ? onlyOwnClient : answer(args, session);
}

const greetingOf = ({ protocol, id }: Session, version: RedisVersion | undefined): Reply =>
  new Pairs([
    ['server', bulk('redis')],
    ['version', bulk(fullVersionOf(version))],
    ['proto', protocol],
    ['id', id],
    ['mode', bulk('sentinel')],
    ['modules', []],
  ]);
