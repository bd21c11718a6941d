/** A slave's per-connection state for commands on keys (`commands/data-commands.ts`). */
import type { CommandSpec } from '../../../redis/commands/registry.ts';
import type { Ticket } from '../../../redis/resp/reply-queue.ts';
import { type CommandContext, DEFAULT_CONTEXT } from '../../../redis/commands/context.ts';
import type { Protocol } from '../../../redis/resp/writer.ts';
import type { Finish } from '../../../redis/frontend/session/dispatcher.ts';
import type { Answering } from '../../../redis/frontend/session/local-slave.ts';
import { Transaction } from '../../../redis/frontend/transactions/transaction.ts';
import type { User } from '../../../redis/keyspace/rights.ts';
import { OWN_CLIENT, SERVER } from '../../../redis/acl/user.ts';
import type { Key, Partition } from '../../../common/ids.ts';
import type { Failure, Reply } from '../../../common/reply.ts';
import { GroupWriter } from '../../../common/commit-group.ts';
import type { LinkLane, LinkOrder, Ordered } from './link-order.ts';
import { LinkScripts } from './link-scripts.ts';
import { type Line, PendingCommands } from './pending.ts';
import type { Request } from '../../request.ts';
import { Watches } from './watches.ts';
import type { CommandNames } from '../../../redis/commands/command-names.ts';
import type { Sharding } from '../../../common/slot.ts';

/** A connection's state for commands on keys. */
export class Client<Connection extends Answering = Answering> {
  readonly connection: Connection;
  /** Whether the connection comes from another server, such as a gateway. */
  isServer = false;
  /** Whether the client fetches the parts of long replies itself. */
  takesParts = false;
  /** Whether `--allow-flush` is on at the server that the end client is connected to. */
  mayFlush = false;
  /**
   * The renamed commands of the server that the end client is connected to. Undefined if neither that server nor this
   * one renames any.
   */
  names: CommandNames | undefined;
  /** Keeps commands in order across refusals and retries. Set only for a gateway's link. */
  order: LinkOrder<InFlight> | undefined;
  /** The key by which a gateway has routed the current script, which declares none (L6). */
  routingKey: Key | undefined = undefined;
  readonly pending = new PendingCommands();
  readonly writer = new GroupWriter();
  /** Callbacks to run once the client has no pending commands. */
  afterwards: (() => void)[] = [];
  readonly transaction: Transaction;
  /** The gateway in this process shares one `Watches` among all its links and clients. */
  watches = new Watches();
  readonly scripts = new LinkScripts();

  /** `sharding` returns how the cluster divides its keys, which transactions need. */
  constructor(connection: Connection, sharding?: () => Sharding) {
    this.connection = connection;
    this.transaction = new Transaction(sharding);
    this.transaction.watching.onUnwatched = (_, numbers) => this.watches.forget(numbers);
  }

  /** The user that the client's scripts and transactions run as. */
  get user(): User | undefined {
    const { user } = this.connection.context;
    return this.userAs(user === SERVER && !this.isServer ? OWN_CLIENT : user);
  }

  /** This user, with the command names and the right to flush of the client's server. */
  userAs(asker: User | undefined): User | undefined {
    const { names } = this;
    const user = names === undefined ? asker : { names, ...(asker ?? SERVER) };
    return this.mayFlush ? { mayFlush: true, ...(user ?? SERVER) } : user;
  }

  contextFor({ group }: CommandSpec): CommandContext {
    return group === 'scripting' ? this.scriptContext : this.connection.context;
  }

  get scriptContext(): CommandContext {
    return { ...this.connection.context, user: this.user };
  }
}

/** A command that was handed to the state machine. */
export interface InFlight extends Request, Ordered {
  readonly from: Client;
  /** Delivers the reply to the client, in the client's RESP version. */
  response: Ticket;
  readonly protocol: Protocol;
  readonly bytes: number;
  readonly line: Line;
  /** Set only for a command from a gateway's link. */
  readonly lane: LinkLane<InFlight> | undefined;
  /** Turns the state machine's reply into the client's. */
  readonly finish: Finish | undefined;
}

/** A dummy connection that discards its replies. */
export const nobody: Answering = {
  readOnly: false,
  context: DEFAULT_CONTEXT,
  nextReply: 0,
  reply: () => undefined,
  defer: () => ({ answer: () => undefined, answerRaw: () => undefined }),
};

/** A stand-in client for commands of this process, whose replies go to `answer`. */
export const clientHearing = (answer: (reply: Reply) => void): Client =>
  new Client({ ...nobody, reply: answer, defer: () => ({ ...nobody.defer(), answer }) });

/** Runs `then` when all of the client's commands are answered. */
export function whenIdle({ pending, afterwards }: Client, then: () => void): void {
  if (pending.total === 0) then();
  else afterwards.push(then);
}

export const refuse = ({ connection }: Client, refusal: Failure, finish: Finish | undefined): void =>
  connection.reply(finish === undefined ? refusal : finish(refusal));

/** Whether the client has an unfinished command for this partition. */
export const isBehind = ({ pending }: Client, partition: Partition): boolean => pending.isFor(partition);
