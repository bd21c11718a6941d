/**
 * Migrates a metadata log of an earlier format. Nothing else in a coordination server knows a format's number.
 *
 * Records are converted as they are read. The first commit of the next leader stores the converted head and settings
 * record together, so a crash leaves either the old format or the new one. Until then, the earlier release can still
 * use the directory (`election/migration-wait.ts`).
 */
import { DATABASES_PRESET } from '../redis/keyspace/database.ts';
import { SCRIPT_ERRORS_PRESET, type ScriptErrors } from '../common/script-errors.ts';
import type { Partition } from '../common/ids.ts';
import type { ClusterSettings, Configuration, SlaveRecord } from '../common/view.ts';
import { MEMBERS_MAX } from '../common/wire/configuration-check.ts';
import { checkFormat, FORMAT } from '../storage/format.ts';
import { holdersOf } from './reconfiguration/holders.ts';
import type { Intention } from './reconfiguration/situation.ts';
import type { Configured, KnownMachine, UsersFile } from './settings/machine-files.ts';
import { merged, usersOfFile } from './settings/merged-users.ts';
import { loginsOf } from './settings/users-edit.ts';

/** The metadata log's formats began one step before those of the slaves. */
const LOG_FORMAT = FORMAT + 1;

/** The status names the slaves' format, to which a cluster that has a leader is migrated. */
export const FORMAT_STATUS = { level: FORMAT };

/** Up to this format, the default of `--script-time-limit` was stored as if it had been given. */
const STORED_LIMIT = { ms: 5_000, lastFormat: 9 };

/** The server's options that stand in for settings which earlier formats do not record. */
export interface GivenSettings {
  readonly scriptErrors?: ScriptErrors | undefined;
  readonly scriptTimeLimitMs?: number | undefined;
}

type LaterSetting = 'databases' | 'scriptErrors';

interface StoredSettings
  extends Omit<ClusterSettings, LaterSetting>, Partial<Pick<ClusterSettings, LaterSetting>> {
  /** The names of `failureTimeoutMs` and `leaseMs` in earlier formats. */
  readonly windowMs?: number;
  readonly promiseMs?: number;
  /** The number of databases if it is above 256, up to format 16. */
  readonly manyDatabases?: number;
}

export interface StoredHead {
  /** Undefined in format 1. */
  readonly format?: number;
  readonly settings: StoredSettings;
}

export const withFormat = <Head extends StoredHead>(head: Head): Head => ({ ...head, format: LOG_FORMAT });

export const hasCurrentFormat = ({ format }: StoredHead): boolean => format === LOG_FORMAT;

/** @throws LaterFormat */
export function migratedSettings(
  { format = 1, settings }: StoredHead,
  given: GivenSettings,
): ClusterSettings {
  checkFormat(format, LOG_FORMAT);
  const { manyDatabases, scriptTimeLimitMs, windowMs, promiseMs, ...others } = settings;
  const isOldDefault =
    format <= STORED_LIMIT.lastFormat &&
    scriptTimeLimitMs === STORED_LIMIT.ms &&
    given.scriptTimeLimitMs === undefined;
  return {
    ...others,
    failureTimeoutMs: windowMs ?? settings.failureTimeoutMs,
    leaseMs: promiseMs ?? settings.leaseMs,
    databases: manyDatabases ?? settings.databases ?? DATABASES_PRESET,
    ...(scriptTimeLimitMs !== undefined && !isOldDefault && { scriptTimeLimitMs }),
    // Up to format 16, only `keep` was stored, whether `undo` was given or was the default.
    scriptErrors: settings.scriptErrors ?? given.scriptErrors ?? SCRIPT_ERRORS_PRESET,
  };
}

interface StoredSlaves {
  readonly slaves: readonly SlaveRecord[];
  readonly configurations: readonly Configuration[];
  readonly intentions: readonly (readonly [Partition, Intention])[];
}

/**
 * An earlier format may list more than `MEMBERS_MAX` slaves. Those without partitions are then `surplus`: the leader
 * removes them, and they register again if they are alive.
 */
export function listedSlavesOf({
  slaves,
  configurations,
  intentions,
}: StoredSlaves): Record<'slaves' | 'surplus', readonly SlaveRecord[]> {
  if (slaves.length <= MEMBERS_MAX) return { slaves, surplus: [] };
  const holders = holdersOf(configurations, new Map(intentions));
  return {
    slaves: slaves.filter(({ id }) => holders.has(id)),
    surplus: slaves.filter(({ id }) => !holders.has(id)),
  };
}

/** What formats up to 13 record of the servers' users files. */
interface Declarers {
  readonly servers: readonly (Pick<KnownMachine, 'store' | 'name' | 'start' | 'digest'> & {
    readonly isOverridden: boolean;
  })[];
  readonly configurations: readonly UsersFile[];
  readonly named: readonly string[];
  /** Passwords that do not count, although a file has them. */
  readonly retired: readonly string[];
  readonly outvoted?: readonly string[];
  /** The digests of the files at the time of the last command. */
  readonly overridden: readonly string[];
}

export interface StoredUsers {
  readonly version: number;
  readonly configured?: Configured | undefined;
  readonly declarers?: Declarers | undefined;
}

/**
 * Replaces `declarers` by `configured`. In an unfinished upgrade, 0.5 stored both, and a leader of 0.4 may have changed
 * only `declarers` afterwards. So a stored `configured` counts only if the two agree.
 */
export function migratedUsers<Users extends StoredUsers>({
  declarers,
  ...record
}: Users): Omit<Users, 'declarers'> {
  const { configured, version } = record;
  if (declarers === undefined) return record;
  const isCurrent = configured && JSON.stringify(declarersOf(configured)) === JSON.stringify(declarers);
  return isCurrent === true ? record : { ...record, configured: configuredOf(declarers, version) };
}

function declarersOf({ saved, named, machines, files }: Configured): Declarers {
  const valid = loginsOf(usersOfFile(saved));
  const logins = new Set(files.flatMap(({ declared }) => [...loginsOf(usersOfFile(declared))]));
  return {
    servers: machines.map(({ store, name, start, digest, predatesCommand }) => ({
      store,
      name,
      start,
      digest,
      isOverridden: predatesCommand,
    })),
    configurations: files,
    named,
    retired: [...logins].filter((login) => !valid.has(login)),
    overridden: machines.some((one) => one.predatesCommand) ? files.map(({ digest }) => digest) : [],
  };
}

function configuredOf(declarers: Declarers, version: number): Configured {
  const { servers, configurations: files, named, retired, outvoted = [] } = declarers;
  const saved = merged(
    files.map(({ declared }) => declared),
    new Set([...retired, ...outvoted]),
  );
  const valid = [...loginsOf(usersOfFile(saved))];
  const machines = servers.map(({ store, name, start, digest, isOverridden }) => {
    const file = files.find((one) => one.digest === digest);
    const has = loginsOf(usersOfFile(file?.declared));
    const lacks = valid.filter((login) => !has.has(login));
    return { store, name, start, digest, predatesCommand: isOverridden, lacks };
  });
  return { saved, savedAt: version, named, replaced: [], machines, files };
}
