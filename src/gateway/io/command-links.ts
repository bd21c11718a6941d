/**
 * The gateway's links for commands: two to each slave, one of them for large commands (`gateway/lane.ts`).
 *
 * This only combines two sets of connections. Each connection is dialled and closed independently.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { DialAddress } from '../dial-list.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import { isLargeLink, largeLinkOf, type LinkName, slaveOf } from '../state.ts';
import { SlaveConnections } from './slave-connections.ts';

/** The events of a link. They have the same meaning as `ConnectionEvents` in `slave-connections.ts`. */
export interface LinkEvents {
  opened(link: LinkName): void;
  /** An empty list means that a long command or reply is making progress, so the slave is not silent. */
  replies(link: LinkName, replies: readonly Buffer[]): void;
  closed(link: LinkName, unsent: number, why: string): void;
}

export class CommandLinks {
  readonly #usual: SlaveConnections;
  readonly #large: SlaveConnections;

  constructor(greeting: readonly string[], secret: ClusterSecret | undefined, events: LinkEvents) {
    this.#usual = new SlaveConnections(greeting, secret, {
      isBusy: true,
      opened: (slave) => events.opened(slave),
      replies: (slave, replies) => events.replies(slave, replies),
      progressed: (slave) => events.replies(slave, []),
      closed: (slave, unsent, why) => events.closed(slave, unsent, why),
    });
    this.#large = new SlaveConnections(greeting, secret, {
      opened: (slave) => events.opened(largeLinkOf(slave)),
      replies: (slave, replies) => events.replies(largeLinkOf(slave), replies),
      progressed: (slave) => events.replies(largeLinkOf(slave), []),
      closed: (slave, unsent, why) => events.closed(largeLinkOf(slave), unsent, why),
    });
  }

  follow(list: ReadonlyMap<SlaveId, DialAddress>): void {
    this.#usual.follow(list);
    this.#large.follow(list);
  }

  send(link: LinkName, parts: readonly Buffer[], commands: number): void {
    if (isLargeLink(link)) this.#large.send(slaveOf(link), parts, commands);
    else this.#usual.send(link, parts, commands);
  }

  drop(link: LinkName, why: string): void {
    if (isLargeLink(link)) this.#large.drop(slaveOf(link), why);
    else this.#usual.drop(link, why);
  }

  close(): void {
    this.#usual.close();
    this.#large.close();
  }
}
