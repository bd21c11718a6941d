/**
 * What a machine does next while a new cluster chooses among the files of its machines (protocol S3). It does not know what
 * those are, or how they are loaded.
 */
import { type Age, type DumpLoad, isAppendOnly, newestOf, type Offer } from '../../common/dump-load.ts';
import { bytesText, durationText } from '../../common/text/amounts.ts';

/** How long files that show no sign of replicas wait for the offers of other machines. */
export const ALONE_MS = 3_000;

export type Choice =
  | { readonly kind: 'load' }
  /** Another machine has gone on. */
  | { readonly kind: 'leave' }
  /** `why`: for the log, if somebody may have to act. */
  | { readonly kind: 'wait'; readonly why?: string };

interface Chooser {
  readonly id: string;
  readonly machines: number;
  /** Since its own offer. */
  readonly waitedMs: number;
}

export function choiceOf(load: DumpLoad, { id, machines, waitedMs }: Chooser): Choice {
  const { by, stage, offers } = load;
  if (stage !== 'claimed' || offers === undefined)
    return { kind: by === id && stage !== 'over' ? 'load' : 'leave' };
  const holders = offers.filter(({ age }) => age !== undefined);
  const hasReplicas = holders.length > 1 || holders.some(({ age }) => age?.history !== undefined);
  if (offers.length < machines && waitedMs < ALONE_MS) return { kind: 'wait' };
  if (offers.length < machines && hasReplicas) {
    const why = `only ${offers.length} of ${machines} machines have started, and another may have newer files: start all of --servers`;
    return { kind: 'wait', why };
  }
  const newest = newestOf(load);
  return newest === id ? { kind: 'load' } : waitingFor(newest, holders, waitedMs);
}

function waitingFor(newest: string | undefined, holders: readonly Offer[], waitedMs: number): Choice {
  // A machine may still be looking for the commands of another among its own.
  if (waitedMs < ALONE_MS) return { kind: 'wait' };
  if (newest !== undefined)
    return { kind: 'wait', why: `${newest} has the newest files: start it if it is down` };
  const latest = Math.max(...holders.map(({ age }) => age?.savedAt ?? 0));
  const names = holders.map((holder) => described(holder, latest)).join(', ');
  const why = `the files of ${names} disagree on which is the newest: keep those that Redis would load at the master, or a replica's if it saves none. Move the others away, and restart their machines`;
  return { kind: 'wait', why };
}

/** What an operator needs to choose. */
function described({ by, age }: Offer, latest: number): string {
  if (age === undefined) return by;
  const { savedAt, bytes, history } = age;
  const facts = [
    kindOf(age),
    latest - savedAt < 1_000 ? 'written last' : `written ${durationText(latest - savedAt)} earlier`,
    ...(bytes === undefined ? [] : [bytes === 0 ? 'no keys' : bytesText(bytes)]),
    ...(history === undefined ? [] : [`offset ${history.offset} of ${history.id.slice(0, 8)}`]),
  ];
  return `${by} (${facts.join(', ')})`;
}

function kindOf(age: Age): string {
  if (age.isRewritten === true) return 'append-only, with keys of unknown age';
  return isAppendOnly(age) ? 'append-only' : 'a dump';
}
