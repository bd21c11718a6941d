/**
 * Strips conditions, such as the IFEQ of SET, from the commands that a source Redis replicates during a live migration.
 * The source replicates a command only if its condition held. So Piazza need not support the condition, and must not
 * evaluate it again, perhaps with another result.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { isKeyword } from '../../redis/resp/parse/keyword.ts';

type Args = readonly Buffer[];

/** The number of arguments in each option, including its name. */
type Widths = Readonly<Record<string, number>>;

const DEL = Buffer.from('DEL');

const COMPARISONS: Widths = { ifeq: 2, ifne: 2, ifdeq: 2, ifdne: 2 };
const OF_SET: Widths = { nx: 1, xx: 1, get: 1, keepttl: 1, ex: 2, px: 2, exat: 2, pxat: 2 };

const OF_STREAMS: Widths = {
  nomkstream: 1,
  keepref: 1,
  delref: 1,
  acked: 1,
  maxlen: 2,
  minid: 2,
  limit: 2,
  idmp: 3,
  idmpauto: 2,
};

/** Returns the command without its conditions. `name` must be in lower case. */
export function decided(name: string, args: Args): Args {
  switch (name) {
    case 'set':
      return args.length > 3 ? without(args, 3, COMPARISONS, OF_SET) : args;
    case 'delex':
    case 'delifeq':
      return [DEL, ...args.slice(1, 2)];
    case 'xadd':
    case 'xtrim':
      return isApproximate(args) ? args : without(args, 2, { limit: 2 }, OF_STREAMS);
    default:
      return args;
  }
}

/**
 * Whether the trim is approximate (`~`). A source normally replicates such a trim as an exact one (`=`), but keeps its
 * LIMIT. LIMIT is valid only with `~`, and so must be removed from an exact trim.
 */
function isApproximate(args: Args): boolean {
  for (const [at] of optionsIn(args, 2, OF_STREAMS)) if (hasSign(args, at, '~')) return true;
  return false;
}

function without(args: Args, from: number, dropped: Widths, kept: Widths): Args {
  const places = [...optionsIn(args, from, { ...kept, ...dropped })].filter(([, , name]) => name in dropped);
  return places.length === 0
    ? args
    : args.filter((_, at) => !places.some(([first, end]) => at >= first && at < end));
}

/** Yields the options from index `from`, up to the first argument that is not a known option. */
function* optionsIn(
  args: Args,
  from: number,
  widths: Widths,
): Generator<[first: number, end: number, name: string]> {
  const names = Object.keys(widths);
  for (let at = from; ;) {
    const arg = args[at] ?? EMPTY;
    const name = names.find((one) => isKeyword(arg, one));
    if (name === undefined) return;
    const end = at + (widths[name] ?? 1) + Number(hasSign(args, at, '~') || hasSign(args, at, '='));
    yield [at, end, name];
    at = end;
  }
}

function hasSign(args: Args, at: number, sign: string): boolean {
  const arg = args[at] ?? EMPTY;
  const next = args[at + 1] ?? EMPTY;
  return (
    next.length === 1 && next.toString() === sign && (isKeyword(arg, 'maxlen') || isKeyword(arg, 'minid'))
  );
}

/**
 * Commands that are skipped because they change nothing that Piazza stores. Applications reload their scripts after
 * NOSCRIPT, and PFCOUNT only caches its reply.
 */
export const PASSED_OVER: ReadonlySet<string> = new Set([
  'ping',
  'replconf',
  'publish',
  'spublish',
  'script',
  'pfcount',
]);
