/** The memory and the disk of this process, as it reports them. */
import { statfsSync } from 'node:fs';
import { totalmem } from 'node:os';

import type { Usage } from '../message/usage.ts';
import { type Space, spaceOf } from '../store/space.ts';

/** `dir`: undefined if it keeps nothing on disk. */
export const resourcesOf = (
  dir: string | undefined,
): Pick<Usage, 'memoryBytes' | 'memoryLimitBytes' | 'disk'> => ({
  memoryBytes: process.memoryUsage.rss(),
  memoryLimitBytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
  disk: dir === undefined ? undefined : spaceAt(dir),
});

function spaceAt(dir: string): Space | undefined {
  try {
    return spaceOf(statfsSync(dir));
  } catch {
    // The figure is left out. Whoever writes to the directory reports what is wrong with it.
    return undefined;
  }
}
