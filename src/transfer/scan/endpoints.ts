/**
 * The interfaces of the source and target of a live migration ("move") that copies keys with SCAN, and copies them
 * again when the source reports a change. The interfaces hide whether each side is a Redis or a Piazza.
 */
import type { Key } from '../../common/ids.ts';
import type { Keyspace } from '../remote/keyspace.ts';
import type { Listener } from '../remote/tracking.ts';
import type { RemoteKey } from '../remote/values.ts';
import type { CatalogItem } from '../../redis/dumps/indexes/catalog-item.ts';

export type Pages = AsyncIterable<readonly Key[]>;

interface End {
  /** The key counts of the non-empty databases. */
  counts(): Promise<Keyspace>;
  /** Yields every key that exists throughout the scan, possibly twice. */
  scan(database: number, type?: 'stream'): Pages;
}

export interface ScanSource extends End {
  /** Which changes the source reports. `not-groups`: all except changes to consumer groups. */
  readonly reports: 'all' | 'not-groups' | 'none';
  /**
   * Resolves when all changes before the call have been reported. With `isLast`, writers are stopped, and no report may
   * be missed.
   */
  flush(isLast: boolean): Promise<void>;
  missing(database: number, keys: readonly Key[]): Promise<readonly Key[]>;
  read(database: number, keys: readonly Key[]): AsyncIterable<readonly RemoteKey[]>;
  /** The function libraries, or undefined if the source does not show them, and the move may do without. */
  libraries(): Promise<readonly string[] | undefined>;
  /** The search indexes and aliases that are to be moved. */
  catalog(): Promise<readonly CatalogItem[]>;
}

export interface Destination extends End {
  /** Replaces or deletes each key. No two calls under way may have a key in common. */
  write(database: number, found: readonly RemoteKey[]): Promise<void>;
  setLibraries(texts: readonly string[]): Promise<void>;
  setCatalog(items: readonly CatalogItem[]): Promise<void>;
  /** Rejects if a link has broken, or the target has lost keys. */
  check(): Promise<void>;
}

export interface Ends {
  readonly source: ScanSource;
  readonly target: Destination;
}

/**
 * Connects to source and target. From then on, changes are reported, and no write from earlier connections can take
 * effect. The signal closes the connections.
 */
export type OpenEnds = (listener: Listener, signal: AbortSignal) => Promise<Ends>;
