/**
 * Parses the JSON paths in index schemas and queries. A parsed path takes a hundred times the memory of its text,
 * so callers store only the text, and parsed paths live only in this bounded cache.
 */
import { Failure } from '../../common/reply.ts';
import { parsePath } from '../datatypes/json/path/parser.ts';
import type { Path } from '../datatypes/json/path/path.ts';
import { searchLimit } from './errors.ts';

const PATH_BYTES_MAX = 16 << 10;
const CACHED_BYTES_MAX = 256 << 10;
const SHORT_BYTES_MAX = 128;

/** Parsing is pure, so no result depends on what is cached. */
const shortPaths = new Map<string, Path | Failure>();
const longPaths = new Map<string, Path | Failure>();

export function checkPathLength(text: string): void {
  if (text.length > PATH_BYTES_MAX)
    throw searchLimit(`a JSON path in an index or query has at most ${PATH_BYTES_MAX} bytes`);
}

/** Returns undefined if the path is malformed. @throws CommandError if it is too long. */
export function pathOf(text: string): Path | undefined {
  checkPathLength(text);
  const path =
    text.length <= SHORT_BYTES_MAX
      ? cachedIn(shortPaths, text, SHORT_BYTES_MAX)
      : cachedIn(longPaths, text, PATH_BYTES_MAX);
  return path instanceof Failure ? undefined : path;
}

function cachedIn(cache: Map<string, Path | Failure>, text: string, textBytesMax: number): Path | Failure {
  const known = cache.get(text);
  if (known !== undefined) return known;
  if (cache.size * textBytesMax >= CACHED_BYTES_MAX) cache.clear();
  const path = parsePath(Buffer.from(text, 'latin1'));
  cache.set(text, path);
  return path;
}
