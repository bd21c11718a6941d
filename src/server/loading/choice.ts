/**
 * A new cluster that replaces a Redis master and its replicas may find Redis data files on several hosts, but loads
 * those of only one (protocol S3). Each server describes its files to the cluster in an "offer". This file decides a
 * server's next step from the offers. Reading and loading the files happens elsewhere.
 */
import {
  type Age,
  chosenIn,
  type DumpLoad,
  isAsNew,
  isEmpty,
  loadedOfferOf,
  loaderOf,
  type Offer,
} from '../../common/dump-load.ts';
import { bytesText, durationText } from '../../common/text/amounts.ts';

/** How long to wait quietly for offers. Servers that are started together all make theirs within this time. */
export const START_MS = 3_000;

export type Choice =
  | { readonly kind: 'load' }
  /** Another machine is loading, or loading is over. */
  | { readonly kind: 'leave' }
  /** Keep waiting. `why` is a log message, set if the operator may have to act. */
  | { readonly kind: 'wait'; readonly why?: string };

interface Chooser {
  readonly id: string;
  readonly machines: number;
  /** The time since this machine made its offer. */
  readonly waitedMs: number;
}

export function choiceOf(load: DumpLoad, { id, machines, waitedMs }: Chooser): Choice {
  const { by, stage, offers } = load;
  if (stage !== 'claimed' || offers === undefined)
    return { kind: by === id && stage !== 'over' ? 'load' : 'leave' };
  const loader = loaderOf(load);
  const isComplete = offers.length >= machines;
  if (isComplete && loader === id) return { kind: 'load' };
  if (waitedMs < START_MS) return { kind: 'wait' };
  if (!isComplete && needsProof(offers)) {
    const missing = `only ${offers.length} of ${machines} machines have started, and another may have newer files`;
    return asking(`${missing}: start all of --servers, or choose`, offers);
  }
  if (loader === undefined) return asking(doubtAbout(offers), offers);
  return loader === id
    ? { kind: 'load' }
    : { kind: 'wait', why: `${loader} is to load its files: start it if it is down. ${IF_GONE}` };
}

const IF_GONE =
  'If it is gone for good, begin anew: stop all machines, and remove their folders piazza-server';

const needsProof = (offers: readonly Offer[]): boolean =>
  chosenIn(offers).length === 0 && offers.some(({ age }) => age !== undefined);

function doubtAbout(offers: readonly Offer[]): string {
  const chosen = chosenIn(offers);
  if (chosen.length === 0) return lackOfProofIn(offers);
  const options = offers.flatMap(({ by, loadFrom }) =>
    loadFrom === undefined ? [] : `${by} names ${loadFrom}`,
  );
  return `--load-from must name one running machine with files, or be left out, but ${options.join(', and ')}`;
}

function lackOfProofIn(offers: readonly Offer[]): string {
  const doubt = 'nothing proves which files are the newest';
  const unread = offers
    .filter(({ age }) => age !== undefined && age.digest === undefined)
    .map(({ by }) => by);
  return unread.length === 0
    ? doubt
    : `${doubt}, but ${unread.join(' and ')} may still be computing a checksum`;
}

const asking = (doubt: string, offers: readonly Offer[]): Choice => ({
  kind: 'wait',
  why:
    `${doubt}. ${offersText(offers)}. ` +
    'To choose, restart one machine with --load-from NAME, usually with the name of the last master',
});

/** Describes each host's files, so that an operator can choose among them. */
export function offersText(offers: readonly Offer[]): string {
  const latest = Math.max(...offers.map(({ age }) => age?.savedAt ?? 0));
  return offers.map((offer) => offerText(offer, latest)).join('; ');
}

function offerText({ by, age }: Offer, latest: number): string {
  if (age === undefined) return `${by} has no files`;
  const { savedAt, bytes, history, isRewritten } = age;
  const facts = [
    latest - savedAt < 1_000 ? 'written last' : `written ${durationText(latest - savedAt)} earlier`,
    ...(isEmpty(age) ? ['no keys'] : []),
    ...(bytes === undefined || bytes === 0 ? [] : [bytesText(bytes)]),
    ...(history === undefined ? [] : [`offset ${history.offset} of ${history.id.slice(0, 8)}`]),
  ];
  return `${by} has ${isRewritten === true ? 'append-only files' : 'a dump'} (${facts.join(', ')})`;
}

/**
 * Whether a server may join although its own files were not loaded. They must provably hold nothing newer, or the
 * operator must have chosen other files.
 */
export function mayJoin(load: DumpLoad | undefined, own: Offer & { readonly age: Age }): boolean {
  const loaded = loadedOfferOf(load);
  if (loaded?.age === undefined) return isEmpty(own.age) && own.age.history === undefined;
  if (own.loadFrom === loaded.by) return true;
  return isAsNew(loaded.age, own.age) || wasConsidered(load?.offers ?? [], own);
}

/** Whether the cluster had an offer for exactly these files when it made its choice. */
const wasConsidered = (offers: readonly Offer[], own: Offer & { readonly age: Age }): boolean =>
  offers.some(
    ({ by, age }) =>
      by === own.by &&
      age?.print === own.age.print &&
      age.savedAt === own.age.savedAt &&
      (age.digest === undefined || age.digest === own.age.digest),
  );
