/**
 * The gateway's links for commands: two to each slave, one of them for large commands (`gateway/lane.ts`).
 *
 * This only combines two sets of connections. Each connection is dialled and closed independently.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { Place } from '../dial-list.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import { isLargeLink, largeLinkOf, type LinkName, slaveOf } from '../state.ts';
import { SlaveConnections } from './slave-connections.ts';

/** Which gateway this is. Slaves know by it which writes they have done already (protocol, E1). */
export interface GatewayName {
  /** The id of its directory, in hex digits. */
  readonly id: string;
  /** Which start of it: never the same number twice for one id, and always higher than before. */
  readonly start: number;
}

const ID_DIGITS = 16;

/**
 * What it says first on a link for commands. The last words: it will say which answers it has (`gateway/heard.ts`), asks for
 * the parts of long ones, and may let its clients' scripts and transactions delete all keys.
 */
export const greetingOf = ({ id, start }: GatewayName, allowFlush = false): readonly string[] => [
  'PIAZZA',
  'GATEWAY',
  id.slice(0, ID_DIGITS),
  `${start}`,
  'HEARD',
  'PARTS',
  ...(allowFlush ? ['FLUSH'] : []),
];

/** As in `slave-connections.ts`. */
export interface LinkEvents {
  opened(link: LinkName): void;
  /** None: a long command or reply gets on, so the slave is not silent. */
  replies(link: LinkName, replies: readonly Buffer[]): void;
  closed(link: LinkName, unsent: number, why: string): void;
}

export class CommandLinks {
  readonly #usual: SlaveConnections;
  readonly #large: SlaveConnections;

  constructor(greeting: readonly string[], secret: ClusterSecret | undefined, events: LinkEvents) {
    this.#usual = new SlaveConnections(greeting, secret, {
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

  follow(list: ReadonlyMap<SlaveId, Place>): void {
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
