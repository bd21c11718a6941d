/**
 * The identity of a data directory: which slave and cluster it belongs to, its start count, and whether it is usable.
 *
 * The identity is stored under the key `i`, as JSON with a checksum ("sealed"):
 *
 *     i │ sealed { format, store id, its key, cluster id, slave, boots, kernel boot }       FAILED: a file beside the data
 *
 * A store gets its id once, when it is empty, and counts its starts. So the cluster can tell a returning slave from a
 * new one, and from an old copy that was restored (I1, I2). After a disk error other than lack of space, the FAILED
 * file is written, so that the next start sets the data aside (I3, I15).
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { randomBytes } from 'node:crypto';

import type { SlaveConfig } from '../../common/config/schema.ts';
import { slaveId, type SlaveId, type StoreId } from '../../common/ids.ts';
import { mapBytesMax } from '../../common/io/resources.ts';
import { kernelBootId } from '../../common/io/clock.ts';
import { newStoreKey } from '../../common/io/store-key.ts';
import { messageOf } from '../../common/util/thrown.ts';
import type { DurableStore } from '../../storage/io/durable-store.ts';
import { type DiskStoreOptions, openDiskStore } from '../../storage/io/disk-store.ts';
import { FAILED_FILE } from '../../storage/integrity/io/set-aside.ts';
import { checkFormat, FORMAT } from '../../storage/format.ts';
import { type OrderedStore, StoreFailure } from '../../common/store/ordered-store.ts';
import { BrokenStore, seal, unseal } from '../../common/store/sealed.ts';
import { IDENTITY_KEY, LOG_LETTER } from '../log/store-layout.ts';
import { isIntactRecord } from '../tables/record.ts';
import { openMemoryStorage } from './memory-storage.ts';
import type { SlaveOptions } from './running-slave.ts';
import { seedMemtables } from '../tables/memtable.ts';
import { syncDirectory } from '../../storage/io/node-files.ts';

export interface Identity {
  /** Undefined in format 1, and until the store belongs to a cluster. */
  readonly format?: number | undefined;
  readonly store: StoreId;
  /** The private key of which the store's id is the fingerprint. Undefined in stores of earlier versions. */
  readonly secret?: string | undefined;
  /** Undefined if the store has never belonged to a cluster. */
  readonly clusterId: string | undefined;
  readonly slave: SlaveId;
  /** How often this store was started, this time included. */
  readonly boots: number;
  /** The kernel's boot id, or empty if the system has none. */
  readonly kernelBoot: string;
}

export interface Taken {
  readonly identity: Identity;
  /** Whether the kernel has been running since the store was last open (I4). */
  readonly isSameKernelBoot: boolean;
}

/** Thrown if the directory belongs to another slave. */
export class OtherSlave extends Error {
  override readonly name = 'OtherSlave';
  readonly slave: SlaveId;

  constructor(slave: SlaveId, { id, dir }: SlaveConfig) {
    super(`${dir} holds the data of slave ${slave}, not of ${id}: choose another directory with --dir`);
    this.slave = slave;
  }
}

export type StoreEvents = Pick<
  DiskStoreOptions,
  'onFull' | 'onSpareError' | 'onChecked' | 'onDamage' | 'onLogDamage' | 'onFailure' | 'isBehind'
>;

/** Opens the store that the settings name. Throws a `StoreFailure` if it cannot. */
export function openStore(
  { dir, storage, durability, scrubIntervalMs }: SlaveConfig,
  options: StoreEvents & Pick<DiskStoreOptions, 'isSalvaging'>,
): DurableStore {
  seedMemtables(randomBytes(4).readInt32LE());
  if (storage === 'memory') return openMemoryStorage();
  return openDiskStore({
    dir,
    durability,
    logLetter: LOG_LETTER,
    isDirect: true,
    mapSizeMax: mapBytesMax(),
    isIntact: isIntactRecord,
    jobProgram: new URL('./store/checkpoint-worker.js', import.meta.url),
    checkEveryMs: scrubIntervalMs,
    ...options,
  });
}

/** @throws BrokenStore if the directory is marked as failed. */
export function checkNotFailed(dir: string): void {
  if (existsSync(join(dir, FAILED_FILE))) throw new BrokenStore(`it has failed before (${reasonIn(dir)})`);
}

/**
 * Whether a store failed only because the disk was full. Its durable data is then intact, and usable after a restart.
 */
export const lackedSpace = (error: Error): boolean =>
  error instanceof StoreFailure && error.reason === 'no-space';

/** The error message for the operator when a store has failed. */
export function failureLine({ config: { dir }, isOnlyMachine }: SlaveOptions, error: Error): string {
  if (lackedSpace(error)) {
    return (
      `the disk of ${dir} is full, and the store cannot continue without a restart: ${error.message}. ` +
      'Its data is intact: free some space, then start this slave again'
    );
  }
  const advice =
    isOnlyMachine === true
      ? 'No other machine has it: restore a backup into an empty directory, or save what is readable with --salvage yes (docs/emergencies.md)'
      : 'Check the disk, then start this slave again: it sets this data aside, and the cluster copies it anew';
  return `the data in ${dir} can no longer be trusted: ${error.message}. ${advice}`;
}

/** Writes the FAILED file, unless it exists. Returns false if the write fails. */
export function markFailed(dir: string, why: string): boolean {
  try {
    if (!existsSync(join(dir, FAILED_FILE)))
      writeFileSync(join(dir, FAILED_FILE), `${why}\n`, { flush: true });
    syncDirectory(dir);
    return true;
  } catch {
    return false;
  }
}

function reasonIn(dir: string): string {
  try {
    return readFileSync(join(dir, FAILED_FILE), 'utf8').trim();
  } catch {
    return 'for an unknown reason';
  }
}

/**
 * Reads the store's identity, or creates one for an empty store, and increments the start count. The identity is
 * durable when the promise resolves.
 * @throws BrokenStore, OtherSlave, or an Error with a message for the operator.
 */
export async function takeIdentity(
  store: DurableStore,
  config: SlaveConfig,
  isSalvaging: boolean,
): Promise<Taken> {
  const before = ownIdentityIn(store, config);
  if (before === undefined && isSalvaging) throw new BrokenStore('its identity record is missing');
  const kernelBoot = kernelBootId() ?? '';
  const identity: Identity = {
    ...(before === undefined
      ? { ...newStoreKey(), format: 1 }
      : { store: before.store, secret: before.secret, format: before.format }),
    clusterId: before?.clusterId,
    slave: slaveId(config.id),
    // Skip a number when salvaging a damaged store, since its log may have lost the last start's increment.
    boots: (before?.boots ?? 0) + (isSalvaging ? 2 : 1),
    kernelBoot,
  };
  writeIdentity(store, identity);
  // Flush even with `--durability os`: the coordination server must never record a start count that the store could
  // lose in a power failure (I2).
  await store.flush();
  const isSameKernelBoot = before === undefined || (kernelBoot !== '' && before.kernelBoot === kernelBoot);
  return { identity, isSameKernelBoot };
}

function ownIdentityIn(store: DurableStore, config: SlaveConfig): Identity | undefined {
  const found = readIdentity(store);
  try {
    checkFormat(found?.format);
  } catch (error) {
    throw new Error(`the data in ${config.dir} ${messageOf(error)}`, { cause: error });
  }
  if (found !== undefined && found.slave !== config.id) throw new OtherSlave(found.slave, config);
  return found;
}

/**
 * Records the store's cluster, and raises its format, once a leader has accepted the slave. Both become durable before
 * any later entry, so an earlier release refuses the directory before it can hold anything new. Until then, that
 * release can still use the directory.
 */
export function belonging(store: OrderedStore, taken: Taken, clusterId: string): Taken {
  const { identity } = taken;
  if (identity.clusterId === clusterId && identity.format === FORMAT) return taken;
  const updated = { ...identity, clusterId, format: FORMAT };
  writeIdentity(store, updated);
  return { ...taken, identity: updated };
}

export const hasLaterFormat = ({ format = 1 }: Identity): boolean => format > FORMAT;

function writeIdentity(store: OrderedStore, identity: Identity): void {
  store.commit([{ kind: 'put', key: IDENTITY_KEY, value: seal(identity) }], () => undefined);
}

export function readIdentity(store: DurableStore): Identity | undefined {
  const bytes = store.get(IDENTITY_KEY);
  if (bytes !== undefined) return unseal(bytes, 'the identity of this store') as Identity;
  // An intact log without an identity belongs to another program.
  if (!isEmpty(store))
    throw new Error("this directory holds something other than a slave's data: choose another with --dir");
  if (!isEmpty(store.tables)) throw new BrokenStore('it holds data, but no identity record');
  return undefined;
}

const isEmpty = (store: OrderedStore): boolean =>
  store.range(Buffer.from([0]), Buffer.from([0xff]), { records: 1, bytes: 1 }).length === 0;
