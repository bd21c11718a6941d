/** Detects commands that Redis replicates verbatim, but that may give a different result in Piazza. */
import { isKeyword } from '../../redis/resp/parse/keyword.ts';
import { Options } from '../../redis/datatypes/time-series/options.ts';
import type { Part } from '../../redis/commands/part.ts';

/** Piazza's distances can differ from Redis' in the last digit, which changes what lies within a search area. */
const GEO_SEARCHES = new Set(['geosearchstore', 'georadius', 'georadiusbymember']);

export function isInexact({ spec: { name }, args }: Part): boolean {
  // BY and GET patterns read keys that the command does not name, and the order of equal weights is undefined.
  if (name === 'sort') return args.slice(2).some((arg) => isKeyword(arg, 'by') || isKeyword(arg, 'get'));
  // In Redis' regular expressions, character classes such as `\w` also match non-ASCII characters.
  if (name.startsWith('json.') && args.some((arg) => arg.includes('=~'))) return true;
  // With FPHA, Redis rounds the numbers in arrays, and Piazza does not.
  if (name === 'json.set') return args.slice(4).some((arg) => isKeyword(arg, 'fpha'));
  return (
    GEO_SEARCHES.has(name) ||
    timestampsIn(name, args).some((time) => time === undefined || isKeyword(time, '*'))
  );
}

/**
 * The timestamp of each sample that a command writes. One that is missing, or `*`, stands for the time at which the
 * source ran the command. RedisTimeSeries before 8.10 does not fill it in for TS.INCRBY and TS.DECRBY.
 */
function timestampsIn(name: string, args: readonly Buffer[]): readonly (Buffer | undefined)[] {
  if (name === 'ts.incrby' || name === 'ts.decrby') return [new Options(args, 3).after('timestamp', 1)?.[0]];
  if (name === 'ts.add') return [args[2]];
  return name === 'ts.madd' ? args.filter((_, at) => at % 3 === 2) : [];
}
