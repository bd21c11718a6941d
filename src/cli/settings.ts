/**
 * Resolves the settings of the command line. In order of precedence: options, the server's URL, the environment, the
 * file given with --config, and the defaults.
 */
import type { ConnectionOptions } from 'node:tls';

import { formatAddress, hostIn, isHost, parseRedisAddress } from '../common/address.ts';
import { configFileIn, resolve, type Sources } from '../common/config/resolve.ts';
import { clientSettings } from '../common/config/client-settings.ts';
import { CONFIG_OPTION, type Configs } from '../common/config/schema.ts';
import { variableOf } from '../common/config/setting.ts';
import { secretLinesIn } from '../common/io/secret-lines.ts';
import { trimmed } from '../common/util/trimmed.ts';
import { UsageError } from '../client/errors.ts';
import { OWN_HOST, REDIS_PORT, withoutUrls } from './redis-url.ts';
import { plainArg } from './value-escaping.ts';
import type { World } from './world.ts';

export interface Settings {
  readonly addresses: readonly string[];
  /** A second address to try, set only if no port was given (`default-server.ts`). */
  readonly fallback: string | undefined;
  readonly database: number;
  readonly timeoutMs: number;
  readonly json: boolean;
  readonly user: string;
  readonly password: string | Buffer | undefined;
  /**
   * The untrimmed password, if it has surrounding whitespace in its file. It is tried if the server rejects the trimmed
   * password.
   */
  readonly spacedPassword: Buffer | undefined;
  /** Undefined for an unencrypted connection. */
  readonly tls: ConnectionOptions | undefined;
}

/** The options as yargs returns them: text, or a list if an option was given more than once. */
export interface Global {
  readonly connect?: readonly string[] | undefined;
  readonly url?: string | readonly string[] | undefined;
  readonly host?: string | readonly string[] | undefined;
  readonly port?: string | readonly string[] | undefined;
  readonly database?: string | readonly string[] | undefined;
  readonly timeout?: string | readonly string[] | undefined;
  readonly user?: string | readonly string[] | undefined;
  readonly password?: string | readonly string[] | undefined;
  readonly 'password-file'?: string | readonly string[] | undefined;
  readonly json?: boolean | undefined;
  readonly tls?: boolean | undefined;
  readonly 'tls-ca'?: string | readonly string[] | undefined;
  readonly 'tls-cert'?: string | readonly string[] | undefined;
  readonly 'tls-key'?: string | readonly string[] | undefined;
  readonly config?: string | readonly string[] | undefined;
}

export async function settingsOf(args: Global, world: World): Promise<Settings> {
  const exists = (path: string): boolean => world.exists?.(path) === true;
  const deps = { env: world.env, exists };
  const { config } = args;
  const named = configFileIn({
    commandLine: config === undefined ? {} : { [CONFIG_OPTION]: textOf(config) },
    ...deps,
  });
  if ('complaint' in named) throw new UsageError(named.complaint);
  const { name } = named;
  const file = name === undefined ? undefined : { name, text: await world.readText(name) };
  const { options, fallback } = serverOf(
    args,
    world.env[variableOf(clientSettings.connect)] ?? connectIn(file),
  );
  const { connect: _, ...others } = typed(args);
  // With --password-file, drop the URL's password, which would otherwise take precedence.
  const { password: __, ...withoutPassword } = options;
  const commandLine = { ...(args['password-file'] === undefined ? options : withoutPassword), ...others };
  const found = resolve('piazza-client', { commandLine, ...deps, ...(file && { file }) });
  if (found.kind === 'complaints') throw new UsageError(found.complaints.join('; '));
  const { connect, database, timeoutMs, json, user } = found.config;
  return {
    addresses: connect.map(formatAddress),
    fallback,
    database,
    timeoutMs,
    json,
    user,
    ...(await passwordOf(found.config, world)),
    tls: await tlsOf(found.config, world),
  };
}

interface Server {
  /** The settings derived from --connect, the URL, or -h and -p. */
  readonly options: Sources['commandLine'];
  readonly fallback?: string;
}

/** Determines the server's address. `otherwise` is the `connect` setting from the environment or the config file. */
function serverOf({ connect = [], url = [], host, port }: Global, otherwise: unknown): Server {
  const typedTexts = [connect, url].flat().map(plainArg);
  if (host !== undefined || port !== undefined) {
    if (typedTexts.length > 0)
      throw new UsageError('-h and -p cannot be given together with --connect or -u');
    return serverAt(textOf(host ?? OWN_HOST), port === undefined ? undefined : textOf(port));
  }
  if (typedTexts.length > 0) return serverAmong(typedTexts);
  if (otherwise === undefined) return serverAt(OWN_HOST, undefined);
  const texts = [otherwise].flat().map(String);
  // Plain addresses are left to `resolve`, so that an error can say where they were set.
  return texts.some((text) => text.includes('://')) ? serverAmong(texts) : { options: {} };
}

function serverAmong(texts: readonly string[]): Server {
  const { connect, options } = withoutUrls(texts);
  return { options: { ...options, connect } };
}

function serverAt(host: string | readonly string[], port: string | readonly string[] | undefined): Server {
  if (typeof host !== 'string' || typeof port === 'object')
    throw new UsageError('-h and -p can be given only once');
  const name = hostIn(`${host}:${REDIS_PORT}`);
  if (!isHost(name) || name.split(':').length === 2)
    throw new UsageError('-h must be a host name or an address, without a port');
  const [preset] = clientSettings.connect.preset;
  const address = parseRedisAddress(port === undefined ? preset : `${name}:${port}`);
  if (address === undefined || port?.includes(':') === true)
    throw new UsageError('-p must be a port, from 1 to 65535');
  const options = { connect: formatAddress({ host: name, port: address.port }) };
  return port === undefined
    ? { options, fallback: formatAddress({ host: name, port: REDIS_PORT }) }
    : { options };
}

/** Ignores invalid JSON, which is reported later, when all settings are resolved. */
function connectIn(file: Sources['file']): unknown {
  try {
    return file && Reflect.get(Object(JSON.parse(file.text)) as object, clientSettings.connect.option); // Object() returns an object.
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

async function passwordOf(
  { password, passwordFile }: Configs['piazza-client'],
  world: World,
): Promise<Pick<Settings, 'password' | 'spacedPassword'>> {
  if (password !== undefined || passwordFile === undefined) return { password, spacedPassword: undefined };
  const text = await world.readText(passwordFile, 'latin1');
  const [first = ''] = secretLinesIn(Buffer.from(text, 'latin1'));
  // Only a warning: a server without a password accepts an empty one.
  if (first === '') world.complain(`piazza-client: ${passwordFile} has no password in it`);
  const [written = ''] = text.split(/\r?\n/, 1);
  const isSpaced = written !== first && trimmed(written) === first;
  return {
    password: Buffer.from(first, 'latin1'),
    spacedPassword: isSpaced ? Buffer.from(written, 'latin1') : undefined,
  };
}

async function tlsOf(
  { tls, tlsCa, tlsCert, tlsKey }: Configs['piazza-client'],
  world: World,
): Promise<ConnectionOptions | undefined> {
  const files = [tlsCa, tlsCert, tlsKey];
  if (!tls && files.every((file) => file === undefined)) return undefined;
  const [ca, cert, key] = await Promise.all(
    files.map(async (file) => (file === undefined ? undefined : await world.readText(file, 'latin1'))),
  );
  return { ca, cert, key };
}

/** Extracts the global settings from the parsed arguments, which also contain the command's own options. */
function typed(args: Global): Sources['commandLine'] {
  const given = Object.values(clientSettings).flatMap(({ option }) => {
    const value = args[option];
    return value === undefined ? [] : [[option, textOf(value)] as const];
  });
  return Object.fromEntries(given);
}

const textOf = (value: unknown): string | readonly string[] =>
  Array.isArray(value) ? value.map((each) => plainArg(String(each))) : plainArg(String(value));
