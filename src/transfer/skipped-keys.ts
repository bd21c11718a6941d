/**
 * What a move or a comparison leaves out, as one list: the keys of `--skip`, the search indexes of `--skip-index`, and
 * the parts of `--without-…`. Patterns are those of KEYS, and are compared byte by byte.
 */
import { matchesExactly } from '../common/glob/glob.ts';

/** `key` is a latin1 string (one character per byte). */
export type IsSkipped = (key: string) => boolean;

/** Marks index patterns, which share a list with key patterns. No command-line argument can contain this character. */
const INDEX_MARK = '\0';

export const indexPattern = (pattern: string): string => INDEX_MARK + pattern;

/** What a source may not show: its functions, or what RediSearch does not list. */
export type HiddenPart = 'functions' | 'unlisted';

export const partPattern = (part: HiddenPart): string => indexPattern(INDEX_MARK + part);

export const skipsPart = (patterns: readonly string[], part: HiddenPart): boolean =>
  patterns.includes(partPattern(part));

/** The patterns of a move that is resumed. Options that only do without a part add to those of its record. */
export function resumedPatterns(
  recorded: readonly string[],
  given: readonly string[] = [],
): readonly string[] {
  const isOfPart = (pattern: string): boolean => pattern.startsWith(INDEX_MARK + INDEX_MARK);
  return [...new Set([...(given.every(isOfPart) ? recorded : recorded.filter(isOfPart)), ...given])];
}

export const hiddenFunctionsText = (server: string): string =>
  `${server} forbids FUNCTION DUMP; --without-functions accepts that`;

const isOfKeys = (pattern: string): boolean => !pattern.startsWith(INDEX_MARK);

export const skipsKeys = (patterns: readonly string[]): boolean => patterns.some(isOfKeys);

export const skippingIndexes = (patterns: readonly string[]): IsSkipped =>
  skipping(
    patterns.filter((pattern) => !isOfKeys(pattern)).map((pattern) => pattern.slice(INDEX_MARK.length)),
  );

export function skipping(patterns: readonly string[]): IsSkipped {
  const inBytes = patterns.filter(isOfKeys).map((pattern) => Buffer.from(pattern).toString('latin1'));
  return inBytes.length === 0 ? () => false : (key) => inBytes.some((one) => matchesExactly(one, key));
}
