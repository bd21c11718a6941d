/**
 * A new cluster's progress in loading the Redis data files (RDB or AOF) that it finds on its hosts. Each host describes
 * its files in an "offer", and one host is chosen to load them. This state is stored in the cluster's metadata log, and
 * is sent to all servers together with the ACL users.
 *
 *     none ─► claimed ─► loading ─► over          at `claimed`, each machine offers what it has
 *       └────────┴────────────────────▲
 *
 * Invariants (protocol S3)
 *   1. Only the machine whose files are proved newest, or that the operator has chosen, advances the stage.
 *      So no second dump is loaded, not even after FLUSHALL.
 *   2. From `claimed` until `over`, clients of every machine get LOADING. So half a dump is never served.
 *   3. Keys are written only at `loading`, which begins once the cluster is found empty with clients locked out.
 */
import { flag, integer, list, oneOf, optional, record, text, type TypeOf } from './wire/shape.ts';

const LOAD_STAGES = ['claimed', 'loading', 'over'] as const;

const NAME_MAX = 256;
const OFFERS_MAX = 256;

const count = integer(0, Number.MAX_SAFE_INTEGER);

const age = record({
  /**
   * `savedAt` is the save time recorded in the dump, or else `changedAt`, the files' modification time. Both are in ms
   * since 1970. Neither proves which host has the newest data.
   */
  savedAt: count,
  changedAt: count,
  /** A fingerprint of the files' sizes and last bytes, by which a host recognizes its own files. */
  print: count,
  /** The SHA-256 of the files. Missing from a host's first offer. */
  digest: optional(text(NAME_MAX)),
  /** The replication id and offset. Only the dump of a replica, or of a master with replicas, has them. */
  history: optional(record({ id: text(NAME_MAX), offset: count })),
  /** The size of the files, or 0 if they hold neither keys nor commands. */
  bytes: optional(count),
  /** A stored offer may have this flag in place of a size of 0. */
  isEmptied: optional(flag),
  /** Set for append-only files. */
  isRewritten: optional(flag),
  /** Set if a Redis 8 has written the files. */
  isOfRedis8: optional(flag),
});
export type Age = TypeOf<typeof age>;

const offer = record({
  by: text(NAME_MAX),
  /** The description of the host's files. Omitted if it has none. */
  age: optional(age),
  /** The machine's `--load-from`. */
  loadFrom: optional(text(NAME_MAX)),
});
export type Offer = TypeOf<typeof offer>;

export const dumpLoad = record({
  /** The slave id of the host that loads the files or, until that is decided, of the host that made the first claim. */
  by: text(NAME_MAX),
  stage: oneOf(...LOAD_STAGES),
  /**
   * The offer of each host. A request to change this state carries only its sender's offer. Omitted if nothing was
   * loaded. In a stored state without offers, the first claim wins.
   */
  offers: optional(list(offer, OFFERS_MAX)),
});
export type DumpLoad = TypeOf<typeof dumpLoad>;

export const isLoading = (load: DumpLoad | undefined): boolean => load !== undefined && load.stage !== 'over';

export const isLoadingAt = (load: DumpLoad | undefined, slave: string): boolean =>
  isLoading(load) && load?.by === slave;

/**
 * Whether `a` provably has every write that `b` has. Redis generates a new replication id whenever a server becomes a
 * master, so each id identifies one sequence of writes. Offsets under different ids cannot be compared, because a
 * deposed master's offset keeps rising.
 */
export function isAsNew(a: Age, b: Age): boolean {
  if (haveSameContent(a, b)) return true;
  if (a.history === undefined || a.history.id !== b.history?.id) return false;
  // FLUSHALL saves its empty dump before the offset counts that command. So at equal offsets, an empty dump and a
  // non-empty dump hold different data.
  if (a.history.offset === b.history.offset) return !isEmpty(a) && !isEmpty(b);
  return a.history.offset > b.history.offset;
}

const haveSameContent = (a: Age, b: Age): boolean =>
  (a.digest !== undefined && a.digest === b.digest) || (isEmpty(a) && isEmpty(b));

export const isEmpty = ({ bytes, isEmptied }: Age): boolean => bytes === 0 || isEmptied === true;

export const loadedOfferOf = (load: DumpLoad | undefined): Offer | undefined =>
  load?.offers?.find(({ by }) => by === load.by);

/** The distinct values of `--load-from` across all hosts. */
export const chosenIn = (offers: readonly Offer[]): readonly string[] => [
  ...new Set(offers.flatMap(({ loadFrom }) => loadFrom ?? [])),
];

/**
 * The host whose files must be loaded: the operator's choice, or else the host with provably the newest files.
 * Undefined if that does not determine a single host with files.
 */
export function loaderOf({ by: first, offers = [] }: DumpLoad): string | undefined {
  const holders = offers.flatMap(({ by, age }) => (age === undefined ? [] : [{ by, age }]));
  const chosen = chosenIn(offers);
  if (chosen.length > 0) return holders.find(({ by }) => chosen.every((name) => name === by))?.by;
  if (holders.length === 0) return first;
  const newest = holders.filter((one) =>
    holders.every((other) => one === other || isAsNew(one.age, other.age)),
  );
  // All hosts in `newest` have the same data. The host with the latest dump loads it.
  return newest.sort((a, b) => b.age.savedAt - a.age.savedAt || b.age.changedAt - a.age.changedAt)[0]?.by;
}

/**
 * The state after the requested change `next`, or undefined if the change is refused. Repeating a request is allowed,
 * since its reply may get lost.
 */
export function loadAfter(load: DumpLoad | undefined, next: DumpLoad): DumpLoad | undefined {
  const { by, stage } = next;
  if (load === undefined) return stage === 'loading' ? undefined : next;
  if (load.stage !== 'claimed' || load.offers === undefined) return afterStepOfLoader(load, next);
  if (stage === 'claimed') return withOffer(load, next);
  if (loaderOf(load) !== by) return undefined;
  return stage === 'loading' ? { ...load, by, stage } : { by, stage };
}

/**
 * Applies a request from the loading host. After a restart that host may have different files. Its offer is then
 * replaced, so that hosts that join later compare their files with the files that were really loaded.
 */
function afterStepOfLoader(load: DumpLoad, next: DumpLoad): DumpLoad | undefined {
  const { by, stage } = next;
  if (load.by !== by || LOAD_STAGES.indexOf(stage) < LOAD_STAGES.indexOf(load.stage)) return undefined;
  const renewed = loadedOfferOf(next)?.age;
  if (stage !== 'loading' || renewed === undefined) return { ...load, stage };
  const chosen = loadedOfferOf(load)?.age;
  // Drop the other offers if the new files may be older than the chosen files: the old comparison no longer holds.
  return chosen !== undefined && isAsNew(renewed, chosen) ? withOffer(load, next) : next;
}

function withOffer(load: DumpLoad, { by, offers: own }: DumpLoad): DumpLoad | undefined {
  const offers = [...(load.offers ?? []).filter((one) => one.by !== by), ...(own ?? [])];
  return own === undefined || offers.length > OFFERS_MAX ? undefined : { ...load, offers };
}
