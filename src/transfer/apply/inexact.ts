/** Commands that a source replicates as they were sent, although their result depends on who runs them. */
import { isWord } from '../../redis/commands/parse/word.ts';
import type { Part } from '../../redis/commands/part.ts';

/** Distances differ in their last digit, and with them what is within the bounds. */
const GEO_SEARCHES = new Set(['geosearchstore', 'georadius', 'georadiusbymember']);

export function isInexact({ spec: { name }, args }: Part): boolean {
  // Patterns read keys that it does not name, and the order of equal weights is not defined.
  if (name === 'sort') return args.slice(2).some((word) => isWord(word, 'by') || isWord(word, 'get'));
  // The classes of Redis' patterns, such as `\w`, go beyond ASCII.
  if (name.startsWith('json.') && args.some((word) => word.includes('=~'))) return true;
  // Redis rounds the numbers of arrays then, and Piazza does not.
  if (name === 'json.set') return args.slice(4).some((word) => isWord(word, 'fpha'));
  return GEO_SEARCHES.has(name);
}
