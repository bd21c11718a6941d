/**
 * All that `piazza-server` is told at its start. Flags win over the environment, and that over the file.
 *
 *     directives ─► `sorting.ts` ─► Piazza's options ─► `resolve.ts` ─┐
 *                               └─► the settings of Redis ────────────┴─► a setup, or all complaints
 */
import { resolve, type Sources } from '../../common/config/resolve.ts';
import type { ServerConfig } from '../../common/config/schema.ts';
import { serverSettings } from '../../common/config/server-settings.ts';
import type { TlsRules } from '../../common/config/tls-settings.ts';
import type { DeclaredUsers } from '../../common/message/servers.ts';
import type { Hash } from '../../redis/users/rules.ts';
import { type Complaint, complaintAbout, type Directive } from './directives.ts';
import { pathNames, type RedisName, redisPresets, type RedisSettings } from './redis-settings.ts';
import { sort, type Sorted } from './sorting.ts';
import { tlsComplaints, tlsOf, tlsWarnings } from './tls.ts';
import { usersChangeOf } from './users.ts';

/** What both parts of a machine get from the settings of Redis, beside their options. */
export interface Additions {
  readonly tlsRules: TlsRules;
  readonly usersChange: DeclaredUsers | undefined;
  readonly hasRequirepass?: boolean;
  readonly logFile: string | undefined;
}

export interface Setup {
  /** `port` is the one that servers use and from which the others follow: `tls-port` if Redis would have no other. */
  readonly config: ServerConfig & Additions;
  /** Their paths are absolute. */
  readonly redis: RedisSettings;
  /** Where Redis would have its files: `dir` if one is given, or else the directory in which the program was started. */
  readonly workDir: string;
  /** Whether `port` is 0 in the sense of Redis: clients cannot use TCP without TLS. */
  readonly isPlainOff: boolean;
  /** With their values, some of which are passwords. */
  readonly passedOver: ReadonlyMap<string, string>;
  readonly warnings: readonly string[];
}

export interface Surroundings extends Pick<Sources, 'env' | 'exists' | 'file'> {
  readonly hash: Hash;
  /** Makes an absolute path, each part from the one before. */
  readonly pathOf: (...parts: readonly string[]) => string;
}

export function setupOf(
  directives: readonly (Directive | Complaint)[],
  around: Surroundings,
): Setup | { readonly complaints: readonly Complaint[] } {
  const sorted = sort(directives);
  const resolveWith = (more: Sources['commandLine']) =>
    resolve('piazza-server', { ...around, commandLine: { ...sorted.flags, ...more }, lines: sorted.lines });
  const given = resolveWith({});
  if (given.kind === 'complaints') return { complaints: [...sorted.complaints, ...given.complaints] };

  const { dir, port } = given.config;
  const workDir = around.pathOf(dir === serverSettings.dir.preset ? '.' : dir);
  const redis = redisSettingsOf(sorted, (path) => around.pathOf(workDir, path));
  const hasTls = redis['tls-port'] !== '0';
  const isPlainOff = port === 0 && (hasTls || redis.unixsocket !== '');
  const moved = isPlainOff ? resolveWith({ port: redis['tls-port'] }) : given;
  if (moved.kind === 'complaints') return moved;

  const users = usersOf(sorted, given.config, around.hash);
  const ofTls = { sorted, redis, config: given.config, env: around.env };
  const complaints = [...sorted.complaints, ...tlsComplaints(ofTls)];
  if (typeof users === 'string') return { complaints: [...complaints, users] };
  if (complaints.length > 0) return { complaints };
  const config = {
    ...moved.config,
    ...tlsOf(ofTls, isPlainOff),
    usersFile: redis.aclfile || given.config.usersFile,
    usersChange: users,
    hasRequirepass: redis.requirepass !== '',
    logFile: redis.logfile || undefined,
  };
  const warnings = [...given.warnings, ...warningsOf(redis), ...tlsWarnings(ofTls)];
  return { config, redis, workDir, isPlainOff, passedOver: sorted.passedOver, warnings };
}

function redisSettingsOf(sorted: Sorted, absolute: (path: string) => string): RedisSettings {
  const settings: Record<RedisName, string> = { ...redisPresets };
  for (const [name, { value }] of sorted.redis)
    settings[name] = value !== '' && pathNames.includes(name) ? absolute(value) : value;
  return settings;
}

function usersOf(sorted: Sorted, config: ServerConfig, hash: Hash): DeclaredUsers | Complaint | undefined {
  const lineOf = (name: RedisName): Directive | undefined => {
    const found = sorted.redis.get(name);
    return found?.value === '' ? undefined : found?.from;
  };
  const [user] = sorted.users;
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
    : usersChangeOf(sorted.redis.get('requirepass')?.value, sorted.users, hash);
}

const warningsOf = ({ aclfile, requirepass }: RedisSettings): readonly string[] => [
  ...(aclfile === '' || requirepass === ''
    ? []
    : [
        `requirepass is ignored beside an aclfile, as in Redis: give the user default its password in ${aclfile}`,
      ]),
];
