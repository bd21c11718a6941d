/** The slaves of the trials of search: they have little memory for indexes, and a cache on a disk that fails. */
import type { Config } from '../../src/slave/state.ts';
import type { Cluster } from './cluster.ts';
import type { SlaveProcess } from './slave.ts';
import { indexCacheOn, writeBack } from './storage/index-cache.ts';
import { Volume } from './storage/volume.ts';

const INDEX_MEMORY_BYTES = 1 << 20;

/** One document of a kilobyte makes this index larger than the memory. */
export const GREEDY_FIELDS = Array.from({ length: 300 }, (_, n) => `t AS t${n} TAG SORTABLE`).join(' ');

interface Trial {
  readonly cluster: Cluster;
  readonly counts: { byGraphs: number };
}

export function searchConfigOf({ directory, process }: SlaveProcess, trial: Trial): Partial<Config> {
  const { world } = process;
  const volume = (directory.indexes ??= new Volume(world));
  const indexCache = indexCacheOn(volume, {
    later(then) {
      if (world.chance(5)) writeBack(volume);
      process.in(world.between(1, 20) / 100, then);
    },
    isFull: () => directory.isFull,
    errorOf: () => (world.between(0, 2_000) === 0 ? 'EIO' : undefined),
    warn: (text) => trial.cluster.say(text),
    onGraphSearch: () => void (trial.counts.byGraphs += 1),
  });
  return { indexCache, indexMemoryBytes: INDEX_MEMORY_BYTES };
}
