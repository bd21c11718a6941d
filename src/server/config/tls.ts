/**
 * Translates Redis' `tls-…` directives into Piazza's TLS options.
 *
 * Invariant: a line that demands encryption or a certificate is either obeyed or reported as an error.
 */
import type { ServerConfig } from '../../common/config/schema.ts';
import type { TlsRules } from '../../common/config/tls-settings.ts';
import { type Complaint, complaintAbout, type Directive } from './directives.ts';
import type { RedisName, RedisSettings } from './redis-settings.ts';
import type { Classified } from './classification.ts';

export interface Given {
  readonly classified: Classified;
  readonly redis: RedisSettings;
  readonly config: ServerConfig;
  readonly env: Readonly<Record<string, string | undefined>>;
}

export function tlsOf(
  given: Given,
  isPlainOff: boolean,
): Partial<ServerConfig> & { readonly tlsRules: TlsRules } {
  const { redis } = given;
  const tlsClientCa = clientCaOf(given);
  const tlsRules = {
    passphrase: redis['tls-key-file-pass'] || undefined,
    protocols: redis['tls-protocols'] || undefined,
    ciphers: redis['tls-ciphers'] || undefined,
    ciphersuites: redis['tls-ciphersuites'] || undefined,
  };
  if (redis['tls-port'] === '0')
    return { tlsClientCa, tlsRules: { ...tlsRules, isForServersOnly: isPlainOff } };
  return {
    tlsCert: redis['tls-cert-file'],
    tlsKey: redis['tls-key-file'],
    tlsOnly: isPlainOff ? 'yes' : 'no',
    tlsClientCa,
    tlsRules,
  };
}

/**
 * The CA file for client certificates, if clients need one. As in Redis, they do by default. `tls-auth-clients
 * optional` is treated like `no`, since it admits clients without a certificate.
 */
function clientCaOf({ redis, config }: Given): string | undefined {
  const isDemanded = hasTls(redis, config) && redis['tls-auth-clients'] === 'yes';
  return (isDemanded && redis['tls-ca-cert-file']) || config.tlsClientCa;
}

const hasTls = (redis: RedisSettings, { tlsCert }: ServerConfig): boolean =>
  redis['tls-port'] !== '0' || tlsCert !== undefined;

export const tlsComplaints = (given: Given): readonly Complaint[] => [
  ...(given.redis['tls-port'] === '0' ? demandComplaints(given) : portComplaints(given)),
  ...linkComplaints(given),
  ...authorityComplaints(given),
];

function authorityComplaints(given: Given): readonly Complaint[] {
  const own = given.config.tlsClientCa;
  const from = given.classified.redis.get('tls-ca-cert-file')?.from;
  const isReplaced = own !== undefined && from !== undefined && clientCaOf(given) !== own;
  return isReplaced
    ? [complaintAbout(from, 'names another file than --tls-client-ca: remove one of the two')]
    : [];
}

function demandComplaints(given: Given): readonly Complaint[] {
  const demand = demandOf(given, 'tls-auth-clients');
  if (demand === undefined) return [];
  if (!hasTls(given.redis, given.config))
    return [complaintAbout(demand, 'protects nothing without TLS: add tls-port, or remove the line')];
  return clientCaOf(given) === undefined ? [complaintAbout(demand, 'needs tls-ca-cert-file')] : [];
}

function portComplaints({ classified, redis, config, env }: Given): readonly Complaint[] {
  const from = classified.redis.get('tls-port')?.from;
  const lacks = (name: RedisName): boolean => redis[name] === '';
  const tlsOnly = classified.flags['tls-only'] ?? env['PIAZZA_TLS_ONLY'] ?? classified.lines.get('tls-only');
  return [
    redis['tls-port'] === `${config.port}` && 'must differ from port, which may be 0',
    (lacks('tls-cert-file') || lacks('tls-key-file')) && 'needs tls-cert-file and tls-key-file',
    lacks('tls-ca-cert-file') &&
      redis['tls-auth-clients'] === 'yes' &&
      'needs tls-ca-cert-file, or tls-auth-clients no',
    tlsOnly !== undefined &&
      config.tlsOnly === 'yes' &&
      config.port !== 0 &&
      'port would still accept plain text, which tls-only forbids: add port 0',
  ].flatMap((why) => (why === false || from === undefined ? [] : [complaintAbout(from, why)]));
}

/** Links between servers are encrypted with the shared secret, so `tls-replication` and `tls-cluster` require one. */
function linkComplaints(given: Given): readonly Complaint[] {
  const { servers, secretFile } = given.config;
  if (servers.length === 0 || secretFile !== undefined) return [];
  return [demandOf(given, 'tls-replication'), demandOf(given, 'tls-cluster')].flatMap((demand) =>
    demand === undefined ? [] : [complaintAbout(demand, 'needs the same --secret-file at all machines')],
  );
}

/** The directive with this name, if it is explicitly set to `yes`. */
function demandOf({ classified }: Given, name: RedisName): Directive | undefined {
  const line = classified.redis.get(name);
  return line?.value === 'yes' ? line.from : undefined;
}

export const tlsWarnings = ({ redis, config }: Given): readonly string[] =>
  redis['tls-cert-file'] === '' || hasTls(redis, config)
    ? []
    : ['tls-cert-file has no effect without tls-port, as in Redis: clients use plain text'];
