/** What the cluster and the server allow a command: their limits, their databases, and what all servers know. */
import type { Feature } from '../../common/feature-version.ts';
import {
  EARLIER_VALUE_BYTES_MAX,
  isLongKey,
  STRING_BYTES_MAX,
  VALUE_BYTES_MAX,
  wholeWrittenBytesMax,
} from '../commands/limits.ts';
import type { LayoutCache } from '../types/json/document/layouts.ts';
import type { DatabaseMap } from './database-map.ts';
import type { EncodingLimits } from './encoding-limits.ts';
import type { Effect } from './entry.ts';
import { ONLY_SHORT_KEYS, ONLY_STRINGS, TOO_LARGE, TOO_LARGE_YET } from './refusal.ts';

export interface Conditions {
  /** How many databases there are. */
  readonly databases?: number | undefined;
  /** Where they are stored. `find` and effects have stored keys. */
  readonly databaseMap?: DatabaseMap | undefined;
  /** Whether one partition has all keys. */
  readonly holdsAll?: boolean | undefined;
  /** Whether servers of an earlier version, which know strings only, may hold the data. */
  readonly hasStringsOnly?: boolean | undefined;
  /** A collection with more bytes is kept on pages, so that a change costs the same however large it is. */
  readonly recordBytes?: number | undefined;
  /** Whether servers may hold the data that know no key above `SHORT_KEY_BYTES_MAX`. */
  readonly hasShortKeysOnly?: boolean | undefined;
  /** The most that is written at once. */
  readonly writtenBytesMax?: number | undefined;
  /** Redis' `proto-max-bulk-len`. */
  readonly stringBytesMax?: number | undefined;
  readonly encodingLimits?: EncodingLimits | undefined;
  /** What the server remembers of large JSON documents. Left out: each command reads the whole document. */
  readonly layouts?: LayoutCache | undefined;
  /** Valkey's `rdb-version-check`: whether RESTORE refuses a later format even if it knows the type. */
  readonly isRdbVersionStrict?: boolean | undefined;
  /** Whether anybody hears what commands do to keys. Left out: yes. */
  readonly wantsChanges?: boolean | undefined;
  readonly isFromSource?: boolean | undefined;
  /** Whether all servers that may hold the data know this feature. Left out: yes. */
  supports?(feature: Feature): boolean;
}

export const stringBytesMaxOf = ({ stringBytesMax = STRING_BYTES_MAX }: Conditions): number =>
  Math.min(STRING_BYTES_MAX, stringBytesMax);

/** For a command that writes a whole string or collection. 0: no more than any other. */
export const wholeWrittenBytesMaxOf = (conditions: Conditions): number =>
  conditions.supports?.('large-values') === false ? 0 : wholeWrittenBytesMax();

/**
 * For elements that were no arguments: SORT makes them of strings, which may be longer.
 * @throws Refusal if one is too long.
 */
export function checkLengths(texts: readonly Buffer[], conditions: Conditions): void {
  const longest = texts.reduce((most, { length }) => Math.max(most, length), 0);
  if (longest > VALUE_BYTES_MAX) throw TOO_LARGE;
  if (longest > EARLIER_VALUE_BYTES_MAX && conditions.supports?.('large-values') === false)
    throw TOO_LARGE_YET;
}

/** @throws Refusal if servers that may hold the data could not store it. */
export function checkKnown(effect: Effect, conditions: Conditions): void {
  if (effect.kind === 'put' && effect.isCollection && conditions.hasStringsOnly === true) throw ONLY_STRINGS;
  if (isLongKey(effect.key) && conditions.hasShortKeysOnly === true) throw ONLY_SHORT_KEYS;
}
