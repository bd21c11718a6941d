/**
 * A client that waits for each reply before it asks again.
 *
 * A command is sent again only after a definite refusal; when no reply comes, the connection breaks, or the reply
 * is `UNCERTAIN`, the outcome of a write is unknown, and stays open to the end of the history.
 *
 * One that numbers its writes (`PIAZZA ONCE`) sends them again in these cases, too, now at the gateway and now at a
 * slave. An earlier attempt may still be on its way then, and must do nothing.
 */
import { slaveId } from '../../src/common/ids.ts';
import { traits } from '../../src/common/replication.ts';
import type { Reply } from '../../src/common/reply.ts';
import { isRead } from '../judge/command-facts.ts';
import type { StreamClient } from '../judge/stream-client.ts';
import {
  asReadAt,
  connect,
  isSlave,
  movedTo,
  nameOf,
  outcomeOf,
  ownerInSomeView,
  send,
  type Sent,
  type Server,
  watch,
} from './client-side.ts';
import type { Cluster } from './cluster.ts';
import type { Connection } from './connection.ts';
import { maybeScripted } from './scripted.ts';
import type { Asked, Manner, Outcome, Workload } from './workload.ts';

/** For so long a client asks again after definite refusals: longer than the gateway takes to find a link half-open, twice. */
export const RETRIES_MS = 6_500;

/** Of a reader's operations so many are followed by a new connection, which may read elsewhere. */
const NEW_CONNECTION_PERCENT = 5;

/** For so long a server may do a numbered write. Clocks on walls may be far apart. */
const UNTIL_MS = 60_000;

/** Of the operations of a client that may write anything, so many are on its stream. */
const STREAM_PERCENT = 20;
const WITH_STREAMS: readonly Manner[] = ['gateway', 'direct', 'numbered'];

interface PendingCommand extends Asked {
  /** What is sent. */
  readonly args: readonly string[];
  readonly isNumbered: boolean;
  /** An earlier attempt may have been done. */
  isDoubtful: boolean;
  settle(outcome: Outcome): void;
}

export class Customer {
  readonly #workload: Workload;
  readonly #cluster: Cluster;
  readonly #manner: Manner;
  readonly #isAtGateway: boolean;
  #server: Server | undefined;
  #connection: Connection | undefined;
  #stream: StreamClient | undefined;
  #name = '';
  #waiting: PendingCommand | undefined;
  #sent: Sent | undefined;
  #attempts = 0;

  constructor(workload: Workload, cluster: Cluster, manner: Manner) {
    this.#workload = workload;
    this.#cluster = cluster;
    this.#manner = manner;
    this.#isAtGateway = manner.startsWith('gateway') || manner === 'reader';
  }

  next(): void {
    if (this.#workload.isOver) return;
    if (this.#manner === 'reader' && this.#cluster.world.chance(NEW_CONNECTION_PERCENT)) this.#leave();
    this.#cluster.world.in(this.#workload.thinkingMs(), () => {
      const stream = this.#streamInTurn();
      const command = stream?.next() ?? this.#nextCommand();
      this.operate(command, (outcome) => {
        if (typeof outcome === 'object') stream?.hear(command, outcome.reply);
        this.next();
      });
    });
  }

  #streamInTurn(): StreamClient | undefined {
    if (!WITH_STREAMS.includes(this.#manner) || !this.#cluster.world.chance(STREAM_PERCENT)) return undefined;
    return (this.#stream ??= this.#workload.choice.streamClient());
  }

  operate(command: readonly string[], then: (outcome: Outcome) => void): void {
    let isSettled = false;
    const asked = this.#workload.asked(command);
    const isNumbered = this.#manner === 'numbered' && !isRead(command);
    const sent = maybeScripted(command, asked.id);
    const pending: PendingCommand = {
      ...asked,
      args: isNumbered ? this.#numbered(asked, sent) : sent,
      isNumbered,
      isDoubtful: false,
      settle: (outcome) => {
        if (isSettled) return;
        isSettled = true;
        this.#waiting = undefined;
        this.#workload.note(this.#name, pending, outcome);
        then(outcome);
      },
    };
    this.#attempt(pending);
  }

  /** Each write has a writer of its own. It must not be that of a gateway, whose ids are small numbers here. */
  #numbered({ id }: Asked, command: readonly string[]): readonly string[] {
    const writer = `c${id.toString(16).padStart(15, '0')}`;
    const until = Math.ceil(this.#cluster.coordination.process.clock.rightWall()) + UNTIL_MS;
    return ['PIAZZA', 'ONCE', writer, '1', `${until}`, ...command];
  }

  #nextCommand(): readonly string[] {
    const { choice } = this.#workload;
    if (this.#manner === 'copy' || this.#manner === 'reader') return choice.atFollower();
    return this.#manner.endsWith('-mortal') ? choice.mortal() : choice.next();
  }

  #attempt(pending: PendingCommand): void {
    this.#waiting = pending;
    this.#server ??= this.#find(pending);
    const server = this.#server;
    if (server?.isUp !== true) {
      // Another gateway may be there.
      if (this.#cluster.servers.length > 1 || this.#cluster.settings.partitions === 1) this.#leave();
      return this.#again(pending);
    }
    const connection = (this.#connection ??= this.#connect(server));
    const attempt = (this.#attempts += 1);
    const sent = send(this.#cluster, server, connection, pending);
    this.#sent = sent;
    const isStillWaiting = (): boolean =>
      this.#waiting === pending && this.#connection === connection && this.#attempts === attempt;
    watch(this.#cluster, {
      server,
      connection,
      first: () => (isStillWaiting() ? sent : undefined),
      giveUp: (isOwed) => {
        if (isOwed)
          this.#workload.unanswered.push(
            `${pending.command.join(' ')}, sent at ${sent.at.toFixed(1)} to ${nameOf(server)}`,
          );
        this.#doubt(pending);
      },
    });
  }

  #hear(connection: Connection, reply: Reply): void {
    const pending = this.#waiting;
    if (pending === undefined || this.#connection !== connection) return;
    this.#workload.hear(pending, reply);
    const outcome = outcomeOf(reply);
    const copy = this.#copyThatAnswered(reply);
    if (outcome === 'unknown' && pending.isNumbered) return this.#doubt(pending);
    if (outcome !== 'refused') return pending.settle(asReadAt(copy, outcome));
    if (!this.#isAtGateway) this.#leave();
    if (this.#manner === 'copy') return pending.settle('refused');
    const named = movedTo(reply);
    if (named !== undefined) this.#server = this.#cluster.slaves.get(slaveId(named));
    this.#again(pending);
  }

  /** Undefined: the reply is as strong as the owner's. */
  #copyThatAnswered(reply: Reply): string | undefined {
    const isWeak = !traits[this.#cluster.settings.replication].isReadAnywhere;
    const server = this.#server;
    return this.#manner === 'copy' && isWeak && isSlave(server) ? server.id : this.#sent?.answered(reply);
  }

  /** The write may or may not have been done. */
  #doubt(pending: PendingCommand): void {
    this.#leave();
    if (!pending.isNumbered) return pending.settle('unknown');
    pending.isDoubtful = true;
    this.#again(pending);
  }

  /** Asks again a little later, until its patience is over. */
  #again(pending: PendingCommand): void {
    const { world } = this.#cluster;
    if (world.now - pending.began > RETRIES_MS)
      return pending.settle(pending.isDoubtful ? 'unknown' : 'refused');
    world.in(world.between(5, 60), () => {
      if (this.#waiting === pending) this.#attempt(pending);
    });
  }

  #connect(server: Server): Connection {
    const connection: Connection = connect(this.#cluster, server, (reply) => {
      this.#hear(connection, reply);
    });
    this.#name = `${this.#manner}${this.#workload.nextConnection()}`;
    connection.readOnly = this.#manner === 'copy';
    return connection;
  }

  #leave(): void {
    if (this.#connection !== undefined) this.#server?.hangUp(this.#connection);
    this.#connection = undefined;
    this.#server = undefined;
  }

  #find({ command }: PendingCommand): Server | undefined {
    const { slaves, world } = this.#cluster;
    if (this.#isAtGateway || (this.#manner === 'numbered' && world.chance(50))) return this.#cluster.gateway;
    if (this.#manner !== 'copy') return ownerInSomeView(this.#cluster, command);
    const up = [...slaves.values()].filter(({ isUp, state }) => isUp && state.view !== undefined);
    return up.length === 0 ? undefined : world.pick(up);
  }
}
