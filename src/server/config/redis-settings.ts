/**
 * The parser and default of each Redis directive that `piazza-server` implements, except those that are also Piazza
 * options. Values are kept in the form that CONFIG GET shows. If a directive is repeated, the last one wins.
 */
import { PORT_MAX } from '../../common/address.ts';
import { STRING_BYTES_MAX } from '../../common/limits.ts';
import {
  INT_MAX,
  integer,
  oneOf,
  type Reader,
  savePoints,
  size,
  yesOrNo,
} from '../../redis/settings/setting-values.ts';
import { DEFAULT_POINTS } from '../../redis/frontend/saving/schedule.ts';
import { isText } from './directives.ts';

const text: Reader = (bytes) =>
  isText(bytes) && !bytes.includes(0) ? { value: bytes.toString() } : { why: 'must be text in UTF-8' };

const fileName: Reader = (bytes) =>
  bytes.length === 0 || bytes.includes('/') ? { why: "can't be a path, just a filename" } : text(bytes);

const fileNameOrNone: Reader = (bytes) => (bytes.length === 0 ? { value: '' } : fileName(bytes));

/** Reads a password as one character per byte, as clients send it. */
const password: Reader = (bytes) => ({ value: bytes.toString('latin1') });

const permissions: Reader = (bytes) =>
  /^0*[0-7]{1,3}$/.test(bytes.toString())
    ? { value: parseInt(bytes.toString(), 8).toString(8) }
    : { why: 'must be an octal number from 0 to 777' };

/** TLS versions before 1.2 may be listed, but are never used. */
const protocols: Reader = (bytes) => {
  const names = bytes.toString().trim();
  const isValid = names === '' || (/^(TLSv1(\.[1-3])?( +|$))+$/i.test(names) && /1\.[23]/.test(names));
  return isValid ? { value: names } : { why: 'must name TLSv1.2 or TLSv1.3, or both' };
};

/** The arguments of SHUTDOWN that a signal stands for. */
const shutdownFlags: Reader = (bytes) => {
  const value = bytes.toString().trim().toLowerCase();
  const isValid =
    /^((default|save|nosave|now|force)( +|$))+$/.test(value) &&
    !(/\bsave/.test(value) && value.includes('nosave'));
  return isValid ? { value } : { why: 'must be default, or any of now, force, and save or nosave' };
};

/** Each setting's reader and default. An empty default means no value, or that Piazza's own default applies. */
const table = {
  unixsocket: [text, ''],
  unixsocketperm: [permissions, '0'],
  unixsocketgroup: [text, ''],
  requirepass: [password, ''],
  aclfile: [text, ''],
  'acl-pubsub-default': [oneOf('allchannels', 'resetchannels'), 'resetchannels'],
  'tls-port': [integer(0, PORT_MAX), '0'],
  'tls-cert-file': [text, ''],
  'tls-key-file': [text, ''],
  'tls-key-file-pass': [text, ''],
  'tls-ca-cert-file': [text, ''],
  'tls-auth-clients': [oneOf('yes', 'no', 'optional'), 'yes'],
  'tls-protocols': [protocols, ''],
  'tls-ciphers': [text, ''],
  'tls-ciphersuites': [text, ''],
  'tls-replication': [yesOrNo, 'no'],
  'tls-cluster': [yesOrNo, 'no'],
  'cluster-enabled': [yesOrNo, 'no'],
  'cluster-config-file': [text, 'nodes.conf'],
  'cluster-announce-ip': [text, ''],
  'cluster-announce-client-ipv4': [text, ''],
  'cluster-announce-client-ipv6': [text, ''],
  'cluster-announce-hostname': [text, ''],
  'cluster-preferred-endpoint-type': [oneOf('ip', 'hostname', 'unknown-endpoint'), 'ip'],
  'cluster-announce-port': [integer(0, PORT_MAX), '0'],
  'cluster-announce-tls-port': [integer(0, PORT_MAX), '0'],
  'cluster-announce-client-port': [integer(0, PORT_MAX), '0'],
  'cluster-announce-client-tls-port': [integer(0, PORT_MAX), '0'],
  'cluster-databases': [integer(1, INT_MAX), '1'],
  maxclients: [integer(1, 2 ** 32 - 1), ''],
  'proto-max-bulk-len': [size(1 << 20), `${STRING_BYTES_MAX}`],
  timeout: [integer(0, INT_MAX), '0'],
  'tcp-keepalive': [integer(0, INT_MAX), '300'],
  'min-replicas-to-write': [integer(0, INT_MAX), '0'],
  logfile: [text, ''],
  loglevel: [oneOf('debug', 'verbose', 'notice', 'warning', 'nothing'), 'notice'],
  pidfile: [text, ''],
  daemonize: [yesOrNo, 'no'],
  supervised: [oneOf('no', 'auto', 'systemd', 'upstart'), 'no'],
  save: [savePoints, DEFAULT_POINTS],
  'shutdown-on-sigint': [shutdownFlags, 'default'],
  'shutdown-on-sigterm': [shutdownFlags, 'default'],
  dbfilename: [fileNameOrNone, 'dump.rdb'],
  appendonly: [yesOrNo, ''],
  'aof-load-truncated': [yesOrNo, 'yes'],
  appendfilename: [fileName, 'appendonly.aof'],
  appenddirname: [fileName, 'appendonlydir'],
} as const satisfies Readonly<Record<string, readonly [read: Reader, preset: string]>>;

export type RedisName = keyof typeof table;
export type RedisSettings = Readonly<Record<RedisName, string>>;

// The cast is safe: `RedisName` is the table's key type.
export const redisNames = Object.keys(table) as readonly RedisName[];

export const isRedisName = (name: string): name is RedisName => Object.hasOwn(table, name);

export const readerOf = (name: RedisName): Reader => table[name][0];

// The cast is safe: every name gets an entry.
export const redisPresets = Object.fromEntries(
  redisNames.map((name) => [name, table[name][1]]),
) as RedisSettings;

/** Settings whose values never appear in logs or error messages. */
export const secretNames: readonly RedisName[] = ['requirepass', 'tls-key-file-pass'];

/** Settings that hold paths. Relative paths start at `dir`, which is Redis' working directory. */
export const pathNames: readonly RedisName[] = [
  'unixsocket',
  'aclfile',
  'logfile',
  'pidfile',
  'tls-cert-file',
  'tls-key-file',
  'tls-ca-cert-file',
];
