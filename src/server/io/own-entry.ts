/** Finds this machine in `--servers`. */
import { hostname, networkInterfaces } from 'node:os';

import { type Address, formatAddress, isAnyHost } from '../../common/address.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
import { names, presentAddressesOf } from '../../common/io/names.ts';
import { serversOf } from '../parts.ts';
import { isEntryOfId } from './home.ts';

/** Undefined if there is no list. Rejects with a message for the user if no entry fits, or several. */
export async function ownEntryOf(config: ServerConfig): Promise<Address | undefined> {
  const { bind, advertise, port } = config;
  const servers = serversOf(config);
  if (servers.length === 0) return undefined;
  const list = servers.map(formatAddress);
  const twice = list.find((entry, at) => list.indexOf(entry) !== at);
  if (twice !== undefined) throw new Error(`--servers names ${twice} twice`);
  // Behind NAT the port in the list must be the same, because all others follow from it.
  const candidates = servers.filter((server) => server.port === port);
  const hasAny = (wanted: readonly string[]) => async (host: string) =>
    (await presentAddressesOf(host)).some((address) => wanted.includes(address));
  const interfaces = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  const bound = bind === undefined ? [] : await presentAddressesOf(bind);
  const outer = interfaces.filter(({ internal }) => !internal).map(({ address }) => address);
  const local = bound.every(isAnyHost) ? outer : bound;
  const isHostname = (host: string): boolean =>
    `${host}.`.toLowerCase().startsWith(`${hostname().toLowerCase()}.`);
  // A directory that was copied to a machine with another name must not take the entry of its original (I2).
  const hasStayed = (host: string): boolean =>
    isEntryOfId(config, { host, port }) &&
    local.includes(names.keptOf(host)[0] ?? '') &&
    (isHostname(host) || !candidates.some((other) => isHostname(other.host)));
  // The surest sign comes first. Names need not have an address yet, as those of pods that are just starting.
  const signs: readonly ((host: string) => boolean | Promise<boolean>)[] = [
    (host) => host === advertise,
    (host) => host === bind,
    // The directory is where it was, whatever DNS says now.
    hasStayed,
    (host) => bind !== undefined && hasAny(bound)(host),
    isHostname,
    hasAny(interfaces.map(({ address }) => address)),
  ];
  for (const isOurs of signs) {
    const fits = await Promise.all(candidates.map(async ({ host }) => isOurs(host)));
    const [own, ...others] = candidates.filter((_, at) => fits[at]);
    if (own === undefined || others.length > 0) continue;
    // No link would note this machine's own address for the next start.
    const address = names.keptOf(own.host).find((one) => local.includes(one));
    if (address !== undefined) names.noteReached(own.host, address);
    return own;
  }
  throw new Error(
    `cannot tell which of --servers ${list.join(',')} is this machine, at port ${port}: ` +
      'give its entry with --bind HOST or --advertise HOST, and --port PORT',
  );
}
