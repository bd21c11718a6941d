/**
 * Cuts a job's commands into *pieces*, and joins the pieces' replies. A command whose keys do not depend on each other,
 * such as `MSET`, becomes a piece for each partition, and so needs no copies. Any other command is one piece.
 */
import { type Key, keysIn, type Partition } from '../../common/ids.ts';
import { ARG_BYTES } from '../../common/limits.ts';
import { noteProgress } from '../../common/progress.ts';
import { Failure } from '../../common/reply.ts';
import { partitionOfKey, type Sharding } from '../../common/slot.ts';
import { addTo, flat } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';
import { totalLength } from '../../common/util/slices.ts';
import { keysOf } from '../../redis/commands/check.ts';
import { isMigrateStep, migrateStepFor } from '../../redis/commands/migrate/steps.ts';
import type { Part } from '../../redis/commands/part.ts';
import { readOptionsOf } from '../../redis/datatypes/stream/read-options.ts';
import { countOf, ElementCursor, isNull } from '../../redis/resp/encoded-elements.ts';
import { encodeReply } from '../../redis/resp/writer.ts';
import { isError, unknown } from '../refusal.ts';

export interface Piece {
  readonly command: Part;
  readonly keys: readonly Key[];
  /** Undefined unless the piece names keys, and all are in one partition. */
  readonly partition: Partition | undefined;
  /** The encoded reply of the latest run. */
  reply: Buffer;
}

/** One command as several pieces. `places` has the positions of each piece's keys among those of the command. */
interface Split {
  readonly pieces: readonly Piece[];
  readonly places: readonly (readonly number[])[];
  readonly join: (split: Split) => Buffer;
}

export type Cut = Piece | Split;

interface Splitting {
  /** The arguments for the keys at these positions, out of `count` keys. */
  readonly argsFor: (args: readonly Buffer[], places: readonly number[], count: number) => readonly Buffer[];
  readonly join: Split['join'];
  /** Whether the arguments have the form that `argsFor` expects. Otherwise the whole command gives its error. */
  readonly fits: (args: readonly Buffer[], count: number) => boolean;
  readonly isByKey?: true;
}

const pick = (args: readonly Buffer[], from: number, places: readonly number[]): Buffer[] =>
  places.map((place) => args[from + place] ?? EMPTY);

const leadingKeys = (join: Split['join']): Splitting => ({
  argsFor: (args, places, count) => args.slice(0, 1).concat(pick(args, 1, places), args.slice(1 + count)),
  join,
  fits: () => true,
});

const PAIRS: Splitting = {
  argsFor: (args, places) =>
    args.slice(0, 1).concat(flat(places.map((place) => args.slice(1 + 2 * place, 3 + 2 * place)))),
  join: ({ pieces }) => pieces[0]?.reply ?? EMPTY,
  fits: (args, count) => args.length === 1 + 2 * count,
};

const TRIPLES: Splitting = {
  argsFor: (args, places) =>
    args.slice(0, 1).concat(flat(places.map((place) => args.slice(1 + 3 * place, 4 + 3 * place)))),
  join: joinValues,
  fits: (args, count) => args.length === 1 + 3 * count,
};

const STREAMS: Splitting = {
  argsFor: (args, places, count) =>
    args
      .slice(0, -2 * count)
      .concat(pick(args, args.length - 2 * count, places), pick(args, args.length - count, places)),
  join: joinElements,
  fits: (args) => !(readOptionsOf(args) instanceof Failure),
  isByKey: true,
};

const MIGRATED: Splitting = {
  argsFor: (args, [place = 0]) => migrateStepFor(args, place),
  join: joinElements,
  fits: isMigrateStep,
  isByKey: true,
};

const SPLITTINGS: ReadonlyMap<string, Splitting> = new Map([
  ...['del', 'unlink', 'exists', 'touch'].map((name) => [name, leadingKeys(joinCounts)] as const),
  ...['mget', 'json.mget'].map((name) => [name, leadingKeys(joinValues)] as const),
  ['mset', PAIRS],
  ['ts.madd', TRIPLES],
  ['migrate', MIGRATED],
  ['xread', STREAMS],
  ['xreadgroup', STREAMS],
]);

/** Each piece repeats the command's options. A command whose pieces would be this many times its size stays whole. */
const GROWTH_MAX = 16;

const weightOfArgs = (args: readonly Buffer[]): number => ARG_BYTES * args.length + totalLength(args);

export function cutOf(command: Part, sharding: Sharding, isInExec: boolean): Cut {
  const { spec, args, database = 0 } = command;
  const keys = keysIn(database, keysOf(spec, args));
  const partitions = keys.map((key) => partitionOfKey(key, sharding));
  const [first] = partitions;
  if (partitions.every((other) => other === first)) return { command, keys, partition: first, reply: EMPTY };
  // A part of XREADGROUP can fail, and the other parts could then be undone only with the whole transaction.
  const splitting = isInExec && spec.name === 'xreadgroup' ? undefined : SPLITTINGS.get(spec.name);
  if (splitting?.fits(args, keys.length) !== true)
    return { command, keys, partition: undefined, reply: EMPTY };
  const groups = new Map<number, number[]>();
  partitions.forEach((partition, place) => addTo(groups, splitting.isByKey ? place : partition, place));
  if (groups.size * weightOfArgs(splitting.argsFor(args, [], keys.length)) > GROWTH_MAX * weightOfArgs(args))
    return { command, keys, partition: undefined, reply: EMPTY };
  const places = [...groups.values()];
  const pieces = places.map((some) => {
    noteProgress();
    return {
      command: { spec, args: splitting.argsFor(args, some, keys.length), database },
      keys: some.map((place) => keys[place] as Key), // In bounds.
      partition: partitions[some[0] ?? 0],
      reply: EMPTY,
    };
  });
  return { pieces, places, join: splitting.join };
}

export const piecesIn = (cut: Cut): readonly Piece[] => ('pieces' in cut ? cut.pieces : [cut]);

/** The reply to a command whose pieces have all run. */
export const replyOfCut = (cut: Cut): Buffer =>
  'pieces' in cut ? (cut.pieces.find(({ reply }) => isError(reply))?.reply ?? cut.join(cut)) : cut.reply;

export const encodedList = (elements: readonly Buffer[], sign = '*'): Buffer =>
  Buffer.concat([bytesOfText(`${sign}${elements.length}\r\n`), ...elements]);

function joinCounts({ pieces }: Split): Buffer {
  return encodeReply(
    pieces.reduce((sum, { reply }) => sum + (countOf(reply) ?? 0), 0),
    2,
  );
}

/** Each piece's reply is a list of bulk strings, nulls, integers and errors. */
function joinValues({ pieces, places }: Split): Buffer {
  const values = new Array<Buffer>(totalLength(places));
  for (const [index, { reply }] of pieces.entries()) {
    const own = places[index] ?? [];
    const cursor = new ElementCursor(reply);
    if (!cursor.nextIsArrayOf(own.length)) return unknown('invalid-reply');
    for (const place of own) {
      if (!cursor.next()) return unknown('invalid-reply');
      values[place] = reply.subarray(cursor.from, cursor.end);
    }
  }
  return encodedList(values);
}

/** Each piece's reply is null, or a list or map of one element. */
function joinElements({ pieces }: Split): Buffer {
  const found = pieces.filter(({ reply }) => !isNull(reply)).map(({ reply }) => new ElementCursor(reply));
  const [first] = found;
  if (first === undefined) return pieces[0]?.reply ?? EMPTY;
  if (!found.every((cursor) => cursor.next() && cursor.length === 1)) return unknown('invalid-reply');
  return encodedList(
    found.map(({ raw, body }) => raw.subarray(body)),
    String.fromCharCode(first.sign),
  );
}
