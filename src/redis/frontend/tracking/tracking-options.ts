/** The options of `CLIENT TRACKING ON …`, checked in the same order as in Redis, with the same errors. */
import { Failure } from '../../../common/reply.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

/**
 * Which reads are tracked:
 * - `all`: all of them
 * - `optin`: only those after CLIENT CACHING YES
 * - `optout`: all but those after CLIENT CACHING NO
 * - `bcast`: none; the client is told of all changes, whether it has read the key or not
 */
export type TrackingMode = 'all' | 'optin' | 'optout' | 'bcast';

export interface TrackingOptions {
  readonly switches: ReadonlySet<Switch>;
  /** In `bcast` mode, the key prefixes whose changes are reported. */
  readonly prefixes: readonly string[];
  /** The id of the client to which invalidations are redirected; 0 if there is none. */
  readonly redirect: number;
}

const SWITCHES = ['bcast', 'optin', 'optout', 'noloop'] as const;
type Switch = (typeof SWITCHES)[number];

/** `args` are those after ON or OFF. `exists` tells whether there is a client with this id. */
export function trackingOptionsOf(
  args: readonly Buffer[],
  exists: (id: number) => boolean,
): TrackingOptions | Failure {
  const switches = new Set<Switch>();
  const prefixes: string[] = [];
  let redirect = 0;
  const parser = new ArgumentParser(args);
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
  return parser.finish({ switches, prefixes, redirect });
}

/** The id after REDIRECT; undefined if there is none, or the options are wrong. */
export function redirectIn(args: readonly Buffer[]): number | undefined {
  const options = trackingOptionsOf(args, () => true);
  return options instanceof Failure || options.redirect <= 0 ? undefined : options.redirect;
}

/** The mode that the options select, or an error. `before` is the client's current mode, if tracking is already on. */
export function modeOf(
  { switches, prefixes }: TrackingOptions,
  before: TrackingMode | undefined,
): TrackingMode | Failure {
  const isBroadcast = switches.has('bcast');
  const isIn = switches.has('optin');
  const isOut = switches.has('optout');
  if (!isBroadcast && prefixes.length > 0) return needsBroadcast;
  if (before !== undefined && (before === 'bcast') !== isBroadcast) return otherBroadcast;
  if (isBroadcast) return isIn || isOut ? noChoice : 'bcast';
  return choiceOf(isIn, isOut, before);
}

function choiceOf(isIn: boolean, isOut: boolean, before: TrackingMode | undefined): TrackingMode | Failure {
  if (isIn && isOut) return bothWays;
  if (isIn) return before === 'optout' ? otherChoice : 'optin';
  if (isOut) return before === 'optin' ? otherChoice : 'optout';
  return 'all';
}

const onlyOne = new Failure('ERR A client can only redirect to a single other client');
const noSuchClient = new Failure('ERR The client ID you want redirect to does not exist');
const noChoice = new Failure('ERR OPTIN and OPTOUT are not compatible with BCAST');
const needsBroadcast = new Failure('ERR PREFIX option requires BCAST mode to be enabled');
const bothWays = new Failure("ERR You can't specify both OPTIN mode and OPTOUT mode");
const ANEW = 'before disabling tracking for this client, and then re-enabling it with a different mode.';
const otherBroadcast = new Failure(`ERR You can't switch BCAST mode on/off ${ANEW}`);
const otherChoice = new Failure(`ERR You can't switch OPTIN/OPTOUT mode ${ANEW}`);
