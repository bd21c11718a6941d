/** The options that name a Redis which is not this cluster: `--from URL`, `--from-password-file`, `--from-tls-ca` and so on. */
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import { checkServerIdentity, createSecureContext, type PeerCertificate } from 'node:tls';

import { formatAddress, parseRedisAddress } from '../../../common/address.ts';
import { secretLinesIn } from '../../../common/io/secret-lines.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { withoutUrls } from '../../redis-url.ts';
import { plainArg } from '../../value-escaping.ts';
import type { World } from '../../world.ts';
import { UsageError } from '../../../client/errors.ts';
import type { Access } from '../../../transfer/spool/records.ts';
import type { Endpoint } from '../../../transfer/remote/server.ts';

/** The minimum timeout, since a Redis is silent while it forks for a dump, or deletes a large key. */
const SILENCE_MS_MIN = 30_000;

const FILES = {
  'password-file': 'file whose first line is the password',
  'tls-ca': 'CA certificate file (PEM) to verify it with',
  'tls-cert': 'client certificate file (PEM), for mutual TLS',
  'tls-key': 'private key file (PEM) of that certificate',
} as const;

type FileName = keyof typeof FILES;
type Read = (file: FileName) => Promise<string | undefined>;

/** The yargs options for a server: `--NAME URL`, described by `what`, and the options for its files. */
export function endpointOptions(name: string, what: string) {
  const option = (describe: string) => ({ type: 'string', requiresArg: true, describe }) as const;
  const files = Object.entries(FILES).map(
    ([file, text]) => [`${name}-${file}`, option(`for --${name}: ${text}`)] as const,
  );
  const url = option(`${what}: redis://[[USER:]PASSWORD@]HOST[:PORT], or rediss:// for TLS`);
  return Object.fromEntries([[name, url] as const, ...files]);
}

/**
 * Reads the options of `endpointOptions`. If no URL is given, the URL and files come from `kept`, which an earlier run
 * saved.
 */
export async function endpointOf(
  name: string,
  args: Readonly<Record<string, unknown>>,
  { world, call }: { readonly world: World; readonly call: { readonly timeoutMs: number } },
  kept?: Access,
): Promise<{ readonly endpoint: Endpoint; readonly access: Access }> {
  const given = textOf(args, name);
  const known = given === undefined ? kept : undefined;
  const { address, options } = urlIn(name, given ?? known?.url);
  const files = filesOf(name, args, known);
  const read: Read = async (file) => files[file] && (await world.readText(files[file], 'latin1'));
  const { user, password = passwordIn(await read('password-file')) } = options;
  if (known?.hasPassword === true && password === undefined)
    throw new UsageError(`a password in a URL is not kept: give --${name} again, or --${name}-password-file`);
  const tls = await tlsIn(name, read, address.host, options['tls'] !== undefined);
  const timeoutMs = Math.max(SILENCE_MS_MIN, call.timeoutMs);
  const hasPassword = password !== undefined;
  return {
    endpoint: { ...address, user, password, tls, timeoutMs },
    access: { url: urlOf({ ...address, user, tls }), hasPassword, ...files },
  };
}

function urlIn(name: string, url: string | undefined) {
  if (url === undefined) throw new UsageError(`--${name} is needed`);
  const { connect, options } = withoutUrls([url.includes('://') ? url : `redis://${url}`]);
  const address = connect.length === 1 ? parseRedisAddress(connect[0] ?? '') : undefined;
  if (address === undefined)
    throw new UsageError(`--${name} must name one server, with a port from 1 to 65535`);
  if (Number(options['database'] ?? 0) !== 0)
    throw new UsageError(`--${name} takes all databases, so its URL cannot name one`);
  return { address, options };
}

function urlOf({ user, tls, ...address }: Omit<Endpoint, 'password' | 'timeoutMs'>): string {
  const login = user === undefined ? '' : `${encodeURIComponent(user)}:@`;
  return `${tls === undefined ? 'redis' : 'rediss'}://${login}${formatAddress(address)}`;
}

async function tlsIn(name: string, read: Read, host: string, isWanted: boolean): Promise<Endpoint['tls']> {
  const ca = await read('tls-ca');
  const cert = await read('tls-cert');
  const key = await read('tls-key');
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError(`--${name}-tls-cert and --${name}-tls-key are needed together`);
  try {
    createSecureContext({ cert, key });
  } catch (error) {
    throw new UsageError(`--${name}-tls-cert and --${name}-tls-key cannot be used: ${messageOf(error)}`);
  }
  return isWanted || (ca ?? cert) !== undefined
    ? { ca, cert, key, checkServerIdentity: identityCheckFor(host) }
    : undefined;
}

/**
 * A node reached by IP address may present the certificate of the host `named`: nodes announce IP addresses, but a
 * hosted cluster has one certificate, for its name.
 */
const identityCheckFor =
  (named: string) =>
  (host: string, certificate: PeerCertificate): Error | undefined => {
    const error = checkServerIdentity(host, certificate);
    return isIP(host) !== 0 && checkServerIdentity(named, certificate) === undefined ? undefined : error;
  };

function filesOf(
  name: string,
  args: Readonly<Record<string, unknown>>,
  kept: Access | undefined,
): Pick<Access, FileName> {
  const names = Object.keys(FILES) as FileName[]; // Object.keys loses the type.
  return Object.fromEntries(
    names.flatMap((file) => {
      const path = textOf(args, `${name}-${file}`) ?? kept?.[file];
      return path === undefined ? [] : [[file, resolve(path)]];
    }),
  );
}

function passwordIn(text: string | undefined): Buffer | undefined {
  const [first] = secretLinesIn(Buffer.from(text ?? '', 'latin1'));
  return first === undefined ? undefined : Buffer.from(first, 'latin1');
}

function textOf(args: Readonly<Record<string, unknown>>, option: string): string | undefined {
  const value = args[option];
  // The parser makes a list of an option that is given twice.
  if (Array.isArray(value)) throw new UsageError(`--${option} can be given only once`);
  return typeof value === 'string' ? plainArg(value) : undefined;
}
