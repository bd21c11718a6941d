/** Turns a wave into a job, and the job's result into its commands' replies (protocol, Y1, Y2 and Y4). */
import { keysIn, type Partition } from '../../common/ids.ts';
import { decodeSpans, encodeSpans, rounded, type Span } from '../../common/message/trace.ts';
import { partitionOf, partitionOfKey, type Sharding } from '../../common/slot.ts';
import { addAll, addTo } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { keysOf } from '../../redis/commands/check.ts';
import { contextIn } from '../../redis/commands/context.ts';
import type { Part } from '../../redis/commands/part.ts';
import { isPublish } from '../../redis/frontend/pubsub/transactions.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import type { NamedText } from '../../redis/frontend/scripting/script-cache.ts';
import { encodeUsersError, usersErrorIn } from '../../redis/resp/users-errors.ts';
import { encodeCommand, encodeReply } from '../../redis/resp/writer.ts';
import type { Job, JobResult, Piece, PlacedWatches, Unit } from '../../redis/rounds/batches.ts';
import { isError, unknown } from '../refusal.ts';
import { encodedList, joinedReply, type SplitCommand, splitOf } from '../split-commands.ts';
import { isOfSearch, mayStray, type Work } from './work.ts';

export interface Drafted {
  readonly job: Job;
  readonly scripts: readonly NamedText[];
  readonly bytes: number;
  /** The reply to each command of the wave. */
  repliesIn(result: Done, tookMs: number): readonly Buffer[];
}

type Done = JobResult & { readonly kind: 'done' };

/** A command of a job. It is one piece, or one for each of its subcommands, which then need no copies of keys. */
interface PlacedCommand {
  readonly command: Part;
  /** Undefined unless the command names keys, and all are in one partition. */
  readonly partition: Partition | undefined;
  readonly split: SplitCommand | undefined;
}

const NO_COMMANDS: readonly PlacedCommand[] = [];

const whole = (command: Part): PlacedCommand => ({ command, partition: undefined, split: undefined });

function placedOf(command: Part, sharding: Sharding, isInExec: boolean): PlacedCommand {
  const { spec, args, database = 0 } = command;
  const partitions = keysIn(database, keysOf(spec, args)).map((key) => partitionOfKey(key, sharding));
  const [first] = partitions;
  if (partitions.every((other) => other === first)) return { command, partition: first, split: undefined };
  // A subcommand of XREADGROUP can fail, and the others could then be undone only with the whole transaction.
  if (isInExec && spec.name === 'xreadgroup') return whole(command);
  return { command, partition: undefined, split: splitOf(spec.name, args, partitions) };
}

/** Whether each piece of the command can run at the owner of one partition, or is a message. */
const isPartitioned = ({ command: { spec }, partition, split }: PlacedCommand): boolean =>
  partition === undefined && split === undefined ? isPublish(spec) : !mayStray(spec) && !isOfSearch(spec);

const isTraced = ({ form }: Work): boolean => form === 'traced';

const isUnit = ({ form }: Work, pieces: number): boolean => form === 'exec' || pieces > 1;

/** The commands of each work with their partitions. Undefined if the job must run at the conductor. */
function partitionedOf(works: readonly Work[], sharding: Sharding): (readonly PlacedCommand[])[] | undefined {
  if (works.some(({ watches }) => watches.length > 0)) return undefined;
  const placed = works.map(({ form, commands }) =>
    form === 'plain' ? NO_COMMANDS : commands.map((command) => placedOf(command, sharding, form === 'exec')),
  );
  return placed.every((some) => some.every(isPartitioned)) ? placed : undefined;
}

const wholeCommandsOf = ({ form, commands }: Work): readonly PlacedCommand[] =>
  form === 'plain' ? NO_COMMANDS : commands.map(whole);

const formOf = (first: Work | undefined, isPlain: boolean): Job['form'] =>
  first?.form === 'cut' ? 'cut' : isPlain ? 'plain' : 'tangled';

export function draftOf(works: readonly Work[], sharding: Sharding, hasStrayed: boolean): Drafted {
  const partitioned = hasStrayed ? undefined : partitionedOf(works, sharding);
  const placed = partitioned ?? works.map(wholeCommandsOf);
  const pieces: Piece[] = [];
  const units: Unit[] = [];
  const scripts: NamedText[] = [];
  for (const [place, work] of works.entries()) {
    const from = pieces.length;
    if (work.form === 'plain') pieces.push(work);
    else for (const command of placed[place] ?? NO_COMMANDS) addPieces(pieces, work, command);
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
  return {
    job: {
      form: formOf(first, partitioned !== undefined),
      isRead: works.every(({ isRead }) => isRead),
      isTraced: works.some(isTraced),
      name: first?.name,
      pieces,
      units,
    },
    scripts,
    bytes: pieces.reduce((sum, { raw }) => sum + raw.length, 0),
    repliesIn: (result, tookMs) => repliesTo(works, placed, result, tookMs),
  };
}

function addPieces(pieces: Piece[], work: Work, { command, partition, split }: PlacedCommand): void {
  const { args, database = 0 } = command;
  const context = contextIn(work.context, database);
  if (split === undefined) pieces.push({ partition, context, raw: encodeCommand(args) });
  else
    for (const one of split.subcommands) pieces.push({ partition: one.partition, context, raw: one.bytes });
}

const countPieces = (sum: number, { split }: PlacedCommand): number => sum + (split?.subcommands.length ?? 1);

function watchesOf({ watches }: Work, { partitions }: Sharding): readonly PlacedWatches[] {
  if (watches.length === 0) return [];
  const numbers = new Map<Partition, number[]>();
  for (const { slot, number } of watches) addTo(numbers, partitionOf(slot, partitions), number);
  return Array.from(numbers, ([partition, some]) => ({ partition, numbers: some }));
}

const unreadable = unknown('invalid-reply');

function repliesTo(
  works: readonly Work[],
  placed: readonly (readonly PlacedCommand[])[],
  { replies, instead }: Done,
  tookMs: number,
): readonly Buffer[] {
  const spans = (): readonly Span[] => spansOf(replies, tookMs);
  let next = 0;
  let unit = 0;
  const nextReply = (): Buffer => replies[next++] ?? unreadable;
  return works.map((work, place) => {
    if (work.form === 'plain' || work.form === 'cut') return nextReply();
    const commands = placed[place] ?? NO_COMMANDS;
    const count = commands.reduce(countPieces, 0);
    const ofUnit = isUnit(work, count) ? instead[unit++] : undefined;
    if (ofUnit !== undefined) {
      next += count;
      return ofUnit;
    }
    const own = commands.map(({ split }) =>
      split === undefined ? nextReply() : replyToSplit(work, split, nextReply),
    );
    return replyTo(work, own, spans);
  });
}

function replyToSplit(
  { context: { protocol } }: Work,
  { join, subcommands }: SplitCommand,
  nextReply: () => Buffer,
): Buffer {
  const replies = subcommands.map(({ places }) => ({ places, raw: nextReply() }));
  const failed = replies.find(({ raw }) => isError(raw));
  if (failed !== undefined) return failed.raw;
  const reply = joinedReply(join, replies, protocol);
  return reply === undefined ? unreadable : encodeReply(reply, protocol);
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
