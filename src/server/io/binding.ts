/** Determines which of the addresses in the `bind` directive exist on this host. */
import { createServer } from 'node:net';
import { promisify } from 'node:util';

import { ANY_IPV6_HOST } from '../../common/address.ts';
import { listen } from '../../common/io/listen.ts';
import { names, presentAddressesOf } from '../../common/io/names.ts';
import { codeOf } from '../../common/util/thrown.ts';
import { hostForServers } from '../bound-host.ts';
import type { Setup } from '../config/setup.ts';
import { bindPort } from '../../common/io/ports.ts';

/** Translates the wildcards of `bind`. As in Redis, the IPv6 wildcard accepts no IPv4 connections. */
const HOSTS: Readonly<Record<string, string>> = { '*': '0.0.0.0', '::': ANY_IPV6_HOST };

const MISSING = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EPROTONOSUPPORT', 'ENOTFOUND'];

interface Wanted {
  readonly host: string;
  /** The address as written in `bind`. A leading `-` makes it optional. */
  readonly word: string;
}

/** The addresses to bind. Empty if the machine listens on its entry in `--servers`. */
export function bindOf({ config }: Setup): readonly Wanted[] {
  const { bind, servers, port, tlsRules } = config;
  if (tlsRules.isForServersOnly === true) return [wantedOf('127.0.0.1')];
  if (bind === undefined && servers.length > 0) return [];
  // With port 0, default to one address only: the port that the system picks there may be in use at another address.
  return (bind ?? (port === 0 ? '127.0.0.1' : '127.0.0.1 -::1')).split(/[\s,]+/).map(wantedOf);
}

function wantedOf(word: string): Wanted {
  const name = word.replace(/^-/, '');
  return { host: HOSTS[name] ?? name, word };
}

/**
 * The hosts to listen on, starting with the host that other machines connect to. Rejects with a message for the user.
 */
export async function hostsOf(setup: Setup): Promise<readonly string[]> {
  const bind = await presentHostsOf(bindOf(setup));
  const hosts = setup.config.servers.map(({ host }) => host);
  if (hosts.length === 0 || bind.length <= 1) return bind;
  const present = (await Promise.all(hosts.map(presentAddressesOf))).flat();
  const kept = hosts.flatMap((host) => names.keptOf(host).slice(0, 1));
  const own = hostForServers(bind, { hosts, present, kept });
  return own === undefined ? bind : [own, ...bind.filter((host) => host !== own)];
}

/** Keeps the addresses that this host has. Rejects with a user-facing message if a required address is missing. */
export async function presentHostsOf(wanted: readonly Wanted[]): Promise<readonly string[]> {
  const hosts = [...new Set((await Promise.all(wanted.map(presentOf))).flat())];
  const words = wanted.map(({ word }) => word);
  if (hosts.length === 0 && words.length > 0)
    throw new Error(`this machine has none of the addresses of bind ${words.join(' ')}`);
  return hosts;
}

async function presentOf({ host, word }: Wanted): Promise<readonly string[]> {
  const server = createServer((socket) => socket.destroy());
  try {
    await listen(server, { host, port: 0 });
    server.close();
    return [host];
  } catch (error) {
    if (!MISSING.includes(codeOf(error) ?? '')) throw error;
    if (word.startsWith('-')) return [];
    throw new Error(
      `bind ${word}: this machine has no such address. Name another, or write -${word} if it may be missing`,
      { cause: error },
    );
  }
}

/** Rejects with a message for the user if another program listens there. */
export async function refuseTakenPort(host: string, port: number): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await bindPort({ host, port, option: '--port' }, () => listen(server, { host, port }));
  await promisify(server.close.bind(server))();
}
