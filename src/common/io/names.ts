/** This thread's DNS cache (a `DnsCache` backed by the system's resolver), and helpers that make sockets use it. */
import { lookup } from 'node:dns';
import { isIP, type LookupFunction, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';

import { isLoopback } from '../address.ts';
import { type Found, DnsCache } from '../dns-cache.ts';
import { codeOf } from '../util/thrown.ts';
import { machineClock } from './clock.ts';

/**
 * The DNS timeout at startup. It is longer than for dialling, since a server must learn which addresses are its own.
 */
const START_PATIENCE_MS = 3_000;

export const nameChanges = new Set<() => void>();

const systemLookup = (name: string, done: (found: Found) => void): void =>
  lookup(name, { all: true }, (error, found) => done(error ?? found.map(({ address }) => address)));

export const names = new DnsCache({
  ...machineClock,
  lookup: systemLookup,
  isDenial: (error) => codeOf(error) === 'ENOTFOUND',
  onChange: () => nameChanges.forEach((listener) => listener()),
});

/** Whether the host needs a DNS lookup. IP addresses and `localhost` do not. */
export const isName = (host: string): boolean => isIP(host) === 0 && host !== 'localhost' && host !== '';

/** A socket `lookup` function that uses the cache. Node.js requires the callback to be called asynchronously. */
const cachedLookup: LookupFunction = (name, _, done) =>
  names.resolve(name, (found) =>
    process.nextTick(() => {
      if (found instanceof Error) return done(found, []);
      done(
        // eslint-disable-next-line eslint-js/no-restricted-syntax -- Node.js wants null for no error.
        null,
        found.map((address) => ({ address, family: isIP(address) })),
      );
    }),
  );

interface NameOptions {
  readonly lookup?: LookupFunction;
  readonly autoSelectFamily?: boolean;
}

/** Opens a socket with `open`, passing it options that try the host's known addresses in turn. */
export function dialling<Kind extends Socket>(host: string, open: (options: NameOptions) => Kind): Kind {
  if (!isName(host)) return open({});
  const socket = open({ lookup: cachedLookup, autoSelectFamily: true });
  return socket.once('connect', () => {
    const { remoteAddress = '' } = socket;
    names.noteOpen(host, remoteAddress);
    socket.once('close', () => names.noteOpen(host, remoteAddress));
  });
}

const resolved = (name: string, patienceMs?: number): Promise<Found> =>
  new Promise((done) => names.resolve(name, done, patienceMs));

const lookedUp = (host: string): Promise<Found> => new Promise((done) => systemLookup(host, done));

/** The addresses of a host; empty if its name cannot be resolved. */
export async function addressesOf(host: string, patienceMs?: number): Promise<readonly string[]> {
  const found = await (isName(host) ? resolved(host, patienceMs) : lookedUp(host));
  return found instanceof Error ? [] : found;
}

/** The addresses that DNS returns, without those that the name had earlier. Used when a server starts. */
export async function presentAddressesOf(host: string): Promise<readonly string[]> {
  const found = await addressesOf(host, START_PATIENCE_MS);
  return isName(host) ? names.answerOf(host) : found;
}

/** Strips the prefix that an IPv4 address has on an IPv6 socket, and the IPv6 zone. */
export const plainAddress = (address: string): string => address.replace(/^::ffff:/i, '').replace(/%.*$/, '');

export const isOwnAddress = (address: string): boolean =>
  isLoopback(address) ||
  Object.values(networkInterfaces())
    .flat()
    .some((own) => own?.address === plainAddress(address));

/**
 * The local address to listen on for `host`. If none of the name's known addresses is local, returns the name itself,
 * for the operating system to resolve.
 */
export async function addressToBind(host: string): Promise<string> {
  if (!isName(host)) return host;
  const own = (await addressesOf(host, START_PATIENCE_MS)).find(isOwnAddress);
  if (own !== undefined) names.noteReached(host, own);
  return own ?? host;
}
