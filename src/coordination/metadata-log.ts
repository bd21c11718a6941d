/**
 * The record format of the metadata log: the cluster state that must be durable before it is announced.
 *
 *     m              the head: format, cluster id, settings, last assigned epoch, failed stores
 *     p │ u16        a partition: its epoch and members, any pending change ("intention", N1), removed members (N6)
 *     s │ id         a slave: its store, its last start, its addresses
 *     e │ u48        an event, by its number; only the newest are kept
 *     b              when the last backup finished
 *     a              the progress of `piazza-archive`
 *     h              the secret from which the keys of heartbeats are derived
 *     u              ACL users, function libraries, `maxmemory`, saved settings, the version of Redis and migration state
 *
 * Each record has a checksum. Only one coordination server at a time can open a metadata log: the directory is locked.
 */
import type { DumpLoad } from '../common/dump-load.ts';
import { epoch, type Epoch, type Partition, type SlaveId, type StoreId } from '../common/ids.ts';
import type { ClusterEvent } from '../common/message/admin.ts';
import type { ArchiveStatus } from '../common/message/archive.ts';
import type { Change, OrderedStore } from '../common/store/ordered-store.ts';
import { seal, unseal } from '../common/store/sealed.ts';
import type { ClusterSettings, Configuration, SlaveRecord } from '../common/view.ts';
import type { Maxmemory } from '../common/maxmemory.ts';
import type { Move } from '../common/move.ts';
import {
  type GivenSettings,
  hasCurrentFormat,
  migratedSettings,
  migratedUsers,
  type StoredHead,
  withFormat,
} from './metadata-log-migration.ts';
import type { Removals } from './reconfiguration/removals.ts';
import type { Intention } from './reconfiguration/situation.ts';
import type { Configured } from './settings/machine-files.ts';
import type { EpochHistory, LostEpochs } from '../common/metadata-log/forced-quorum.ts';
import type { ToSlave } from '../common/message/control.ts';
import type { RedisVersion } from '../common/redis-version.ts';
import type { SavedSettings } from '../common/saved-settings.ts';

export interface ClusterMetadata {
  readonly clusterId: string;
  readonly settings: ClusterSettings;
  readonly lastNumber: Epoch;
  /**
   * The ranges of epochs that `force-quorum` has skipped, because the lost majority of voters may have used them (J13).
   */
  readonly lostEpochs?: readonly LostEpochs[] | undefined;
  readonly failedStores: readonly StoreId[];
  /** This server's name, if there are several. Not stored. */
  readonly server?: string;
  /** The slave in the previous leader's process, if that leader has fallen silent. Not stored. */
  readonly silent?: SlaveId | undefined;
  readonly slaves: readonly SlaveRecord[];
  readonly configurations: readonly Configuration[];
  readonly intentions: readonly (readonly [Partition, Intention])[];
  readonly removals?: readonly (readonly [Partition, Removals])[];
  /** The cluster's recent events, oldest first and numbered without gaps. */
  readonly events: readonly ClusterEvent[];
  /**
   * The secret from which heartbeat keys are derived, in hex. Undefined in metadata logs from before heartbeats were
   * signed.
   */
  readonly heartbeatSecret?: string;
  /** The ACL users and other cluster-wide settings. Undefined while they all still have their initial values. */
  readonly users?: UsersRecord;
  /** When the last backup finished, in milliseconds since 1970. Undefined if there has been no backup. */
  readonly lastBackupAt?: number;
  readonly archive?: ArchiveStatus;
}

export interface AskedMaxmemory extends Maxmemory {
  /** For each option, the `UsersRecord.version` at which it last took effect. Earlier releases did not store this. */
  readonly askedAt?: Readonly<Partial<Record<keyof Maxmemory, number>>>;
}

export interface UsersRecord {
  readonly version: number;
  readonly lines: readonly string[];
  /** The source code of the function libraries, one character per byte. Absent if there are no libraries. */
  readonly libraries?: readonly string[] | undefined;
  /** The progress of loading a Redis dump. Absent if no machine has found a dump. */
  readonly dump?: DumpLoad | undefined;
  /** The `maxmemory` in force, and the last value given in a server's options. Each is absent if it was never set. */
  readonly maxmemory?: Maxmemory | undefined;
  readonly maxmemoryOptions?: AskedMaxmemory | undefined;
  /** The version of Redis that clients are told. Absent if nothing has asked for one. */
  readonly redisVersion?: RedisVersion | undefined;
  /** What CONFIG REWRITE has saved. Absent in a cluster of `piazza-server`s, which have files for that. */
  readonly settings?: SavedSettings | undefined;
  /** The current or last move: a live migration of data from or to Redis. */
  readonly move?: Move | undefined;
  /** The cluster's configuration of users, and each server's last file. */
  readonly configured?: Configured | undefined;
}

/** The message that distributes the record. It omits the servers' files, which only the leader needs. */
export const usersMessageOf = ({ configured: _, ...record }: UsersRecord): ToSlave => ({
  kind: 'users',
  ...record,
});

type Head = Pick<ClusterMetadata, 'clusterId' | 'settings' | 'lastNumber' | 'lostEpochs' | 'failedStores'>;

interface PartitionRecord {
  readonly configuration: Configuration;
  readonly intention?: Intention | undefined;
  readonly removals?: Removals | undefined;
}

/** What to do when the metadata log in the coordination server's directory cannot be used. */
export const OTHER_REPLICAS =
  'Start this server with an empty directory, and it recovers the metadata log from the other voters. With piazza-server, move only its folder "coordination" aside, and keep the rest. If too few voters are left, use piazza-client force-quorum; if there are none, restore a backup into a new cluster. Never put an old version of the directory back';

const HEAD_KEY = Buffer.from('m');
const partitionKey = (partition: Partition | number): Buffer =>
  Buffer.from([0x70, partition >> 8, partition & 0xff]);
const slaveKey = (id: SlaveId): Buffer => Buffer.from(`s${id}`);

const SECRET_KEY = Buffer.from('h');
const USERS_KEY = Buffer.from('u');
const BACKUP_KEY = Buffer.from('b');
const ARCHIVE_KEY = Buffer.from('a');

const EVENT_MARK = 0x65;
const EVENT_KEY_BYTES = 7;

function eventKey(number: number): Buffer {
  const key = Buffer.alloc(EVENT_KEY_BYTES, EVENT_MARK);
  key.writeUIntBE(number, 1, EVENT_KEY_BYTES - 1);
  return key;
}

const UNFOUNDED: Configuration = { epoch: epoch(0), members: [], ownerNonce: '' };

/** The metadata of a new cluster. */
export const newMetadata = (clusterId: string, settings: ClusterSettings): ClusterMetadata => ({
  clusterId,
  settings,
  lastNumber: epoch(0),
  failedStores: [],
  slaves: [],
  configurations: Array.from({ length: settings.partitions }, () => UNFOUNDED),
  intentions: [],
  events: [],
});

/** Far above the number of slaves or events that a metadata log can hold. */
const LIMIT = { records: 65_536, bytes: 1 << 28 };

/** The cluster id in the metadata log, or undefined if the store is empty. Reads only the head record. */
export const clusterIn = (store: OrderedStore): string | undefined => headIn(store)?.clusterId;

export function formatIn(store: OrderedStore): 'current' | 'earlier' | 'none' {
  const head = headIn(store);
  if (head === undefined) return 'none';
  return hasCurrentFormat(head) ? 'current' : 'earlier';
}

export function historyIn(store: OrderedStore): EpochHistory | undefined {
  const head = headIn(store);
  return head && { last: head.lastNumber, lost: head.lostEpochs ?? [] };
}

function headIn(store: OrderedStore): (Omit<Head, 'settings'> & StoredHead) | undefined {
  const bytes = store.get(HEAD_KEY);
  return bytes && (unseal(bytes, 'the head of the metadata log') as Omit<Head, 'settings'> & StoredHead);
}

/**
 * What the store holds, migrated if it has an earlier format; undefined if it is empty. Throws `BrokenStore` if a
 * record does not match its checksum, and `LaterFormat`.
 */
export function readMetadata(store: OrderedStore, given: GivenSettings = {}): ClusterMetadata | undefined {
  const head = headIn(store);
  if (head === undefined) return undefined;
  const settings = migratedSettings(head, given);
  const slaves = store
    .range(Buffer.from('s'), Buffer.from('t'), LIMIT)
    .map(({ key, value }) => unseal(value, `slave ${key.toString()} in the metadata log`) as SlaveRecord);
  const events = store
    .range(Buffer.from('e'), Buffer.from('f'), LIMIT)
    .map(({ value }) => unseal(value, 'an event in the metadata log') as ClusterEvent);
  const secret = store.get(SECRET_KEY);
  const users = store.get(USERS_KEY);
  const backup = store.get(BACKUP_KEY);
  const archive = store.get(ARCHIVE_KEY);
  return {
    ...headOf({ ...head, settings }),
    slaves,
    ...partitionsIn(store, head.settings.partitions),
    events,
    ...(secret && { heartbeatSecret: unseal(secret, 'the secret for heartbeats') as string }),
    ...(users && { users: migratedUsers(unseal(users, 'the users') as UsersRecord) }),
    ...(backup && { lastBackupAt: unseal(backup, 'the time of the last backup') as number }),
    ...(archive && { archive: unseal(archive, 'the status of the archive') as ArchiveStatus }),
  };
}

function partitionsIn(
  store: OrderedStore,
  count: number,
): Pick<ClusterMetadata, 'configurations' | 'intentions' | 'removals'> {
  const configurations: Configuration[] = [];
  const intentions: (readonly [Partition, Intention])[] = [];
  const removals: (readonly [Partition, Removals])[] = [];
  for (let index = 0; index < count; index += 1) {
    const bytes = store.get(partitionKey(index));
    const record: PartitionRecord =
      bytes === undefined
        ? { configuration: UNFOUNDED }
        : (unseal(bytes, `partition ${index} in the metadata log`) as PartitionRecord);
    const partition = index as Partition; // Below `partitions`.
    configurations.push(record.configuration);
    if (record.intention !== undefined) intentions.push([partition, record.intention]);
    if (record.removals !== undefined) removals.push([partition, record.removals]);
  }
  return { configurations, intentions, ...(removals.length > 0 && { removals }) };
}

const headOf = ({ clusterId, settings, lastNumber, lostEpochs, failedStores }: Head): Head => ({
  clusterId,
  settings,
  lastNumber,
  ...(lostEpochs && { lostEpochs }),
  failedStores,
});

export const headChange = (head: Head): Change => ({
  kind: 'put',
  key: HEAD_KEY,
  value: seal(withFormat(headOf(head))),
});

export const secretChange = (secret: string): Change => ({
  kind: 'put',
  key: SECRET_KEY,
  value: seal(secret),
});

export const usersChange = (record: UsersRecord): Change => ({
  kind: 'put',
  key: USERS_KEY,
  value: seal(record),
});

export const backupChange = (at: number): Change => ({ kind: 'put', key: BACKUP_KEY, value: seal(at) });

export const archiveChange = (archive: ArchiveStatus | undefined): Change =>
  archive === undefined
    ? { kind: 'delete', key: ARCHIVE_KEY }
    : { kind: 'put', key: ARCHIVE_KEY, value: seal(archive) };

export const partitionChange = (partition: Partition, record: PartitionRecord): Change => ({
  kind: 'put',
  key: partitionKey(partition),
  value: seal(record),
});

export const slaveGone = (id: SlaveId): Change => ({ kind: 'delete', key: slaveKey(id) });

export const slaveChange = (record: SlaveRecord): Change => ({
  kind: 'put',
  key: slaveKey(record.id),
  value: seal(record),
});

export const eventChange = (event: ClusterEvent): Change => ({
  kind: 'put',
  key: eventKey(event.number),
  value: seal(event),
});

export const eventRemoval = (number: number): Change => ({ kind: 'delete', key: eventKey(number) });
