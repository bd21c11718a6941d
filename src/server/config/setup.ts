/**
 * The complete startup configuration of `piazza-server`. Flags override the environment, which overrides the file.
 *
 *     directives ─► `classification.ts` ─► Piazza's options ─► `resolve.ts` ─┐
 *                               └─► the settings of Redis ────────────┴─► a setup, or all complaints
 */
import { resolve, type Sources } from '../../common/config/resolve.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
import { serverSettings } from '../../common/config/server-settings.ts';
import type { TlsRules } from '../../common/config/tls-settings.ts';
import type { DeclaredUsers } from '../../common/message/servers.ts';
import type { Renames } from '../../redis/commands/command-names.ts';
import type { Hash, RuleOptions } from '../../redis/acl/rules.ts';
import { announcedOf, announcedPortOf, announcingWarnings } from './announcing.ts';
import { type Complaint, complaintAbout, type Directive } from './directives.ts';
import { withEquivalents } from './equivalents.ts';
import { pathNames, type RedisName, redisPresets, type RedisSettings } from './redis-settings.ts';
import { renamesOf } from './renames.ts';
import { classify, type Classified } from './classification.ts';
import { tlsComplaints, tlsOf, tlsWarnings } from './tls.ts';
import { usersChangeOf } from './users.ts';
import { redis8OriginOf } from './redis-8.ts';

/** What the slave and the coordination server get from Redis' settings, in addition to their options. */
export interface Additions {
  readonly tlsRules: TlsRules;
  readonly usersChange: DeclaredUsers | undefined;
  readonly hasRequirepass?: boolean;
  readonly renames?: Renames;
  readonly hasAllChannels?: boolean;
  readonly logFile: string | undefined;
  /** What shows that this server takes the place of a Redis 8, if anything does. */
  readonly redis8Origin?: string | undefined;
  /** The port at which cluster clients reach this machine through NAT. */
  readonly announcedPort?: number | undefined;
}

export interface Setup {
  /**
   * Piazza's options. `port` is the port that other servers connect to, and from which the other ports are derived. It
   * equals `tls-port` if plain TCP is off.
   */
  readonly config: ServerConfig & Additions;
  /** Redis' settings, with absolute paths. */
  readonly redis: RedisSettings;
  /** Where Redis would have its files: `dir` if one is given, or else the directory in which the program was started. */
  readonly workDir: string;
  /** Whether `port` is 0 in the sense of Redis: clients cannot use TCP without TLS. */
  readonly isPlainOff: boolean;
  readonly hasSaveLine: boolean;
  /** The ignored directives with their values, some of which are passwords. */
  readonly passedOver: ReadonlyMap<string, string>;
  readonly tuned: Readonly<Classified['tuned']>;
  readonly warnings: readonly string[];
}

export interface SetupDeps extends Pick<Sources, 'env' | 'exists' | 'file'> {
  readonly hash: Hash;
  /** Whether this machine has the address. By default, only loopback addresses count. */
  readonly isOwnAddress?: (host: string) => boolean;
  /** Resolves the parts into an absolute path, like `path.resolve`. */
  readonly pathOf: (...parts: readonly string[]) => string;
}

export function setupOf(
  directives: readonly (Directive | Complaint)[],
  deps: SetupDeps,
): Setup | { readonly complaints: readonly Complaint[] } {
  const classified = classify(withEquivalents(directives));
  const resolveWith = (more: Sources['commandLine']) =>
    resolve('piazza-server', {
      ...deps,
      commandLine: { ...classified.flags, ...more },
      lines: classified.lines,
    });
  const given = resolveWith({});
  if (given.kind === 'complaints') return { complaints: [...classified.complaints, ...given.complaints] };

  const { dir, port } = given.config;
  const workDir = deps.pathOf(dir === serverSettings.dir.preset ? '.' : dir);
  const redis = redisSettingsOf(classified, (path) => deps.pathOf(workDir, path));
  const hasTls = redis['tls-port'] !== '0';
  const isPlainOff = port === 0 && (hasTls || redis.unixsocket !== '');
  const { complaints: unannounced, ...announced } = announcedOf(redis, given.config, deps.isOwnAddress);
  const moved = resolveWith({ ...announced, ...(isPlainOff && { port: redis['tls-port'] }) });
  if (moved.kind === 'complaints') return moved;

  const hasAllChannels = redis['acl-pubsub-default'] === 'allchannels';
  const users = usersOf(classified, given.config, { hash: deps.hash, hasAllChannels });
  const ofTls = { classified, redis, config: given.config, env: deps.env };
  const complaints = [...classified.complaints, ...tlsComplaints(ofTls), ...unannounced];
  if (typeof users === 'string') return { complaints: [...complaints, users] };
  const renames = renamesOf(classified.renames);
  if (typeof renames === 'string') return { complaints: [...complaints, renames] };
  if (complaints.length > 0) return { complaints };
  const config = {
    ...moved.config,
    ...tlsOf(ofTls, isPlainOff),
    partitions: partitionsOf(moved.config, redis),
    usersFile: redis.aclfile || given.config.usersFile,
    usersChange: users,
    renames,
    hasAllChannels,
    hasRequirepass: redis.requirepass !== '',
    logFile: redis.logfile || undefined,
    redis8Origin: redis8OriginOf(directives),
    announcedPort: announcedPortOf(redis, given.config),
  };
  const warnings = [
    ...given.warnings,
    ...classified.warnings,
    ...warningsOf(redis, config),
    ...tlsWarnings(ofTls),
    ...announcingWarnings(redis, config),
  ];
  const { passedOver, tuned } = classified;
  const hasSaveLine = classified.redis.has('save');
  return { config, redis, workDir, isPlainOff, hasSaveLine, passedOver, tuned, warnings };
}

/** `cluster-enabled yes` asks for a ring, and leaves its number of partitions open, as `coordination-server` does. */
const partitionsOf = ({ partitions }: ServerConfig, redis: RedisSettings): number | undefined =>
  partitions ?? (redis['cluster-enabled'] === 'yes' ? undefined : 1);

function redisSettingsOf(classified: Classified, absolute: (path: string) => string): RedisSettings {
  const settings: Record<RedisName, string> = { ...redisPresets };
  for (const [name, { value }] of classified.redis)
    settings[name] = value !== '' && pathNames.includes(name) ? absolute(value) : value;
  return settings;
}

function usersOf(
  classified: Classified,
  config: ServerConfig,
  reading: RuleOptions,
): DeclaredUsers | Complaint | undefined {
  const lineOf = (name: RedisName): Directive | undefined => {
    const found = classified.redis.get(name);
    return found?.value === '' ? undefined : found?.from;
  };
  const [user] = classified.users;
  const aclfile = lineOf('aclfile');
  if (user && aclfile)
    return complaintAbout(user, 'users are defined either here or in an aclfile, not in both');
  const from = user ?? aclfile ?? lineOf('requirepass');
  const hasOwn = [config.password, config.passwordFile, config.usersFile].some(
    (given) => given !== undefined,
  );
  if (from && hasOwn)
    return complaintAbout(from, 'cannot be combined with --password, --password-file or --users-file');
  return aclfile || hasOwn
    ? undefined
    : usersChangeOf(classified.redis.get('requirepass')?.value, classified.users, reading);
}

const WHOLE_CLUSTER =
  'cluster-enabled: this machine is a whole cluster with all slots. For several nodes, start all with the same --servers';

const warningsOf = (
  { aclfile, requirepass, ...redis }: RedisSettings,
  { servers, minCopies }: ServerConfig,
): readonly string[] => [
  ...(redis['cluster-enabled'] === 'yes' && servers.length === 0 ? [WHOLE_CLUSTER] : []),
  ...(minCopies > Math.max(1, servers.length)
    ? [
        `writes get NOREPLICAS until --servers names ${minCopies} machines, or min-replicas-to-write is lowered`,
      ]
    : []),
  ...(aclfile === '' || requirepass === ''
    ? []
    : [
        `requirepass is ignored beside an aclfile, as in Redis: give the user default its password in ${aclfile}`,
      ]),
];

/**
 * Disables dumps if there is neither a `save` line nor existing Redis data files. Redis' default save points thus keep
 * an existing dump fresh, but never create one: the store already persists all data, and a dump may be large.
 */
export const withSavePoints = (setup: Setup, hasFiles: boolean): Setup =>
  setup.hasSaveLine || hasFiles ? setup : { ...setup, redis: { ...setup.redis, save: '' } };
