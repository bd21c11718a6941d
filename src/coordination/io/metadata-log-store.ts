/**
 * Opens the directory of the metadata log, and derives from its contents the metadata with which this server starts.
 *
 *     directory ─► store ─┬─ a metadata log  the existing cluster, with this server's options applied
 *                         ├─ empty           the log is fetched from a replica, or else a cluster is created
 *                         ├─ damaged         set aside, if there are other servers
 *                         └─ anything else   refused, with a message that says what to do
 *
 * Commits are always fsynced, whatever the slaves' `--durability`. The record format is in `metadata-log.ts`.
 */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';

import type { CoordinationConfig } from '../../common/config/schema.ts';
import { wallNow } from '../../common/io/clock.ts';
import { invariant } from '../../common/invariant.ts';
import {
  METADATA_LOG_CHECK_MS,
  type OwnDirectory,
  takeDirectory,
} from '../../common/metadata-log/io/own-directory.ts';
import { Voter, VOTER_KEYS } from '../../common/metadata-log/voter.ts';
import type { DurableStore } from '../../storage/io/durable-store.ts';
import { openDiskStore } from '../../storage/io/disk-store.ts';
import {
  deleteSetAside,
  finishSettingAside,
  hasSetAside,
  isDamage,
  setAside,
} from '../../storage/integrity/io/set-aside.ts';
import { type Change, type OrderedStore, StoreFailure } from '../../common/store/ordered-store.ts';
import { PARTITIONS_PRESET } from '../../common/partition-count.ts';
import { type Replication, REPLICATIONS } from '../../common/replication.ts';
import { SCRIPT_ERRORS_PRESET } from '../../common/script-errors.ts';
import { BrokenStore, LaterFormat } from '../../common/store/sealed.ts';
import { replicasFor, wantsTwoMachines } from '../../common/config/redundancy-settings.ts';
import { type ClusterSettings, isSymmetric, withSlotRules } from '../../common/view.ts';
import { type MaxmemoryEdit, maxmemoryOf } from '../../common/maxmemory.ts';
import { withMaxmemoryOptions } from '../settings/maxmemory.ts';
import {
  headChange,
  type ClusterMetadata,
  newMetadata,
  OTHER_REPLICAS,
  readMetadata,
  secretChange,
  usersChange,
  type UsersRecord,
} from '../metadata-log.ts';
import type { GivenSettings } from '../metadata-log-migration.ts';
import { beyondAllVersions, beyondLostEpochs } from '../election/forced-metadata.ts';
import { withMembersMin } from '../membership/members-minimum.ts';
import { slotRulesOfStart } from '../settings/slot-rules.ts';
import { type VersionOptions, withRedisVersion } from '../settings/redis-version.ts';

/** 32 hex digits: enough for two clusters never to have the same id. */
const CLUSTER_ID_BYTES = 16;
const SECRET_BYTES = 32;

/**
 * The size of a file (segment) of the metadata log's write-ahead log. A segment's disk space is allocated in advance,
 * so failovers can still be recorded in it after the disk fills up. This size fits updates to a thousand partitions.
 */
const SEGMENT_BYTES = 1_048_576;

/** The metadata log cannot be opened. The message tells the user what to do. */
class MetadataLogError extends Error {
  override readonly name = 'MetadataLogError';
}

export interface MetadataLogOptions {
  readonly dir: string;
  /**
   * Whether there are other coordination servers. If so, a damaged metadata log is moved aside, and this server rejoins
   * as a new, empty replica of the metadata log (J5).
   */
  readonly hasOthers: boolean;
  readonly warn: (text: string) => void;
  /** Called if the store fails later, while it is in use. The server must stop. `line` says what to do. */
  readonly onFailure: (line: string) => void;
}

export interface MetadataLogDirectory {
  readonly store: DurableStore;
  readonly own: OwnDirectory;
  readonly voter: Voter;
  /** Whether a damaged metadata log was set aside in this directory, which proves that a cluster has existed. */
  readonly hasLostMetadataLog: boolean;
}

/**
 * The log position assumed for a metadata log that was never replicated: its whole content counts as the first change.
 */
const FIRST = { term: 0, number: 1 };

/** Rejects with a `MetadataLogError` if the directory is in use, unwritable, damaged, or holds something else. */
export async function openMetadataLog(options: MetadataLogOptions): Promise<MetadataLogDirectory> {
  const dir = resolve(options.dir);
  finishSettingAside(dir);
  try {
    return await openAt(dir, options);
  } catch (error) {
    const cause = causeOf(error);
    if (!options.hasOthers || !isDamage(cause)) throw readable(error, dir);
    options.warn(
      `the metadata log in ${dir} is damaged (${cause.message}). It was moved to ${setAside(dir)}, ` +
        'and this server recovers it from the other voters',
    );
    // An outdated metadata log must never be used again (I2).
    await deleteSetAside(dir, 1);
    return openAt(dir, options);
  }
}

const causeOf = (error: unknown): unknown => (error instanceof MetadataLogError ? error.cause : error);

async function openAt(dir: string, options: MetadataLogOptions): Promise<MetadataLogDirectory> {
  const store = openStore(dir, options);
  try {
    const found = metadataIn(store, dir);
    const own = await takeDirectory(store);
    const before = found && { at: FIRST, lists: [[own.store]], isWhole: true };
    return { store, own, voter: new Voter(own.store, store, before), hasLostMetadataLog: hasSetAside(dir) };
  } catch (error) {
    if (options.hasOthers && isDamage(causeOf(error))) await store.close();
    throw error;
  }
}

/** Metadata that has the secret for signing heartbeats. */
export type InitialMetadata = ClusterMetadata & { readonly heartbeatSecret: string };

/** The stored metadata `known`, with this server's options applied. `known` is undefined for a new cluster. */
export function initialMetadataOf(
  known: ClusterMetadata | undefined,
  config: CoordinationConfig & VersionOptions,
  deps: InitialMetadataDeps,
): InitialMetadata {
  const { areOptionsNew, isForced, warn } = deps;
  const wanted = clusterSettingsOf(config, known);
  if (known !== undefined) warnOfFixed(known.settings, wanted, warn);
  const current =
    known === undefined
      ? newMetadata(randomBytes(CLUSTER_ID_BYTES).toString('hex'), wanted)
      : areOptionsNew
        ? withSettings(known, wanted)
        : known;
  const users = recordOfStart(known, config, deps);
  const heartbeatSecret = known?.heartbeatSecret ?? randomBytes(SECRET_BYTES).toString('hex');
  const isMet = keepsMembersMin(known, isForced);
  // Normally the options override the stored settings only if they were edited. But when a single-server cluster has
  // grown, the replica count always comes from the options: this leader may be a newly added server, whose options were
  // never edited (J14).
  const hasGrown = current.settings.replicas === 1 && isSymmetric(config);
  const replicas = hasGrown ? wanted.replicas : current.settings.replicas;
  const ruled = withSlotRules(current.settings, slotRulesOfStart(known?.settings, config, warn));
  const redundant = withRedundancy({ ...ruled, replicas }, known?.settings, {
    config,
    areOptionsNew,
    isForced,
  });
  const settings = withMembersMin(redundant, { wanted: config.membersMin, isMet });
  const started = isForced ? beyondLostEpochs(current, wallNow()) : current;
  return { ...started, settings, heartbeatSecret, ...(users && { users }) };
}

function recordOfStart(
  known: ClusterMetadata | undefined,
  config: CoordinationConfig & VersionOptions,
  { areOptionsNew, edit, isForced }: InitialMetadataDeps,
): UsersRecord | undefined {
  // A new cluster always takes `maxmemory` from the options. An existing cluster does so only if they were edited.
  const asked = known === undefined ? maxmemoryOf(config) : edit;
  const bounded = asked === undefined ? known?.users : withMaxmemoryOptions(known?.users, asked);
  const kept = withRedisVersion(bounded, config, { isNewCluster: known === undefined, areOptionsNew });
  return isForced ? beyondAllVersions(kept, wallNow()) : kept;
}

/** Keeps what the machines have raised (F12), unless edited options (J14) or a forced quorum (F9) say otherwise. */
function withRedundancy(
  { machinesMin: _, ...settings }: ClusterSettings,
  stored: ClusterSettings | undefined,
  {
    config,
    areOptionsNew,
    isForced,
  }: { readonly config: CoordinationConfig } & Pick<InitialMetadataDeps, 'areOptionsNew' | 'isForced'>,
): ClusterSettings {
  const isApplied = stored === undefined || areOptionsNew;
  const replicated = isApplied && config.replicas === 0 ? withDefaultReplicas(settings, stored) : settings;
  const isMinKept = !isForced && (!isApplied || wantsTwoMachines(config));
  const machinesMin = isMinKept ? stored?.machinesMin : undefined;
  return machinesMin === undefined ? replicated : { ...replicated, machinesMin };
}

/** Without `--replicas`, a new cluster follows its machines. Any other keeps its `stored` number, unless that is 1 (F12). */
function withDefaultReplicas(
  settings: ClusterSettings,
  stored: ClusterSettings | undefined,
): ClusterSettings {
  if (stored === undefined || stored.replicas === 1)
    return { ...settings, replicas: replicasFor(settings, 1), followsMachines: true };
  const replicas = stored.replicas === 0 ? 0 : Math.max(stored.replicas, settings.minCopies);
  return { ...settings, replicas, ...(stored.followsMachines === true && { followsMachines: true }) };
}

const keepsMembersMin = (known: ClusterMetadata | undefined, isForced: boolean): boolean =>
  known === undefined || (isSymmetric(known.settings) && !isForced);

interface InitialMetadataDeps {
  /**
   * Whether this server's options differ from those of its previous start. Only changed options alter the cluster's
   * settings; a mere change of leader does not (J14).
   */
  readonly areOptionsNew: boolean;
  /** A change to the `maxmemory` options that no leader has applied since this server started (M8). */
  readonly edit?: MaxmemoryEdit | undefined;
  /** An operator has forced the quorum (J13). */
  readonly isForced: boolean;
  readonly warn: (text: string) => void;
}

/** The records that this server writes when it begins to lead. */
export const changesOfStart = (metadata: InitialMetadata): readonly Change[] => [
  headChange(metadata),
  secretChange(metadata.heartbeatSecret),
  ...(metadata.users === undefined ? [] : [usersChange(metadata.users)]),
];

function openStore(
  dir: string,
  { warn, onFailure }: Pick<MetadataLogOptions, 'warn' | 'onFailure'>,
): DurableStore {
  try {
    return openDiskStore({
      dir,
      durability: 'fsync',
      segmentBytes: SEGMENT_BYTES,
      isReserved: true,
      checkEveryMs: METADATA_LOG_CHECK_MS,
      onDamage: (why) => warn(`the metadata log in ${dir}: ${why}. Check the disk`),
      onFull: (isFull) =>
        warn(
          isFull
            ? `the disk of ${dir} is full, and its reserve is used up: the cluster does not heal until there is space`
            : `the disk of ${dir} has space again`,
        ),
      onFailure: ({ message }) =>
        onFailure(
          `${message}: the coordination server cannot run without its metadata log. Check the disk of ${dir}, then start it again`,
        ),
    });
  } catch (error) {
    throw readable(error, dir);
  }
}

/** Reads the metadata log. Returns undefined if the store has none yet. */
export function metadataIn(
  store: OrderedStore,
  dir: string,
  given?: GivenSettings,
): ClusterMetadata | undefined {
  try {
    const metadata = readMetadata(store, given);
    if (metadata === undefined && !isEmpty(store)) {
      throw new MetadataLogError(
        `${dir} holds something other than the metadata log of a cluster: choose another directory with --dir`,
      );
    }
    return metadata;
  } catch (error) {
    throw readable(error, dir);
  }
}

/** Whether the store is empty, apart from the identity and election records that exist even without a metadata log. */
const isEmpty = (store: OrderedStore): boolean =>
  store
    .range(Buffer.from([0]), Buffer.from([0xff]), { records: VOTER_KEYS.length + 1, bytes: Infinity })
    .every(({ key }) => VOTER_KEYS.some((own) => own.equals(key)));

/**
 * Wraps a storage error in a `MetadataLogError` that tells the user what to do. Other errors are returned unchanged.
 */
function readable(error: unknown, dir: string): unknown {
  if (error instanceof LaterFormat)
    return new MetadataLogError(`the metadata log in ${dir} ${error.message}`, { cause: error });
  if (error instanceof BrokenStore)
    return new MetadataLogError(damagedText(error.message, dir), { cause: error });
  if (!(error instanceof StoreFailure)) return error;
  return new MetadataLogError(adviceOf(error, dir), { cause: error });
}

function adviceOf({ message, reason }: StoreFailure, dir: string): string {
  if (reason === 'damaged') return damagedText(message, dir);
  // A metadata log is small, so there may be room for it elsewhere.
  return reason === 'no-space' ? `${message}, or choose another directory with --dir` : message;
}

const damagedText = (what: string, dir: string): string =>
  `the metadata log in ${dir} is damaged (${what}). ${OTHER_REPLICAS}`;

function replicationOf({ replication }: CoordinationConfig): Replication {
  const found = REPLICATIONS.find((name) => name === replication);
  invariant(found, 'what is not built the schema has refused');
  return found;
}

/** The cluster-wide settings among this server's options. `known` is undefined for a new cluster. */
const clusterSettingsOf = (
  config: CoordinationConfig,
  known: ClusterMetadata | undefined,
): ClusterSettings => ({
  partitions: config.partitions ?? known?.settings.partitions ?? PARTITIONS_PRESET,
  replicas: config.replicas === 'all' ? 0 : config.replicas || replicasFor(config, 1),
  minCopies: Math.max(1, config.minCopies),
  tokens: config.tokens,
  replication: replicationOf(config),
  heartbeatMs: config.heartbeatMs,
  failureTimeoutMs: config.failureTimeoutMs,
  leaseMs: config.leaseMs,
  requestTimeoutMs: config.requestTimeoutMs,
  databases: config.databases,
  ...(config.scriptTimeLimitMs !== undefined && { scriptTimeLimitMs: config.scriptTimeLimitMs }),
  scriptErrors: config.scriptErrors ?? SCRIPT_ERRORS_PRESET,
});

/** Applies the `wanted` settings, except those that are fixed when the cluster is created. */
function withSettings(metadata: ClusterMetadata, wanted: ClusterSettings): ClusterMetadata {
  const { partitions, replication, together } = metadata.settings;
  return { ...metadata, settings: withSlotRules({ ...wanted, partitions, replication }, together) };
}

/** Warns of unedited options, too, because adding `--partitions 256` does not change their fingerprint. */
function warnOfFixed(
  stored: ClusterSettings,
  wanted: ClusterSettings,
  warn: InitialMetadataDeps['warn'],
): void {
  for (const name of ['partitions', 'replication'] as const)
    if (stored[name] !== wanted[name])
      warn(
        `this cluster was created with --${name} ${stored[name]}, which cannot be changed: ${wanted[name]} is ignored`,
      );
}
