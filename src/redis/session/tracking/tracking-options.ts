/** The options of `CLIENT TRACKING ON …`, checked in the same order as in Redis, with the same errors. */
import { Failure } from '../../../common/reply.ts';
import { echoing } from '../../commands/errors.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

/**
 * Which reads are tracked:
 * - `all`: all of them
 * - `optin`: only those after CLIENT CACHING YES
 * - `optout`: all but those after CLIENT CACHING NO
 * - `bcast`: none; the client is told of all changes, whether it has read the key or not
 */
export type TrackingMode = 'all' | 'optin' | 'optout' | 'bcast';

export interface TrackingOptions {
  readonly mode: TrackingMode;
  /** For `bcast`: the beginnings of the keys whose changes are reported. */
  readonly prefixes: readonly string[];
  /** The client that gets the messages instead; 0: none. */
  readonly redirect: number;
  readonly isNoLoop: boolean;
}

const SWITCHES = ['bcast', 'optin', 'optout', 'noloop'] as const;
type Switch = (typeof SWITCHES)[number];

/** `words` are those after ON or OFF. `exists` tells whether there is a client with this id. */
export function trackingOptionsOf(
  words: readonly Buffer[],
  exists: (id: number) => boolean,
): TrackingOptions | Failure {
  const switches = new Set<Switch>();
  const prefixes: string[] = [];
  let redirect = 0;
  const parser = new ArgumentParser(words);
  while (parser.hasMore) {
    const found = parser.takeOneOf(SWITCHES);
    if (found !== undefined) switches.add(found);
    else if (parser.take('prefix', 1)) prefixes.push(parser.text());
    else if (parser.take('redirect', 1)) {
      if (redirect !== 0) return onlyOne;
      redirect = parser.integer();
      if (!exists(redirect)) parser.fail(noSuchClient);
    } else parser.fail();
  }
  const mode = parser.finish(modeOf(switches, prefixes));
  return mode instanceof Failure ? mode : { mode, prefixes, redirect, isNoLoop: switches.has('noloop') };
}

/** The id after REDIRECT; undefined if there is none, or the options are wrong. */
export function redirectIn(words: readonly Buffer[]): number | undefined {
  const options = trackingOptionsOf(words, () => true);
  return options instanceof Failure || options.redirect <= 0 ? undefined : options.redirect;
}

function modeOf(switches: ReadonlySet<Switch>, prefixes: readonly string[]): TrackingMode | Failure {
  const isIn = switches.has('optin');
  const isOut = switches.has('optout');
  if (switches.has('bcast')) return isIn || isOut ? noChoice : (overlapOf(prefixes) ?? 'bcast');
  if (prefixes.length > 0) return needsBroadcast;
  if (isIn && isOut) return bothWays;
  return isIn ? 'optin' : isOut ? 'optout' : 'all';
}

function overlapOf(prefixes: readonly string[]): Failure | undefined {
  for (const [index, prefix] of prefixes.entries())
    for (const other of prefixes.slice(index + 1))
      if (doOverlap(prefix, other)) return overlapping(prefix, `another provided prefix '${other}'`);
  return undefined;
}

/** An error if a new prefix overlaps with one that the client has already given. */
export function overlapWith(known: readonly string[], given: readonly string[]): Failure | undefined {
  for (const prefix of given)
    for (const other of known)
      if (prefix !== other && doOverlap(prefix, other))
        return overlapping(prefix, `an existing prefix '${other}'`);
  return undefined;
}

const doOverlap = (one: string, other: string): boolean => one.startsWith(other) || other.startsWith(one);

const overlapping = (prefix: string, what: string): Failure =>
  echoing(`ERR Prefix '${prefix}' overlaps with ${what}. Prefixes for a single client must not overlap.`);

const onlyOne = new Failure('ERR A client can only redirect to a single other client');
const noSuchClient = new Failure('ERR The client ID you want redirect to does not exist');
const noChoice = new Failure('ERR OPTIN and OPTOUT are not compatible with BCAST');
const needsBroadcast = new Failure('ERR PREFIX option requires BCAST mode to be enabled');
const bothWays = new Failure("ERR You can't specify both OPTIN mode and OPTOUT mode");
