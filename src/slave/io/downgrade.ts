/**
 * Converts a data directory for an earlier version that keeps the log in LMDB (`storage/lmdb/io/earlier-layout.ts`).
 */
import { existsSync } from 'node:fs';

import type { SlaveConfig } from '../../common/config/schema.ts';
import { versionHas } from '../../common/feature-version.ts';
import { openDiskStore } from '../../storage/io/disk-store.ts';
import { leaveToEarlier } from '../../storage/io/downgrade.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { LOG_LETTER } from '../log/store-layout.ts';
import { journalDirectory } from './journal-copy.ts';
import { readIdentity } from './store-identity.ts';

/** Rewrites the directory of a stopped slave. Returns the reason if that fails. */
export async function downgrade({ dir }: Pick<SlaveConfig, 'dir'>): Promise<string | undefined> {
  if (!existsSync(dir)) return `there is no directory ${dir}`;
  try {
    if (versionHas(await featureVersionOfStore(dir), 'final-log-format'))
      return `earlier versions cannot read ${dir}: the upgrade of its cluster is finished`;
    await leaveToEarlier(dir, LOG_LETTER);
    const journal = journalDirectory(dir);
    if (existsSync(journal)) await leaveToEarlier(journal, undefined);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

async function featureVersionOfStore(dir: string): Promise<number> {
  const store = openDiskStore({
    dir,
    durability: 'fsync',
    logLetter: LOG_LETTER,
    onFailure: () => undefined,
  });
  try {
    return readIdentity(store)?.format ?? 1;
  } finally {
    await store.close();
  }
}
