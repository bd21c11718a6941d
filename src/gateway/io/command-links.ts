/**
 * The gateway's links for commands: to each slave the usual one, one for large commands (`gateway/lane.ts`), and
 * with several partitions one for the steps of transactions (`gateway/step-links.ts`).
 *
 * This only combines sets of connections. Each connection is dialled and closed independently.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { DialAddress } from '../dial-list.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import { isLargeLink, isBatchLink, largeLinkOf, type LinkName, slaveOf, batchLinkOf } from '../state.ts';
import { SlaveConnections } from './slave-connections.ts';

/** The events of a link. They have the same meaning as `ConnectionEvents` in `slave-connections.ts`. */
export interface LinkEvents {
  beforeWrite(link: LinkName, unsent: () => number): void;
  opened(link: LinkName): void;
  /** An empty list means that a long command or reply is making progress, so the slave is not silent. */
  replies(link: LinkName, replies: readonly Buffer[]): void;
  closed(link: LinkName, unsent: number, why: string): void;
}

export class CommandLinks {
  readonly #usual: SlaveConnections;
  readonly #large: SlaveConnections;
  readonly #batches: SlaveConnections;

  constructor(greeting: readonly string[], secret: ClusterSecret | undefined, events: LinkEvents) {
    const connections = (nameOf: (slave: SlaveId) => LinkName, isBusy: boolean): SlaveConnections =>
      new SlaveConnections(greeting, secret, {
        isBusy,
        beforeWrite: (slave, unsent) => events.beforeWrite(nameOf(slave), unsent),
        opened: (slave) => events.opened(nameOf(slave)),
        replies: (slave, replies) => events.replies(nameOf(slave), replies),
        progressed: (slave) => events.replies(nameOf(slave), []),
        closed: (slave, unsent, why) => events.closed(nameOf(slave), unsent, why),
      });
    this.#usual = connections((slave) => slave, true);
    this.#large = connections(largeLinkOf, false);
    this.#batches = connections(batchLinkOf, true);
  }

  follow(list: ReadonlyMap<SlaveId, DialAddress>, needsSteps: boolean): void {
    this.#usual.follow(list);
    this.#large.follow(list);
    if (needsSteps) this.#batches.follow(list);
  }

  send(link: LinkName, parts: readonly Buffer[], commands: number): void {
    if (isLargeLink(link)) this.#large.send(slaveOf(link), parts, commands);
    else if (isBatchLink(link)) this.#batches.send(slaveOf(link), parts, commands);
    else this.#usual.send(link, parts, commands);
  }

  drop(link: LinkName, why: string): void {
    if (isLargeLink(link)) this.#large.drop(slaveOf(link), why);
    else if (isBatchLink(link)) this.#batches.drop(slaveOf(link), why);
    else this.#usual.drop(link, why);
  }

  dropAll(why: string): void {
    for (const connections of [this.#usual, this.#large, this.#batches]) connections.dropAll(why);
  }

  close(): void {
    for (const connections of [this.#usual, this.#large, this.#batches]) connections.close();
  }
}
