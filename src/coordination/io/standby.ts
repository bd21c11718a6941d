/**
 * A coordination server that is not the leader (a standby). It holds the state received from the leader, and forwards
 * clients' requests to the leader.
 */
import type { Partition } from '../../common/ids.ts';
import { now } from '../../common/io/clock.ts';
import type { ToSlave } from '../../common/message/control.ts';
import type { InfoPart, ServerPorts, ToServer } from '../../common/message/servers.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { LEADER_GONE } from '../../common/message/order-errors.ts';
import { LONG_AGO } from '../../common/time.ts';
import { changeView, type View, viewOf } from '../../common/view.ts';
import type { UsersRecord } from '../metadata-log.ts';
import { KnownLeaders, type LeaderClaim } from '../election/known-leaders.ts';
import type { InfoSection } from '../../redis/frontend/info/info.ts';
import { PendingRequests, type RequestMessage } from '../../gateway/io/leader-requests.ts';

/** The maximum number of forwarded requests that wait for a reply. */
const FORWARDED_REQUESTS_MAX = 1_000;

export const LOST = new Failure(`ERR ${LEADER_GONE}: try again soon`);

/** A server that leads, as far as we know. */
export interface KnownLeader extends ServerPorts, LeaderClaim {
  readonly host: string;
  readonly view: View;
  readonly lost: ReadonlySet<Partition>;
  /** The cluster-wide sections of INFO. They arrive shortly after the other fields. */
  readonly info?: readonly InfoSection[];
}

export interface StandbyEvents {
  /** Called when the leader, or the state that it has sent, has changed. */
  follows(leader: KnownLeader): void;
  users(users: UsersRecord): void;
  tell(server: string, message: RequestMessage): void;
}

const sectionOf = ({ title, lines }: InfoPart): InfoSection => [
  title,
  lines.map(({ name, value }) => [name, value]),
];

export class Standby {
  /** When a leader last said that a slave is busy. */
  busyAt = LONG_AGO;
  readonly #events: StandbyEvents;
  readonly #leaders = new KnownLeaders<KnownLeader>();
  /** The users that each server has sent. They arrive before the view. */
  readonly #users = new Map<string, UsersRecord>();
  readonly #requests = new PendingRequests(FORWARDED_REQUESTS_MAX);

  constructor(events: StandbyEvents) {
    this.#events = events;
  }

  get leader(): KnownLeader | undefined {
    return this.#leaders.leader;
  }

  told(server: string, message: ToServer | ToSlave, host: string): void {
    const known = this.#leaders.claimOf(server);
    if (message.kind === 'leads') {
      const { clusterId, view, term, port, peerPort, httpPort, advertise } = message;
      const ports = { port, peerPort, httpPort, advertise };
      this.#learn({ server, host, term, ...ports, view: viewOf(clusterId, view), lost: new Set() });
    } else if (message.kind === 'reply') this.#requests.onReply(message);
    else if (message.kind === 'users') {
      this.#users.set(server, message);
      if (this.leader?.server === server) this.#events.users(message);
    } else if (known === undefined) return;
    else if (message.kind === 'busy') this.busyAt = now();
    else if (message.kind === 'server-welcome')
      this.#leaders.learn({ ...known, info: (message.info ?? []).map(sectionOf) });
    else if (message.kind === 'view') this.#learn({ ...known, view: changeView(known.view, message) });
    else if (message.kind === 'lost') this.#learn({ ...known, lost: new Set(message.partitions) });
  }

  #learn(news: KnownLeader): void {
    const sender = this.#leaders.learn(news);
    if (sender === 'deposed') return;
    if (sender === 'same-leader') return this.#events.follows(news);
    this.#requests.giveUp((server) => server !== news.server);
    this.showAll();
  }

  /** Calls the `users` and `follows` handlers with the current leader's state. Does nothing without a leader. */
  showAll(): void {
    const { leader } = this;
    if (leader === undefined) return;
    const users = this.#users.get(leader.server);
    if (users !== undefined) this.#events.users(users);
    this.#events.follows(leader);
  }

  /** Our link to `server` has ended. */
  lost(server: string): void {
    const wasLeader = this.#leaders.forget(server);
    this.#users.delete(server);
    this.#requests.giveUp((one) => one === server);
    if (wasLeader) this.showAll();
  }

  /** Forwards a client's request to the leader. Resolves with undefined if the leader knows no such command. */
  ask(
    { server }: Pick<KnownLeader, 'server'>,
    args: readonly Buffer[],
    by: string,
  ): Promise<Reply | undefined> {
    const send = (message: RequestMessage): void => this.#events.tell(server, message);
    return this.#requests.ask({ server, send, unanswered: LOST }, args, by);
  }
}
