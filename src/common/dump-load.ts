/**
 * A new cluster's progress in loading the Redis files that its machines have found. The state is in the journal, and is
 * sent to all servers together with the ACL users.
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
import { flag, integer, list, oneOf, optional, record, text } from './wire/shape.ts';

const LOAD_STAGES = ['claimed', 'loading', 'over'] as const;

export interface Age {
  /** When the dump says that it was saved, or else `changedAt`. Both are in ms since 1970, and prove nothing. */
  readonly savedAt: number;
  readonly changedAt: number;
  /** A checksum of the files' sizes and ends, by which a machine recognizes its own files. */
  readonly print: number;
  /** The SHA-256 of the files. A machine's first offer and version 0.2.0 leave it out. */
  readonly digest?: string | undefined;
  /** The replication id and offset. Only the dump of a replica, or of a master with replicas, has them. */
  readonly history?: { readonly id: string; readonly offset: number } | undefined;
  /** The size of the files, if they have content. Version 0.2.0 takes 0 to mean that their Redis has never had a key. */
  readonly bytes?: number | undefined;
  /** Marks files with neither keys nor commands whose `bytes` must not be 0, since they may follow a FLUSHALL. */
  readonly isEmptied?: boolean | undefined;
  /** Marks all append-only data. Under this name the mark also keeps version 0.2.0 from choosing by time. */
  readonly isRewritten?: boolean | undefined;
  /** Only version 0.2.0 writes and reads these two. Without them it would choose among append-only files by time. */
  readonly commands?:
    { readonly print: number; readonly tail: readonly number[]; readonly isRepeated: boolean } | undefined;
  readonly covers?: readonly number[] | undefined;
}

export interface Offer {
  readonly by: string;
  /** Omitted if the machine has no files. */
  readonly age?: Age | undefined;
  /** The machine's `--load-from`. */
  readonly loadFrom?: string | undefined;
}

export interface DumpLoad {
  /** The slave of the machine that loads, or that made the first claim. */
  readonly by: string;
  readonly stage: (typeof LOAD_STAGES)[number];
  /**
   * What each machine offers. An order carries only its sender's offer. Omitted when nothing was loaded, and by earlier
   * versions, in which the first claim wins.
   */
  readonly offers?: readonly Offer[] | undefined;
}

const NAME_MAX = 256;
const OFFERS_MAX = 256;
const TAIL_MAX = 16;

const count = integer(0, Number.MAX_SAFE_INTEGER);

const age = record<Age>({
  savedAt: count,
  changedAt: count,
  print: count,
  history: optional(record({ id: text(NAME_MAX), offset: count })),
  bytes: optional(count),
  digest: optional(text(NAME_MAX)),
  isEmptied: optional(flag),
  isRewritten: optional(flag),
  commands: optional(record({ print: count, tail: list(count, TAIL_MAX), isRepeated: flag })),
  covers: optional(list(count, OFFERS_MAX)),
});

const offer = record<Offer>({ by: text(NAME_MAX), age: optional(age), loadFrom: optional(text(NAME_MAX)) });

/** Validates a `DumpLoad` from another server. */
export const dumpLoad = record<DumpLoad>({
  by: text(NAME_MAX),
  stage: oneOf(...LOAD_STAGES),
  offers: optional(list(offer, OFFERS_MAX)),
});

export const isLoading = (load: DumpLoad | undefined): boolean => load !== undefined && load.stage !== 'over';

export const isLoadingAt = (load: DumpLoad | undefined, slave: string): boolean =>
  isLoading(load) && load?.by === slave;

/**
 * Whether `a` is proved to have every write that `b` has. Redis draws a new replication id whenever a server becomes a master, so
 * one id names one sequence of writes. Offsets under different ids prove nothing: those of a deposed master go on rising.
 */
export function isAsNew(a: Age, b: Age): boolean {
  if (haveSameContent(a, b)) return true;
  if (a.history === undefined || a.history.id !== b.history?.id) return false;
  // FLUSHALL saves its empty dump before the offset counts that command.
  if (a.history.offset === b.history.offset) return !isEmpty(a) && !isEmpty(b);
  return a.history.offset > b.history.offset;
}

const haveSameContent = (a: Age, b: Age): boolean =>
  (a.digest !== undefined && a.digest === b.digest) || (isEmpty(a) && isEmpty(b));

export const isEmpty = ({ bytes, isEmptied }: Age): boolean => bytes === 0 || isEmptied === true;

export const loadedOfferOf = (load: DumpLoad | undefined): Offer | undefined =>
  load?.offers?.find(({ by }) => by === load.by);

/** The machines that `--load-from` names at any machine. */
export const chosenIn = (offers: readonly Offer[]): readonly string[] => [
  ...new Set(offers.flatMap(({ loadFrom }) => loadFrom ?? [])),
];

/** The machine that must load. Undefined if neither the operator nor a proof names exactly one with files. */
export function loaderOf({ by: first, offers = [] }: DumpLoad): string | undefined {
  const holders = offers.flatMap(({ by, age }) => (age === undefined ? [] : [{ by, age }]));
  const chosen = chosenIn(offers);
  if (chosen.length > 0) return holders.find(({ by }) => chosen.every((name) => name === by))?.by;
  if (holders.length === 0) return first;
  const newest = holders.filter((one) =>
    holders.every((other) => one === other || isAsNew(one.age, other.age)),
  );
  // All of `newest` have the same data. Among different dumps with one offset, version 0.2.0 also takes the latest.
  return newest.sort((a, b) => b.age.savedAt - a.age.savedAt || b.age.changedAt - a.age.changedAt)[0]?.by;
}

/**
 * The state after the order `next`, or undefined if it is refused. A step may be repeated, since its answer may get
 * lost.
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
 * A restarted loader may have other files. Its offer is renewed, so that late machines compare their files with those
 * really loaded.
 */
function afterStepOfLoader(load: DumpLoad, next: DumpLoad): DumpLoad | undefined {
  const { by, stage } = next;
  if (load.by !== by || LOAD_STAGES.indexOf(stage) < LOAD_STAGES.indexOf(load.stage)) return undefined;
  const renewed = loadedOfferOf(next)?.age;
  if (stage !== 'loading' || renewed === undefined) return { ...load, stage };
  const chosen = loadedOfferOf(load)?.age;
  // The other offers have lost against the chosen files, which says nothing about files that may be older.
  return chosen !== undefined && isAsNew(renewed, chosen) ? withOffer(load, next) : next;
}

function withOffer(load: DumpLoad, { by, offers: own }: DumpLoad): DumpLoad | undefined {
  const offers = [...(load.offers ?? []).filter((one) => one.by !== by), ...(own ?? [])];
  return own === undefined || offers.length > OFFERS_MAX ? undefined : { ...load, offers };
}
