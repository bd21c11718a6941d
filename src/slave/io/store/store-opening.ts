/**
 * Opens a starting slave's data directory, depending on the directory's condition (I15).
 *
 *     sound, or only its tables are damaged ─► use the directory
 *     marked as diverged from the cluster ─► refuse to start
 *     marked as failed, or unreadable ─┬─► --salvage: open what is readable, and treat it as damaged
 *                                      ├─► the only server: refuse, since no replica could refill an empty store
 *                                      └─► otherwise: set the files aside, and join with an empty store
 */
import { existsSync, statfsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { DISK_BYTES_MIN, limitDiskTo, spaceOf } from '../../../common/disk-space.ts';
import { bytesText } from '../../../common/text/amounts.ts';
import { useSpareFilesIfFull } from '../../../storage/io/spare-files.ts';
import { compact, isQuickToCompact, removeUnfinishedCopy } from '../../../storage/lmdb/io/compaction.ts';
import type { DurableStore } from '../../../storage/io/durable-store.ts';
import { finishSettingAside, isDamage, setAside } from '../../../storage/integrity/io/set-aside.ts';
import { openingFailureOf } from '../../../storage/store-failures.ts';
import { setAsideAdvice } from '../../../common/text/set-aside.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import type { State } from '../../state.ts';
import { removeCacheIfFull } from '../search/cache-folder.ts';
import { removeEarlierBacklog } from './backlog-files.ts';
import { checkOneHistory } from './other-history-mark.ts';
import { readStore } from './read-store.ts';
import type { SlaveOptions } from '../running-slave.ts';
import {
  checkNotFailed,
  failureLine,
  markFailed,
  openStore,
  type StoreEvents,
  type Taken,
} from '../store-identity.ts';

export interface Opened {
  readonly store: DurableStore;
  readonly taken: Taken;
  readonly state: State;
}

export interface Opening {
  /** Identifies this start of the process. */
  readonly nonce: string;
  readonly events: StoreEvents;
}

/** Whether a damaged store may be replaced by an empty one, for other slaves to refill. */
export const mayRebuild = ({ config, isOnlyMachine }: SlaveOptions): boolean =>
  isOnlyMachine !== true && config.salvage === 'no';

/** Opens the store, or replaces a damaged store with an empty one. Rejects with a message for the operator. */
export async function openOrReplace(options: SlaveOptions, opening: Opening): Promise<Opened> {
  const { config, log } = options;
  if (config.storage === 'memory') return open(options, opening);
  checkOneHistory(config.dir);
  fitToDisk(config.dir);
  cleanUp(options);
  try {
    checkNotFailed(config.dir);
    await compactIfAsked(options);
    return await open(options, opening);
  } catch (error) {
    if (!isDamage(error)) throw error;
    if (config.salvage === 'yes') return salvage(options, opening, error.message);
    if (!mayRebuild(options)) throw new Error(failureLine(options, error), { cause: error });
    log.warn(
      `the data in ${config.dir} cannot be trusted: ${error.message}. It was moved to ${setAside(config.dir)}, ` +
        `and this slave joins with an empty store. Check the disk, and ${setAsideAdvice('that folder')}`,
    );
    return open(options, opening);
  }
}

/** Scales the limits to the disk. A new store is refused on a disk that is too small ever to take a write. */
function fitToDisk(dir: string): void {
  const totalBytes = diskBytesAt(dir);
  if (totalBytes < DISK_BYTES_MIN && !existsSync(join(dir, 'data.mdb')))
    throw new Error(
      `the disk of ${dir} has ${bytesText(totalBytes)}, and a server needs at least ${bytesText(DISK_BYTES_MIN)}: enlarge it, or choose another directory with --dir`,
    );
  limitDiskTo(totalBytes);
}

/** The directory need not exist yet. */
function diskBytesAt(dir: string): number {
  let existing = resolve(dir);
  while (!existsSync(existing)) existing = dirname(existing);
  try {
    return spaceOf(statfsSync(existing)).totalBytes;
  } catch (error) {
    throw openingFailureOf(error, dir);
  }
}

/** Cleans up what an earlier run has left unfinished. */
function cleanUp({ config: { dir }, log }: SlaveOptions): void {
  try {
    finishSettingAside(dir);
    removeUnfinishedCopy(dir);
    removeEarlierBacklog(dir, log);
    removeCacheIfFull(dir);
    useSpareFilesIfFull(dir);
  } catch (error) {
    throw openingFailureOf(error, dir);
  }
}

/** A failure is only logged: any problem with the store shows up again when it is opened. */
async function compactIfAsked({ config, log }: SlaveOptions): Promise<void> {
  const { compact: which, dir } = config;
  if (which === 'no' || (which === 'small' && config.salvage === 'yes')) return;
  try {
    if (which === 'small' && !isQuickToCompact(dir)) return;
    log.info(`compacting ${dir}`);
    log.info(await compact(dir));
  } catch (error) {
    log[which === 'yes' ? 'warn' : 'info'](`${dir} is not compacted: ${messageOf(error)}`);
  }
}

async function salvage(options: SlaveOptions, opening: Opening, why: string): Promise<Opened> {
  const { dir } = options.config;
  // Mark the directory first, because after salvaging its log would look intact.
  if (!markFailed(dir, why))
    throw new Error(`cannot write in ${dir}: copy it to a sound disk, and salvage it there`);
  try {
    return await open(options, opening, why);
  } catch (error) {
    if (!isDamage(error)) throw error;
    throw new Error(`nothing in ${dir} can be salvaged: ${error.message}. Restore a backup`, {
      cause: error,
    });
  }
}

/** If `damage` is given, the store is salvaged for that reason. */
async function open(options: SlaveOptions, { nonce, events }: Opening, damage?: string): Promise<Opened> {
  let isKept = true;
  const onDamage = (why: string): void => (isKept ? events.onDamage?.(why) : undefined);
  const store = openStore(options.config, { ...events, onDamage, isSalvaging: damage !== undefined });
  try {
    return { store, ...(await readStore(store, options, { nonce, damage })) };
  } catch (error) {
    isKept = false;
    if (isDamage(error)) await store.close();
    throw error;
  }
}
