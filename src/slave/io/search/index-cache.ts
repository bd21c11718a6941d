/** The cache of search indexes on a real disk. */
import { endianness } from 'node:os';

import type { SlaveConfig } from '../../../common/config/schema.ts';
import type { Log } from '../../../common/io/log.ts';
import { RateLimitedLog } from '../../../common/io/rate-limited-log.ts';
import { packageVersion } from '../../../common/io/version.ts';
import type { CacheConfig } from '../../search/cache/cache-files.ts';
import { cacheFilesIn, cacheFolderIn } from './cache-folder.ts';
import { UsearchGraphs } from './graph-library.ts';

export function indexCacheOf({ dir, vectorGraphs }: SlaveConfig, log: Log): CacheConfig {
  const lines = new RateLimitedLog(log);
  const warn = (text: string): void => lines.warn(text);
  return {
    files: cacheFilesIn(dir),
    graphs: vectorGraphs === 'yes' ? new UsearchGraphs(cacheFolderIn(dir), warn) : undefined,
    // Lower case depends on the version of Unicode.
    version: [packageVersion(), process.versions['unicode'], endianness()].join(),
    warn,
  };
}
