/**
 * Expands a pattern into the words or tags that match it, subject to the MINPREFIX and MAXPREFIXEXPANSIONS settings.
 */
import { matcherOf } from '../../../common/glob/glob.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';
import type { Pattern } from '../query/query.ts';
import type { Work } from '../work.ts';
import type { Dictionary } from './dictionary.ts';
import { searchLimit } from '../errors.ts';

export interface Expansion {
  readonly ids: number[];
  /** Whether `ids` was truncated because more texts match than MAXPREFIXEXPANSIONS allows. */
  readonly isCut: boolean;
}

/** The bytes scanned between two yields. Each text counts as its length plus `BYTES_PER_TEXT`. */
const BYTES_PER_STEP = 16_384;
const BYTES_PER_TEXT = 48;

/** The length limit of a wildcard or infix. Its matcher takes up to 100 times its size, and with `?`, O(pattern × text) time. */
export const WILDCARD_BYTES_MAX = 1_024;

export function* expand(
  dictionary: Dictionary,
  pattern: Pattern,
  settings: SearchSettings,
  isWanted: (id: number) => boolean,
): Work<Expansion> {
  if (pattern.kind === 'term') {
    const id = dictionary.idOf(pattern.text);
    return { ids: id !== undefined && isWanted(id) ? [id] : [], isCut: false };
  }
  if (pattern.kind !== 'wildcard' && pattern.text.length < settings.minPrefix)
    return { ids: [], isCut: false };
  const matches = testOf(pattern);
  const isTaken = (id: number, text: string): boolean => matches(text) && isWanted(id);
  return yield* withPrefix(dictionary, prefixOf(pattern), isTaken, settings.maxPrefixExpansions);
}

/** The ids of up to `countMax` texts that start with `prefix` and pass `isTaken`, in text order. */
export function* withPrefix(
  dictionary: Dictionary,
  prefix: string,
  isTaken: (id: number, text: string) => boolean,
  countMax: number,
): Work<Expansion> {
  const ids: number[] = [];
  let bytes = 0;
  for (const id of dictionary.from(prefix)) {
    const text = dictionary.textOf(id);
    if (!text.startsWith(prefix)) break;
    if (isTaken(id, text)) {
      if (ids.length >= countMax) return { ids, isCut: true };
      ids.push(id);
    }
    bytes += text.length + BYTES_PER_TEXT;
    if (bytes < BYTES_PER_STEP) continue;
    bytes = 0;
    yield;
  }
  return { ids, isCut: false };
}

function prefixOf({ kind, text }: Pattern): string {
  if (kind === 'wildcard') return text.slice(0, text.search(/[*?\\]|$/));
  return kind === 'prefix' ? text : '';
}

/** Returns a matcher for the pattern. The matcher assumes that a candidate starts with `prefixOf(pattern)`. */
function testOf({ kind, text }: Pattern): (candidate: string) => boolean {
  if (kind === 'prefix') return () => true;
  if (kind === 'suffix') return (candidate) => candidate.endsWith(text);
  if (text.length > WILDCARD_BYTES_MAX)
    throw searchLimit(`a wildcard or infix has at most ${WILDCARD_BYTES_MAX} bytes`);
  // Avoid `includes`, whose worst case is O(pattern × text).
  if (kind === 'infix') return matcherOf(`*${text.replace(/[*?[\\]/g, '\\$&')}*`);
  const glob = text.replace(/\\[^]|\[/g, (found) => (found === '[' ? '\\[' : found));
  if (!glob.includes('?')) return matcherOf(glob);
  const matches = matcherOf(decoded(glob));
  return (candidate) => matches(decoded(candidate));
}

/** Decodes UTF-8, so that `?` matches one character rather than one byte. */
const decoded = (text: string): string =>
  /[\x80-\xff]/.test(text) ? Buffer.from(text, 'latin1').toString() : text;
