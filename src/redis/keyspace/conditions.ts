/** The conditions under which a command runs: limits, settings and databases. */
import { STRING_BYTES_MAX } from '../../common/limits.ts';
import type { LayoutCache } from './layouts.ts';
import type { Configured } from './configured.ts';
import type { DatabaseMap } from './database-map.ts';
import type { EncodingLimits } from './encoding-limits.ts';

export interface Conditions {
  /** How many databases there are. */
  readonly databases?: number | undefined;
  /**
   * Maps the database numbers that clients select to those in the store, which differ after a SWAPDB. Lookups (`find`)
   * and logged writes use the stored numbers.
   */
  readonly databaseMap?: DatabaseMap | undefined;
  /** Whether one partition has all keys. */
  readonly holdsAll?: boolean | undefined;
  /**
   * The size above which a collection is kept on pages, so that a change costs the same however large the collection
   * is.
   */
  readonly recordBytes?: number | undefined;
  /** The maximum bytes that one command, transaction or script may write. */
  readonly writtenBytesMax?: number | undefined;
  /** Redis' `proto-max-bulk-len`. */
  readonly stringBytesMax?: number | undefined;
  readonly encodingLimits?: EncodingLimits | undefined;
  readonly configured?: Configured | undefined;
  /** The server's cache of the layouts of large JSON documents. Without it, each command reads the whole document. */
  readonly layouts?: LayoutCache | undefined;
  /** Whether anything listens for changes to keys. The default is true. */
  readonly wantsChanges?: boolean | undefined;
  readonly isFromSource?: boolean | undefined;
}

export const stringBytesMaxOf = ({ stringBytesMax = STRING_BYTES_MAX }: Conditions): number =>
  Math.min(STRING_BYTES_MAX, stringBytesMax);
