/**
 * Refuses glob patterns for which a single match could block the event loop for too long (protocol, B1).
 *
 * Patterns for the names of commands and settings need no limit, because those names are short.
 */
import { fault } from '../../common/fault.ts';
import type { Failure } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { CompiledGlob } from '../../common/glob/compiled-glob.ts';
import { isKeyword } from '../resp/parse/keyword.ts';

/**
 * The maximum total length of the parts between stars that contain `?` or a class. At this limit, matching the longest
 * text takes some seconds.
 */
export const WILD_PLACES_MAX = 512;

/** The maximum length of a pattern. Compiling it can take a hundred times as much memory. */
export const PATTERN_BYTES_MAX = 1 << 20;

type Finder = (args: readonly Buffer[]) => readonly Buffer[];

const from =
  (place: number): Finder =>
  (args) =>
    args.slice(place);

const afterMatch: Finder = (args) =>
  args.filter((_, place) => place > 2 && isKeyword(args[place - 1] ?? EMPTY, 'match'));

/** Finds the long patterns in ACL rules. A selector may have several rules in one argument. */
const inRules: Finder = (args) =>
  args
    .slice(3)
    .filter(({ length }) => length > WILD_PLACES_MAX)
    .flatMap((arg) => arg.toString('latin1').split(' '))
    .filter((rule) => rule.length > WILD_PLACES_MAX && /^\(?[~%&]/.test(rule))
    .map((rule) => Buffer.from(rule, 'latin1'));

const FINDERS: ReadonlyMap<string, Finder> = new Map([
  ['keys', from(1)],
  ['psubscribe', from(1)],
  ['pubsub|channels', from(2)],
  ['pubsub|shardchannels', from(2)],
  ['function|list', from(2)],
  ['acl|setuser', inRules],
  ...['scan', 'hscan', 'sscan', 'zscan'].map((name) => [name, afterMatch] as const),
]);

const tooLong = fault('LIMIT', `a pattern may take ${PATTERN_BYTES_MAX >> 20} MiB`);
const tooWild = fault(
  'LIMIT',
  `pattern too complex: the parts between stars that contain ? or [ may match at most ${WILD_PLACES_MAX} characters in total`,
);

/** `name` is the command's name, including its subcommand. */
export function refusalOfCostlyPatterns(name: string, args: readonly Buffer[]): Failure | undefined {
  const long = FINDERS.get(name)?.(args).filter(({ length }) => length > WILD_PLACES_MAX);
  if (long === undefined) return undefined;
  if (long.some(({ length }) => length > PATTERN_BYTES_MAX)) return tooLong;
  return long.some(isTooWild) ? tooWild : undefined;
}

const isTooWild = (pattern: Buffer): boolean =>
  pattern.includes('*') && new CompiledGlob(pattern.toString('latin1')).wildPlaces > WILD_PLACES_MAX;
