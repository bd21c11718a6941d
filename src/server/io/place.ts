/**
 * Finds this host's entry in `--servers`, and the addresses to listen on. Uses the record from an earlier start if that
 * is still valid (`../joining.ts`), and DNS otherwise.
 */
import { hostname, networkInterfaces } from 'node:os';

import { type Address, isAnyHost } from '../../common/address.ts';
import type { Log } from '../../common/io/log.ts';
import { names } from '../../common/io/names.ts';
import type { Setup } from '../config/setup.ts';
import { joiningOf, placeAfter, type Situation } from '../joining.ts';
import { bindOf, hostsOf, presentHostsOf } from './binding.ts';
import { keepJoining, keptJoining } from './home.ts';
import { candidatesOf, ownEntryOf } from './own-entry.ts';

interface Found {
  /** This machine's entry, or undefined without `--servers`. */
  readonly entry: Address | undefined;
  /**
   * The addresses to listen on. All ports are bound on the first address, and only client ports on the others. If the
   * list is empty, the host of `entry` is used.
   */
  readonly hosts: readonly string[];
  /** Records the entry for later starts. Call this only once the cluster has accepted this server. */
  readonly onJoined: () => void;
}

/** Rejects with a user-facing message if the entry or the addresses cannot be determined. */
export async function findPlace(setup: Setup, log: Log): Promise<Found> {
  const here = situationOf(setup);
  const joining = keptJoining(setup.config, log);
  const place = joining && placeAfter(joining, here);
  if (joining === undefined || place === undefined) return lookUpPlace(setup, here, log);
  const { entry, bound } = place;
  const first = isAnyHost(bound) ? bound : joining.address;
  const others = bindOf(setup).filter(({ host }) => host !== bound);
  const hosts = await presentHostsOf([{ host: first, word: first }, ...others]);
  return { entry, hosts, onJoined: () => undefined };
}

async function lookUpPlace(setup: Setup, here: Situation, log: Log): Promise<Found> {
  const hosts = await hostsOf(setup);
  const entry = await ownEntryOf({ ...setup.config, bind: hosts[0] });
  const onJoined = (): void => {
    const joining = entry && joiningOf({ entry, bound: hosts[0] ?? entry.host }, here, knownAddressesOf);
    if (joining !== undefined) keepJoining(setup.config, joining, log);
  };
  return { entry, hosts, onJoined };
}

/** The remembered addresses of a host, plus the host itself in case it is an IP address. */
const knownAddressesOf = (host: string): readonly string[] => [...names.keptOf(host), host];

const situationOf = (setup: Setup): Situation => ({
  hostname: hostname(),
  interfaces: Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address)),
  candidates: candidatesOf(setup.config),
  bind: bindOf(setup).map(({ host }) => host),
  advertise: setup.config.advertise,
});
