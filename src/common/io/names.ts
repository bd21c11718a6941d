/** The `NameCache` of this thread, on the system's resolver, and how sockets use it. */
import { lookup } from 'node:dns';
import { isIP, type LookupFunction, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';

import { isLoopback } from '../address.ts';
import { type Found, NameCache } from '../name-cache.ts';
import { codeOf } from '../util/thrown.ts';
import { machineClock } from './clock.ts';

/** At its start a server must know which addresses are its own, so it gives DNS more time than a dial does. */
const START_PATIENCE_MS = 3_000;

export const nameChanges = new Set<() => void>();

const systemLookup = (name: string, done: (found: Found) => void): void =>
  lookup(name, { all: true }, (error, found) => done(error ?? found.map(({ address }) => address)));

export const names = new NameCache({
  ...machineClock,
  lookup: systemLookup,
  isDenial: (error) => codeOf(error) === 'ENOTFOUND',
  onChange: () => nameChanges.forEach((listener) => listener()),
});

/** `localhost` never needs DNS. */
export const isName = (host: string): boolean => isIP(host) === 0 && host !== 'localhost' && host !== '';

/** Node.js expects the answer in a later turn. */
const cachedLookup: LookupFunction = (name, _, done) =>
  names.resolve(name, (found) =>
    process.nextTick(() => {
      if (found instanceof Error) return done(found, []);
      done(
        // eslint-disable-next-line no-restricted-syntax -- Node.js wants null for no error.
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

/** Where to listen for this host. If no known address is one of this machine, the name is left to the system. */
export async function addressToBind(host: string): Promise<string> {
  if (!isName(host)) return host;
  const own = (await addressesOf(host, START_PATIENCE_MS)).find(isOwnAddress);
  if (own !== undefined) names.noteReached(host, own);
  return own ?? host;
}
