/** The cache of search indexes on a simulated disk. The stand-in for the graph library compares all vectors of a file. */
import { invariant } from '../../../src/common/invariant.ts';
import { type Task, until } from '../../../src/common/task.ts';
import type { Neighbours } from '../../../src/redis/search/vectors/field-graphs.ts';
import type { CacheConfig, CacheFiles, GraphLibrary } from '../../../src/slave/search/cache/cache-files.ts';
import { systemError } from './kernel.ts';
import type { Volume } from './volume.ts';

export interface CacheConditions {
  /** Calls `then` when the disk has done one operation. */
  later(then: () => void): void;
  isFull(): boolean;
  /** The error code with which this operation fails. */
  errorOf(): string | undefined;
  warn(text: string): void;
  onGraphSearch(): void;
}

type Row = readonly [id: number, ...codes: number[]];

export function indexCacheOn(volume: Volume, conditions: CacheConditions): CacheConfig {
  const files = filesOn(volume, conditions);
  return { files, graphs: graphsOn(volume, files, conditions), version: '1', warn: conditions.warn };
}

function filesOn(volume: Volume, conditions: CacheConditions): CacheFiles {
  function* operation<Result>(run: () => Result): Task<Result> {
    yield* until((resolve) => conditions.later(resolve));
    const code = conditions.errorOf();
    if (code !== undefined) throw systemError(code);
    return run();
  }
  const existing = (name: string) => {
    if (!volume.names.has(name)) throw systemError('ENOENT');
    return volume.inodeOf(name);
  };
  return {
    names: () => operation(() => [...volume.names.keys()]),
    read: (name, into, position) => operation(() => existing(name).read(into, position)),
    write: (name, bytes, position) =>
      operation(() => {
        if (conditions.isFull()) throw systemError('ENOSPC');
        if (position === 0) volume.inodeOf(name).truncate(0);
        existing(name).write(bytes, position);
      }),
    remove: (name) => operation(() => void volume.names.delete(name)),
    hasRoom: () => operation(() => !conditions.isFull()),
  };
}

function graphsOn(volume: Volume, files: CacheFiles, conditions: CacheConditions): GraphLibrary {
  const rowsOf = (name: string): Row[] => {
    if (!volume.names.has(name)) throw systemError('ENOENT');
    const bytes = Buffer.alloc(volume.inodeOf(name).size);
    volume.inodeOf(name).read(bytes, 0);
    return JSON.parse(bytes.toString());
  };
  return {
    isPresent: () => true,
    *build({ options: { width }, name, base, nextBatch }) {
      const rows = base === undefined ? [] : rowsOf(base);
      for (let batch = nextBatch(); batch !== undefined; batch = nextBatch()) {
        for (const [at, id] of batch.ids.entries())
          rows.push([id, ...batch.codes.subarray(at * width, (at + 1) * width)]);
        yield* until((resolve) => conditions.later(resolve));
      }
      yield* files.write(name, Buffer.from(JSON.stringify(rows)), 0);
    },
    open(name, { isIp }) {
      let rows: Row[] | undefined = rowsOf(name);
      return {
        resultCost: 0,
        search(query, count) {
          invariant(rows !== undefined, 'a closed graph is not searched');
          conditions.onGraphSearch();
          return nearestOf(rows, query, count, isIp);
        },
        close: () => void (rows = undefined),
      };
    },
  };
}

function nearestOf(rows: readonly Row[], query: Int8Array, count: number, isIp: boolean): Neighbours {
  const distanceOf = (row: Row): number =>
    query.reduce(
      (sum, code, at) => sum + (isIp ? -code * row[at + 1] : (code - row[at + 1]) ** 2),
      Number(isIp),
    );
  const nearest = rows
    .map((row) => ({ id: row[0], distance: distanceOf(row) }))
    .sort((one, other) => one.distance - other.distance)
    .slice(0, count);
  return { ids: nearest.map(({ id }) => id), distances: nearest.map(({ distance }) => distance) };
}

/** What the kernel does now and then, since nobody flushes these files. */
export function writeBack(volume: Volume): void {
  for (const inode of volume.names.values()) inode.beginFlush()();
  volume.flushNames();
}
