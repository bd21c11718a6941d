/**
 * When a server has joined its cluster, it records its entry in `--servers` and its address, so that later starts need
 * no DNS. The record is valid only on the host that wrote it, since on any other host the data directory may be a copy
 * (I2).
 */
import { type Address, formatAddress, isAnyHost, isLoopback } from '../common/address.ts';

export interface Joining {
  /** The machine's entry in `--servers`, as `HOST:PORT`. */
  readonly entry: string;
  /** The address at which the other machines reached this machine. */
  readonly address: string;
  /** The `bind` value that covers `address`, or the entry's host if there is no `bind`. */
  readonly bound: string;
  readonly hostname: string;
}

/** The facts that are available at startup without DNS. */
export interface Situation {
  readonly hostname: string;
  /** The addresses of all network interfaces. */
  readonly interfaces: readonly string[];
  /** The entries of `--servers` that have this machine's port. */
  readonly candidates: readonly Address[];
  /** The hosts that `bind` names. */
  readonly bind: readonly string[];
  readonly advertise: string | undefined;
}

export interface Place {
  readonly entry: Address;
  /** The address on which all of the server's ports listen: a `bind` value, or else the entry's host. */
  readonly bound: string;
}

/**
 * Builds the record. Returns undefined if this host listens on none of the entry's addresses, as behind NAT.
 * `addressesOf` gives the likeliest address first.
 */
export function joiningOf(
  { entry, bound }: Place,
  here: Situation,
  addressesOf: (host: string) => readonly string[],
): Joining | undefined {
  const isBound = (address: string): boolean => isAnyHost(bound) || addressesOf(bound).includes(address);
  const address = addressesOf(entry.host).find((one) => isBound(one) && isOwn(one, entry, here));
  if (address === undefined) return undefined;
  return { entry: formatAddress(entry), address, bound, hostname: here.hostname };
}

/** The recorded place, or undefined if this is a different host or the options ask for another place. */
export function placeAfter(joining: Joining, here: Situation): Place | undefined {
  const entry = here.candidates.find((one) => formatAddress(one) === joining.entry);
  if (entry === undefined || here.hostname !== joining.hostname || !isOwn(joining.address, entry, here))
    return undefined;
  const advertised = here.candidates.find(({ host }) => host === here.advertise) ?? entry;
  const leadsThere = (host: string): boolean => [joining.bound, joining.address, entry.host].includes(host);
  const bound = hostsOf(entry, here).find(leadsThere);
  return advertised === entry && bound !== undefined ? { entry, bound } : undefined;
}

/**
 * Whether the address belongs to this host. A loopback address counts only if the server listens on nothing else,
 * because every host has one, and a misconfigured DNS often returns one.
 */
const isOwn = (address: string, entry: Address, here: Situation): boolean =>
  isLoopback(address) ? hostsOf(entry, here).every(isLoopback) : here.interfaces.includes(address);

const hostsOf = (entry: Address, { bind }: Situation): readonly string[] =>
  bind.length > 0 ? bind : [entry.host];

/** Throws if the text is not the JSON of a record. */
export function parseJoining(text: string): Joining {
  const { entry, address, bound, hostname } = JSON.parse(text) as Joining; // Validated below.
  const joining = { entry, address, bound, hostname };
  if (Object.values<unknown>(joining).some((value) => typeof value !== 'string'))
    throw new Error('a field is missing');
  return joining;
}
