/** Turns a wave into a job, and the job's result into its commands' replies (protocol, Y1, Y2 and Y4). */
import type { Partition } from '../../common/ids.ts';
import { decodeSpans, encodeSpans, rounded, type Span } from '../../common/message/trace.ts';
import { partitionOf, type Sharding } from '../../common/slot.ts';
import { addAll, addTo, flat } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Part } from '../../redis/commands/part.ts';
import { isPublish } from '../../redis/frontend/pubsub/transactions.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import type { NamedText } from '../../redis/frontend/scripting/script-cache.ts';
import { encodeUsersError, usersErrorIn } from '../../redis/resp/users-errors.ts';
import { encodeCommand, encodeReply } from '../../redis/resp/writer.ts';
import type { Job, JobResult, Piece, PlacedWatches, Unit } from '../../redis/rounds/batches.ts';
import { isError, unknown } from '../refusal.ts';
import { type Cut, cutOf, encodedList, piecesIn, replyOfCut } from './pieces.ts';
import { isOfSearch, mayStray, type Work } from './work.ts';

export interface Drafted {
  readonly job: Job;
  readonly scripts: readonly NamedText[];
  readonly bytes: number;
  /** The reply to each command of the wave. */
  repliesIn(result: Done, tookMs: number): readonly Buffer[];
}

type Done = JobResult & { readonly kind: 'done' };

const NO_CUTS: readonly Cut[] = [];

const whole = (command: Part): Cut => ({ command, keys: [], partition: undefined, reply: EMPTY });

/** Whether the piece can run at the owner of one partition, or is a message. */
const isPlain = ({ command: { spec }, partition }: ReturnType<typeof piecesIn>[number]): boolean =>
  partition === undefined ? isPublish(spec) : !mayStray(spec) && !isOfSearch(spec);

const isTraced = ({ form }: Work): boolean => form === 'traced';

const isUnit = ({ form }: Work, pieces: number): boolean => form === 'exec' || pieces > 1;

const arePlain = (works: readonly Work[], cuts: readonly (readonly Cut[])[]): boolean =>
  works.every(({ watches }) => watches.length === 0) &&
  cuts.every((some) => some.every((cut) => piecesIn(cut).every(isPlain)));

export function draftOf(works: readonly Work[], sharding: Sharding, hasStrayed: boolean): Drafted {
  const plainCuts = works.map(({ form, commands }) =>
    form === 'plain' ? NO_CUTS : commands.map((command) => cutOf(command, sharding, form === 'exec')),
  );
  const isTangled = hasStrayed || !arePlain(works, plainCuts);
  const cuts = isTangled
    ? works.map(({ form, commands }) => (form === 'plain' ? NO_CUTS : commands.map(whole)))
    : plainCuts;
  const pieces: Piece[] = [];
  const units: Unit[] = [];
  const scripts: NamedText[] = [];
  for (const [place, work] of works.entries()) {
    const from = pieces.length;
    if (work.form === 'plain') pieces.push(work);
    else addAll(pieces, piecesOfCuts(work, cuts[place] ?? NO_CUTS));
    if (isUnit(work, pieces.length - from))
      units.push({
        from,
        to: pieces.length,
        isExec: work.form === 'exec',
        watches: watchesOf(work, sharding),
      });
    if (work.scripts.length > 0) addAll(scripts, work.scripts);
  }
  const [first] = works;
  const form = first?.form === 'cut' ? 'cut' : isTangled ? 'tangled' : 'plain';
  return {
    job: {
      form,
      isRead: works.every(({ isRead }) => isRead),
      isTraced: works.some(isTraced),
      name: first?.name,
      pieces,
      units,
    },
    scripts,
    bytes: pieces.reduce((sum, { raw }) => sum + raw.length, 0),
    repliesIn: (result, tookMs) => repliesTo(works, cuts, result, tookMs),
  };
}

const piecesOfCuts = ({ isResp3, isNoTouch, mark }: Work, cuts: readonly Cut[]): readonly Piece[] =>
  flat(cuts.map(piecesIn)).map(({ partition, command: { args, database = 0 } }) => ({
    partition,
    database,
    isResp3,
    isNoTouch,
    mark,
    raw: encodeCommand(args),
  }));

function watchesOf({ watches }: Work, { partitions }: Sharding): readonly PlacedWatches[] {
  if (watches.length === 0) return [];
  const numbers = new Map<Partition, number[]>();
  for (const { slot, number } of watches) addTo(numbers, partitionOf(slot, partitions), number);
  return Array.from(numbers, ([partition, some]) => ({ partition, numbers: some }));
}

const unreadable = unknown('invalid-reply');

function repliesTo(
  works: readonly Work[],
  cuts: readonly (readonly Cut[])[],
  { replies, instead }: Done,
  tookMs: number,
): readonly Buffer[] {
  const spans = (): readonly Span[] => spansOf(replies, tookMs);
  let next = 0;
  let unit = 0;
  return works.map((work, place) => {
    const own = cuts[place] ?? NO_CUTS;
    const from = next;
    if (work.form === 'plain' || work.form === 'cut') return replies[next++] ?? unreadable;
    for (const cut of own) for (const piece of piecesIn(cut)) piece.reply = replies[next++] ?? unreadable;
    return (
      (isUnit(work, next - from) ? instead[unit++] : undefined) ?? replyTo(work, own.map(replyOfCut), spans)
    );
  });
}

function replyTo(
  { form, commands: [first] }: Work,
  replies: readonly Buffer[],
  spans: () => readonly Span[],
): Buffer {
  if (form === 'exec') return encodedList(replies);
  const [only = EMPTY] = replies;
  // The wire does not tell the origin of a command's error, so a script's counts as a user's (L3).
  if (isError(only))
    return first !== undefined && isScript(first.spec) ? encodeUsersError(usersErrorIn(only)) : only;
  if (form === 'command') return only;
  return encodedList([only, encodeReply(encodeSpans(spans()), 2)]);
}

/** The last reply of a traced job is the conductor's span. */
const spansOf = (replies: readonly Buffer[], tookMs: number): readonly Span[] => [
  { by: 'round', tookMs: rounded(tookMs), marks: [] },
  ...(decodeSpans(replies.at(-1)?.toString() ?? '') ?? []),
];
