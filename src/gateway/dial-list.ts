/**
 * The dial list: the slaves to which the gateway should be connected, and their addresses.
 *
 * A restarted slave needs a new connection, even at the same address: the new process does not have the commands that
 * were in flight to the old process. A dead slave is not on the list, so its link is closed, and the commands in flight
 * do not wait for a host that has lost power.
 */
import type { SlaveId } from '../common/ids.ts';
import type { View } from '../common/view.ts';

export interface DialAddress {
  readonly host: string;
  readonly port: number;
  /** The random id of the slave's process, which changes with each restart. */
  readonly nonce: string;
}

export const samePlace = (a: DialAddress, b: DialAddress): boolean =>
  a.host === b.host && a.port === b.port && a.nonce === b.nonce;

export function dialListOf(view: View): ReadonlyMap<SlaveId, DialAddress> {
  const found = new Map<SlaveId, DialAddress>();
  for (const { id, stage, host, port, boot } of view.slaves.values()) {
    if (stage !== 'dead') found.set(id, { host, port, nonce: boot.nonce });
  }
  return found;
}

/**
 * The dial list for command links. It omits slaves that suffer packet loss and no longer own a partition. Such a slave
 * may never answer the commands in flight, so they must be resent to the new owner (U4).
 */
export function commandListOf(view: View): ReadonlyMap<SlaveId, DialAddress> {
  const isNeeded = (slave: SlaveId): boolean =>
    view.slaves.get(slave)?.sick !== 'network' ||
    view.configurations.some(({ members }) => members[0]?.slave === slave);
  return new Map([...dialListOf(view)].filter(([slave]) => isNeeded(slave)));
}
