/** Finds this server's own entry in the configured list of coordination servers. */
import { hostname, networkInterfaces } from 'node:os';
import { type Address, dialHost, formatAddress, isAnyHost } from '../../common/address.ts';
import type { CoordinationConfig } from '../../common/config/schema.ts';

export interface OwnEntry {
  /** The host in this server's list entry, if the caller already knows it, as `piazza-server` does. */
  readonly listedHost?: string | undefined;
}

function ownHostsOf({ host }: CoordinationConfig): ReadonlySet<string> {
  const own = new Set([host, dialHost(host), hostname()]);
  if (isAnyHost(host))
    for (const { address } of Object.values(networkInterfaces()).flatMap((each) => each ?? []))
      own.add(address);
  return own;
}

/** This server's index in the list of servers, judged by its own addresses; -1 if it is not listed. */
const placeOf = ({ coordination, peerPort }: CoordinationConfig, own: ReadonlySet<string>): number =>
  coordination.findIndex((server) => server.port === peerPort && own.has(server.host));

/** This server's address. Its list entry is preferred, since the other servers identify it by that entry. */
export const addressOf = (
  { coordination, host, peerPort: port }: CoordinationConfig,
  place: number,
): Address => coordination[place] ?? { host: dialHost(host), port };

/** Throws with a message for the user if a gateway is listed, since the other servers would wait for its vote. */
export function refuseListedGateway(config: CoordinationConfig): void {
  const { place, address } = ownPlaceOf(config);
  if (config.gatewayOnly === 'yes' && place >= 0)
    throw new Error(
      `--gateway-only has no vote, but --coordination lists this server: take ${address} out of the list at all servers`,
    );
}

export function ownPlaceOf(config: CoordinationConfig & OwnEntry): {
  ownHosts: ReadonlySet<string>;
  place: number;
  address: string;
} {
  const listed = config.listedHost === undefined ? [] : [config.listedHost];
  const ownHosts = new Set([...ownHostsOf(config), ...listed]);
  const place = placeOf(config, listed.length > 0 ? new Set(listed) : ownHosts);
  return { ownHosts, place, address: formatAddress(addressOf(config, place)) };
}
