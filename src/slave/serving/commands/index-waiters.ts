/** Wakes the commands that wait for a search index, at this slave and at all gateways (protocol, Q10). */
import { partition } from '../../../common/ids.ts';
import { encodeNotice } from '../../../redis/frontend/blocking/link-messages.ts';
import type { Dispatcher } from '../../../redis/frontend/session/dispatcher.ts';
import type { SlaveClient } from './piazza-commands.ts';

/** The notice wakes all waiting commands, whatever their partitions are. */
const INDEXED = encodeNotice({ kind: 'indexed', partition: partition(0) });

export function wakeIndexWaiters({ indexWaiters, clients }: Dispatcher<SlaveClient>): void {
  indexWaiters.wakeAll();
  for (const { connection, order } of clients) if (order !== undefined) connection.notify(INDEXED);
}
