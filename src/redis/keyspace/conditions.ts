/**
 * The conditions under which a command runs: limits, databases, and the features that all servers of the cluster
 * support.
 */
import type { Feature } from '../../common/feature-version.ts';
import {
  EARLIER_VALUE_BYTES_MAX,
  isLongKey,
  STRING_BYTES_MAX,
  VALUE_BYTES_MAX,
  wholeWrittenBytesMax,
} from '../../common/limits.ts';
import type { LayoutCache } from './layouts.ts';
import type { Configured } from './configured.ts';
import type { DatabaseMap } from './database-map.ts';
import type { EncodingLimits } from './encoding-limits.ts';
import type { Effect } from './entry.ts';
import { ONLY_SHORT_KEYS, ONLY_STRINGS, TOO_LARGE, TOO_LARGE_YET } from './command-error.ts';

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
  /** Whether servers of an earlier version, which know strings only, may hold the data. */
  readonly hasStringsOnly?: boolean | undefined;
  /**
   * The size above which a collection is kept on pages, so that a change costs the same however large the collection
   * is.
   */
  readonly recordBytes?: number | undefined;
  /** Whether servers of an earlier version, which support no key above `SHORT_KEY_BYTES_MAX`, may hold the data. */
  readonly hasShortKeysOnly?: boolean | undefined;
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
  /** Whether all servers that may hold the data support this feature. If omitted, all features are supported. */
  supports?(feature: Feature): boolean;
}

export const stringBytesMaxOf = ({ stringBytesMax = STRING_BYTES_MAX }: Conditions): number =>
  Math.min(STRING_BYTES_MAX, stringBytesMax);

/**
 * The higher write limit for a command that writes a whole string or collection, or 0 if only the ordinary limit
 * applies.
 */
export const wholeWrittenBytesMaxOf = (conditions: Conditions): number =>
  conditions.supports?.('large-values') === false ? 0 : wholeWrittenBytesMax();

/**
 * Checks the length of elements that did not come from arguments. SORT makes elements of string values, which may be
 * longer.
 * @throws CommandError if an element is too long.
 */
export function checkLengths(texts: readonly Buffer[], conditions: Conditions): void {
  const longest = texts.reduce((most, { length }) => Math.max(most, length), 0);
  if (longest > VALUE_BYTES_MAX) throw TOO_LARGE;
  if (longest > EARLIER_VALUE_BYTES_MAX && conditions.supports?.('large-values') === false)
    throw TOO_LARGE_YET;
}

/** @throws CommandError if a server of an earlier version may hold the data, and could not store this effect. */
export function checkKnown(effect: Effect, conditions: Conditions): void {
  if (effect.kind === 'put' && effect.isCollection && conditions.hasStringsOnly === true) throw ONLY_STRINGS;
  if (isLongKey(effect.key) && conditions.hasShortKeysOnly === true) throw ONLY_SHORT_KEYS;
}
