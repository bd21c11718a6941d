/**
 * The connections on which slaves report changed keys (`change-feed.ts`).
 *
 * There is a separate connection to each slave for this, so that no command waits behind a report.
 */
import type { SlaveId } from '../../common/ids.ts';
import { idleClock } from '../../common/io/clock.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { View } from '../../common/view.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { type ChangeEvents, ChangeFeed } from '../change-feed.ts';
import type { DialAddress } from '../dial-list.ts';
import { CHANGES_GREETING } from '../change-subscription.ts';
import { KEEP_ALIVE_MS, SlaveConnections } from './slave-connections.ts';

export class ChangeLinks {
  readonly feed: ChangeFeed;
  readonly #slaves: SlaveConnections;

  constructor(secret: ClusterSecret | undefined, events: ChangeEvents, name: string) {
    this.feed = new ChangeFeed(
      {
        send: (slave, command) => this.#slaves.send(slave, [command], 1),
        after: (ms, then) => idleClock.after(ms, then),
      },
      events,
      name,
    );
    this.#slaves = new SlaveConnections(CHANGES_GREETING, secret, {
      keepAliveMs: KEEP_ALIVE_MS,
      opened: (slave) => this.feed.opened(slave),
      replies: (slave, replies) => {
        for (const raw of replies)
          if (!this.feed.hear(slave, decodeReply(raw)))
            this.#slaves.drop(slave, 'it sent an invalid report of changed keys');
      },
      closed: (slave) => this.feed.closed(slave),
    });
  }

  follow(list: ReadonlyMap<SlaveId, DialAddress>, view: View): void {
    this.#slaves.follow(list);
    this.feed.follow(list, view);
  }

  close(): void {
    this.#slaves.close();
  }
}
