/** Addresses as people and Redis write them: `host:port`, `[::1]:port`, `::1:port`. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** A host name or an IP address. Only a resolver can tell whether it exists. */
const HOST = /^[A-Za-z0-9._:%-]{1,253}$/;

export const isHost = (text: string): boolean => HOST.test(text);

export const PORT_MAX = 65_535;

const WITH_BRACKETS = /^(?:\[[^\]]+\]|[^:[\]]+):\d+$/;

/** Parses an address, or returns undefined. The port must be from 1 to 65535, and an IPv6 address needs brackets. */
export function parseAddress(text: string): Address | undefined {
  const address = WITH_BRACKETS.test(text) ? parseRedisAddress(text) : undefined;
  return address !== undefined && isHost(address.host) ? address : undefined;
}

/**
 * Like `parseAddress`, but also reads `::1:7000`, as Redis writes it: the port follows the last colon. `hostIfEmpty` is
 * the host for `:7000`.
 */
export function parseRedisAddress(text: string, hostIfEmpty?: string): Address | undefined {
  const colon = text.lastIndexOf(':');
  const digits = text.slice(colon + 1);
  if (colon === -1 || !/^\d{1,5}$/.test(digits)) return undefined;
  const port = Number(digits);
  const host = text.slice(0, colon).replace(/^\[(.*)\]$/, '$1') || hostIfEmpty;
  if (host === undefined || /[\s/]/.test(host) || port < 1 || port > PORT_MAX) return undefined;
  return { host, port };
}

/**
 * The host of an address such as `10.0.0.1:5000`; `localhost` for a Unix socket (`/run/redis.sock:0`); otherwise empty.
 */
export const hostIn = (address: string): string =>
  address.startsWith('/') ? 'localhost' : (parseRedisAddress(address)?.host ?? '');

/**
 * Strips the prefix `::ffff:`. A dual-stack server sees IPv4 addresses in that form, which not every client can dial.
 */
export const plainHost = (host: string): string => host.replace(/^::ffff:(?=\d+\.)/i, '');

export const formatAddress = ({ host, port }: Address): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;

const LOOPBACK =
  /^(?:localhost|.+\.localhost|127(?:\.\d{1,3}){3}|::1|(?:0{1,4}:){7}0{0,3}1|::ffff:127(?:\.\d{1,3}){3})$/i;

/** Whether this host is a loopback name or address. */
export const isLoopback = (host: string): boolean => LOOPBACK.test(host);

/** Whether a connection comes from this machine: from a loopback address, or from the address to which it connects. */
export const isLocal = (remoteHost: string, localHost: string): boolean =>
  isLoopback(remoteHost) || (remoteHost !== '' && remoteHost === localHost);

/** The IPv6 wildcard address, in Redis' notation. Unlike `::`, it accepts no IPv4 connections. */
export const ANY_IPV6_HOST = '::*';

/**
 * Binding one of these hosts binds every address of the machine. Other machines cannot dial such a host; processes on
 * the same machine can use the loopback address instead.
 */
const ANY_HOSTS: ReadonlyMap<string, string> = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
  [ANY_IPV6_HOST, '::1'],
]);

export const isAnyHost = (host: string): boolean => ANY_HOSTS.has(host);

/** The host at which a process on the same machine reaches a server that is bound to this host. */
export const dialHost = (host: string): string => ANY_HOSTS.get(host) ?? host;

interface Ends {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
}

/** Identifies a connection by its two endpoints, which stay the same when the socket is wrapped in TLS. */
export const endsOf = ({ remoteAddress, remotePort, localAddress, localPort }: Ends): string =>
  [remoteAddress, remotePort, localAddress, localPort].join(' ');
