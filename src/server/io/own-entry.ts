/**
 * Finds this machine's entry in `--servers`. Used unless an earlier start has saved a result that is still valid
 * (`place.ts`).
 */
import { hostname, networkInterfaces } from 'node:os';

import { type Address, formatAddress, isAnyHost, isLoopback } from '../../common/address.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
import { names, presentAddressesOf } from '../../common/io/names.ts';
import { serversOf } from '../parts.ts';
import { isEntryOfId } from './home.ts';

/** The entries that can be this machine. Throws with a message for the user if the list is wrong. */
export function candidatesOf(config: ServerConfig): readonly Address[] {
  const servers = serversOf(config);
  const list = servers.map(formatAddress);
  const twice = list.find((entry, at) => list.indexOf(entry) !== at);
  if (twice !== undefined) throw new Error(`--servers names ${twice} twice`);
  // Even behind NAT the listed port must equal `--port`, because all other ports are derived from it.
  return servers.filter(({ port }) => port === config.port);
}

/**
 * This machine's entry, or undefined without `--servers`. Rejects with a message for the user unless exactly one
 * matches.
 */
export async function ownEntryOf(config: ServerConfig): Promise<Address | undefined> {
  const { bind, advertise, port } = config;
  const list = serversOf(config).map(formatAddress);
  if (list.length === 0) return undefined;
  const candidates = candidatesOf(config);
  const hasAny = (wanted: readonly string[]) => async (host: string) =>
    (await presentAddressesOf(host)).some((address) => wanted.includes(address));
  const interfaces = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const bound = bind === undefined ? [] : await presentAddressesOf(bind);
  const outer = interfaces.map(({ address }) => address).filter((address) => !isLoopback(address));
  const local = bound.every(isAnyHost) ? outer : bound;
  const isHostname = (host: string): boolean =>
    `${host}.`.toLowerCase().startsWith(`${hostname().toLowerCase()}.`);
  // Whether the data directory was created for this entry, and is still on the same machine. A copy of the directory on
  // a machine with another name must not take the original's entry (I2).
  const hasStayed = (host: string): boolean =>
    isEntryOfId(config, { host, port }) &&
    local.includes(names.keptOf(host)[0] ?? '') &&
    (isHostname(host) || !candidates.some((other) => isHostname(other.host)));
  // The most reliable test comes first. Names may not resolve yet, for example those of pods that are just starting.
  const signs: readonly ((host: string) => boolean | Promise<boolean>)[] = [
    (host) => host === advertise,
    (host) => host === bind,
    // Needed if the saved result is unusable, because an earlier release wrote the directory, or the host was renamed.
    hasStayed,
    (host) => bind !== undefined && hasAny(bound)(host),
    isHostname,
    hasAny(interfaces.map(({ address }) => address)),
  ];
  for (const isOurs of signs) {
    const fits = await Promise.all(candidates.map(async ({ host }) => isOurs(host)));
    const [own, ...others] = candidates.filter((_, at) => fits[at]);
    if (own === undefined || others.length > 0) continue;
    // Cache this host's own address for the next start. Other addresses are cached when a connection reaches them.
    const address = names.keptOf(own.host).find((one) => local.includes(one));
    if (address !== undefined) names.noteReached(own.host, address);
    return own;
  }
  throw new Error(
    `cannot tell which of --servers ${list.join(',')} is this machine, at port ${port}: ` +
      'give its entry with --bind HOST or --advertise HOST, and --port PORT',
  );
}
