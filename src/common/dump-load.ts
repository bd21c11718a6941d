/**
 * How far a new cluster has come with the files of a Redis that its machines have found. It is in the journal, and all servers hear
 * of it with the users.
 *
 *     none ─► claimed ─► loading ─► over          at `claimed`, each machine offers what it has
 *       └────────┴────────────────────▲
 *
 * Invariants (protocol S3)
 *   1. Only the machine with the newest offer takes it further. So no second dump is loaded, not even after FLUSHALL.
 *   2. From `claimed` until `over`, clients of every machine get LOADING. So half a dump is never served.
 *   3. Keys are written only at `loading`, which begins when the cluster had none although clients were kept out.
 */
import { flag, integer, list, oneOf, optional, record, text } from './wire/shape.ts';

const LOAD_STAGES = ['claimed', 'loading', 'over'] as const;

export interface Commands {
  /** The checksum of all. */
  readonly print: number;
  /** Those of the last ones. That of a deletion is odd. */
  readonly tail: readonly number[];
  /** Whether they have come in that order before. */
  readonly isRepeated: boolean;
}

export interface Age {
  /** As the dump says itself, or else `changedAt`. Both in ms since 1970. */
  readonly savedAt: number;
  readonly changedAt: number;
  /** The same for copies of the same files. */
  readonly print: number;
  /** Only of a master with replicas, or of a replica: how far it had come. */
  readonly history?: { readonly id: string; readonly offset: number } | undefined;
  /** Of the files; 0 if their Redis has never had a key. Left out where it says nothing. */
  readonly bytes?: number | undefined;
  /** Of append-only data that has some behind its base. */
  readonly commands?: Commands | undefined;
  /** The prints of other offers whose tails are among its commands. */
  readonly covers?: readonly number[] | undefined;
  /** Append-only data without a command since its rewrite. Its time says nothing about the age of its keys. */
  readonly isRewritten?: boolean | undefined;
}

export interface Offer {
  readonly by: string;
  /** Left out if it has no files. */
  readonly age?: Age | undefined;
}

export interface DumpLoad {
  /** The slave of the machine that loads, or that has claimed it first. */
  readonly by: string;
  readonly stage: (typeof LOAD_STAGES)[number];
  /** Left out by earlier versions, whose first claim wins, and when nothing was loaded. An order has its machine's own. */
  readonly offers?: readonly Offer[] | undefined;
}

const NAME_MAX = 256;
const OFFERS_MAX = 256;
export const TAIL_COMMANDS = 16;

/** A replica logs a command within this time of its master. */
const LAG_MS = 1_500;

const count = integer(0, Number.MAX_SAFE_INTEGER);

const age = record<Age>({
  savedAt: count,
  changedAt: count,
  print: count,
  history: optional(record({ id: text(NAME_MAX), offset: count })),
  bytes: optional(count),
  commands: optional(record({ print: count, tail: list(count, TAIL_COMMANDS), isRepeated: flag })),
  covers: optional(list(count, OFFERS_MAX)),
  isRewritten: optional(flag),
});

/** As it comes from another server. */
export const dumpLoad = record<DumpLoad>({
  by: text(NAME_MAX),
  stage: oneOf(...LOAD_STAGES),
  offers: optional(list(record<Offer>({ by: text(NAME_MAX), age: optional(age) }), OFFERS_MAX)),
});

export const isLoading = (load: DumpLoad | undefined): boolean => load !== undefined && load.stage !== 'over';

export const isLoadingAt = (load: DumpLoad | undefined, slave: string): boolean =>
  isLoading(load) && load?.by === slave;

/**
 * Whether `a` has all that `b` has. A replica may save later than its master, so offsets count before times. Those of different
 * histories prove nothing: a deposed master's go on rising.
 */
export function isAsNew(a: Age, b: Age): boolean {
  if (areCopies(a, b)) return true;
  const later = a.savedAt - b.savedAt || a.changedAt - b.changedAt;
  if (isBlank(b)) return beatsBlank(a, b);
  if (isBlank(a)) return false;
  if (a.history === undefined || b.history === undefined)
    return a.history === b.history && later >= 0 && timeDecides(a, b);
  return a.history.id === b.history.id && (a.history.offset - b.history.offset || later) >= 0;
}

/** With `rdbchecksum no`, different dumps may have the same size and end. */
const areCopies = (a: Age, b: Age): boolean =>
  a.print === b.print &&
  a.history?.offset === b.history?.offset &&
  (isAppendOnly(a) || a.savedAt === b.savedAt);

/** An empty dump may be of an emptied master whose replicas are long gone. Only a dump shows that it is no replica's. */
const beatsBlank = (age: Age, blank: Age): boolean =>
  age.history === undefined && (isAppendOnly(blank) || !isAppendOnly(age));

export const isAppendOnly = (age: Age): boolean => age.commands !== undefined || age.isRewritten === true;

/** Of a Redis that was only installed, or of a replica that has never reached its master. */
export const isBlank = ({ bytes, history }: Age): boolean => bytes === 0 && history === undefined;

/**
 * A deposed master goes on writing when keys expire, so later commands must continue the earlier ones. Much smaller files may be of
 * another Redis, which has only the key of a health check.
 */
function timeDecides(later: Age, earlier: Age): boolean {
  if (later.isRewritten === true || earlier.isRewritten === true) return false;
  const isAsLarge = isHalfAsLarge(later, earlier);
  const own = later.commands;
  const theirs = earlier.commands;
  if (own === undefined || theirs === undefined) return own === theirs && isAsLarge;
  const shared = sharedTailOf(later, earlier);
  if (theirs.isRepeated || !isTelling(shared)) return isAsLarge && own.print === theirs.print;
  return isAsLarge || shared.length === TAIL_COMMANDS;
}

const isHalfAsLarge = (a: Age, b: Age): boolean => (a.bytes ?? Infinity) >= (b.bytes ?? 0) / 2;

/** The last commands of the earlier files, as far as the later ones are known to have them. */
function sharedTailOf(later: Age, earlier: Age): readonly number[] {
  const own = tailOf(later);
  const theirs = tailOf(earlier);
  const isCovered = later.covers?.includes(earlier.print) === true;
  // Commands may recur, in the files of a deposed master that only its expiries have made later.
  if (isCovered && !own.slice(-1).some(isDeletion)) return theirs;
  const shared = endAlike(own, theirs) ? theirs.slice(-own.length) : [];
  return shared.length === TAIL_COMMANDS || later.changedAt - earlier.changedAt < LAG_MS ? shared : [];
}

const tailOf = ({ commands }: Age): readonly number[] => commands?.tail ?? [];

const endAlike = (a: readonly number[], b: readonly number[]): boolean =>
  a.slice(-b.length).join() === b.slice(-a.length).join();

/** Counters and health checks write the same again and again, at any server, and the same keys expire at two masters. */
const isTelling = (tail: readonly number[]): boolean =>
  2 * new Set(tail).size > tail.length && !tail.every(isDeletion);

const isDeletion = (checksum: number): boolean => checksum % 2 === 1;

/** The machine that is to go on. Undefined if no offer is as new as all others. */
export function newestOf({ by, offers = [] }: DumpLoad): string | undefined {
  const ages = offers.flatMap((offer) => offer.age ?? []);
  if (ages.length === 0) return by;
  return offers.find(({ age: own }) => own !== undefined && ages.every((other) => isAsNew(own, other)))?.by;
}

/** What holds after this order; undefined if it is refused. A step may be repeated, since its answer may get lost. */
export function loadAfter(load: DumpLoad | undefined, next: DumpLoad): DumpLoad | undefined {
  const { by, stage } = next;
  if (load === undefined) return stage === 'loading' ? undefined : next;
  if (load.stage !== 'claimed' || load.offers === undefined)
    return load.by === by && LOAD_STAGES.indexOf(stage) >= LOAD_STAGES.indexOf(load.stage)
      ? { ...load, stage }
      : undefined;
  if (stage === 'claimed') return withOffer(load, next);
  if (newestOf(load) !== by) return undefined;
  return stage === 'loading' ? { ...load, by, stage } : { by, stage };
}

function withOffer(load: DumpLoad, { by, offers: own }: DumpLoad): DumpLoad | undefined {
  const offers = [...(load.offers ?? []).filter((offer) => offer.by !== by), ...(own ?? [])];
  return own === undefined || offers.length > OFFERS_MAX ? undefined : { ...load, offers };
}
