/**
 * Checks at startup that other servers can reach this slave at its advertised address.
 *
 * A slave that joins a cluster of several machines as 127.0.0.1 would be given partitions that nobody else can reach.
 * So a slave that advertises a loopback address needs a coordination server at a loopback address. Names are looked up.
 * A name that has no address yet proves nothing. That case is left to the coordination server, which dials every new
 * slave.
 */
import { createSocket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

import { type Address, formatAddress, isLoopback } from '../../common/address.ts';
import type { SlaveConfig } from '../../common/config/schema.ts';
import { addressesOf } from '../../common/io/names.ts';

export interface Network {
  /** The address that a name has on this machine, if it has one. */
  addressOf(host: string): Promise<string | undefined>;
  /** The local address that a connection to `address` would come from. */
  ownAddressTowards(address: Address): Promise<string | undefined>;
}

/** A name whose lookup takes longer than this is treated as unresolvable. */
const LOOKUP_MS_MAX = 2_000;

/** The real network. Connecting a UDP socket reveals its source address, without sending anything. */
const system: Network = {
  addressOf: (host) =>
    Promise.race([
      addressesOf(host).then(([address]) => address),
      pause(LOOKUP_MS_MAX, undefined, { ref: false }),
    ]),
  ownAddressTowards: ({ host, port }) =>
    new Promise((resolve) => {
      const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
      const answer = (address?: string): void => {
        socket.close();
        resolve(address);
      };
      socket.once('error', () => answer());
      socket.once('connect', () => answer(socket.address().address));
      socket.connect(port, host);
    }),
};

/** An error message with the command to run instead, or undefined if no problem is visible from here. */
export async function unreachableComplaint(
  config: Pick<SlaveConfig, 'host' | 'advertise' | 'coordination'>,
  argv: readonly string[],
  network = system,
): Promise<string | undefined> {
  const { host, advertise, coordination } = config;
  // Other hosts resolve an advertised name themselves, so the local result matters only if the slave also binds to that
  // name.
  const told = advertise === host && !isLoopback(host) ? await network.addressOf(host) : advertise;
  if (told === undefined || !isLoopback(told)) return undefined;
  for (const server of coordination) {
    const address = isLoopback(server.host) ? undefined : await network.addressOf(server.host);
    if (address === undefined || isLoopback(address)) continue;
    const own = (await network.ownAddressTowards({ host: address, port: server.port })) ?? 'ADDRESS';
    const option = advertise === host ? '--host' : '--advertise';
    return (
      `${option} ${advertise} can only be reached from this machine, but --coordination ${formatAddress(server)} ` +
      `is on a network: other machines could not reach this slave. Run:\n  ${lineWith(config, argv, own)}`
    );
  }
  return undefined;
}

/** The command line as it was typed, but with an address at which others can reach this slave. */
function lineWith(
  { host, advertise }: Pick<SlaveConfig, 'host' | 'advertise'>,
  argv: readonly string[],
  own: string,
): string {
  const isOneAddress = advertise === host;
  const changed = [
    ...(isOneAddress || isLoopback(host) ? ['--host'] : []),
    ...(isOneAddress ? [] : ['--advertise']),
  ];
  const kept = argv.filter((word, at) => {
    const [option = ''] = word.split('=');
    return !changed.includes(option) && !changed.includes(argv[at - 1] ?? '');
  });
  return ['slave-server', ...kept, ...changed.flatMap((option) => [option, own])].map(quoted).join(' ');
}

/** Quotes a word for the shell, if necessary. */
const quoted = (word: string): string =>
  /^[\w@%+=:,./[\]-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
