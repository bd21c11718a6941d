/** Makes the roster of a coordination server from its options. */
import { isLoopback } from '../../common/address.ts';
import type { Leadership } from '../election/leadership.ts';
import type { LeaderOptions } from './leader-options.ts';
import { addressOf, ownPlaceOf } from './own-address.ts';
import type { Peers } from './peers.ts';
import { Roster } from './roster.ts';

export function rosterOf(options: LeaderOptions, leadership: Leadership, peers: Peers): Roster {
  const { config, directory, beside, links, ports, usage } = options;
  const { ownHosts } = ownPlaceOf(config);
  return new Roster({
    own: directory.own.store,
    beside,
    zone: config.zone,
    isGatewayOnly: config.gatewayOnly === 'yes',
    leadership,
    links,
    address: () => addressOf({ ...config, ...ports() }, peers.serverPosition.place),
    isOwnHost: (host) => ownHosts.has(host) || isLoopback(host),
    listed: () => peers.listed,
    usage,
  });
}
