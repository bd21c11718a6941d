/**
 * Splits a command whose keys do not depend on each other into *subcommands*, and joins their replies. The lanes
 * (`routing.ts`) and the rounds (`waves/jobs.ts`) both use it.
 *
 *    MGET   a b c  ──► [a c] to one partition, [b] to another ──► the values, each at its place
 *    EXISTS a b c  ──► the same                               ──► the sum
 *
 * There may be millions of keys, and splitting blocks the event loop. So the keys are visited in memory order, all
 * subcommands share one buffer, and no object is kept per key. Slaves' replies are checked, since they may be malformed.
 */
import type { Partition } from '../common/ids.ts';
import { ARG_BYTES } from '../common/limits.ts';
import { noteProgress } from '../common/progress.ts';
import { Encoded, Failure, OK, type Reply, type Simple } from '../common/reply.ts';
import { EMPTY } from '../common/util/empty.ts';
import { allocate } from '../common/util/large-buffers.ts';
import { bytesOfText } from '../common/util/short-copy.ts';
import { totalLength } from '../common/util/slices.ts';
import { isMigrateStep, migrateStepFor } from '../redis/commands/migrate/steps.ts';
import { readOptionsOf } from '../redis/datatypes/stream/read-options.ts';
import { countOf, ElementCursor, isNull } from '../redis/resp/encoded-elements.ts';
import { decodeReply, SIGN } from '../redis/resp/scanner.ts';
import {
  bulkBytes,
  encodeCommand,
  headerBytes,
  type Protocol,
  putArg,
  putCount,
} from '../redis/resp/writer.ts';

type Args = readonly Buffer[];

export interface Subcommand {
  readonly partition: Partition;
  readonly bytes: Buffer;
  /** The positions of its keys among all keys of the command. */
  readonly places: readonly number[];
}

/**
 * How the replies are joined. `values` are strings and nulls, and `results` are numbers and errors; both come in the
 * order of the keys. `members` are the only members of lists or maps, of which null ones are left out.
 */
export type Join = 'values' | 'results' | 'members' | 'sum' | 'ok';

export interface SplitCommand {
  readonly join: Join;
  readonly subcommands: readonly Subcommand[];
}

/** A subcommand for each partition. Each key has `step` arguments, from the command's first on. */
interface ByPartition {
  readonly join: Join;
  readonly step: number;
}

/** A subcommand for each of `count` keys. */
interface ByKey {
  readonly join: Join;
  readonly argsFor: (args: Args, place: number, count: number) => Args;
  /** Whether the arguments have the form that `argsFor` expects. */
  readonly fits: (args: Args, count: number) => boolean;
}

const STREAMS: ByKey = {
  join: 'members',
  argsFor: (args, place, count) =>
    args.slice(0, -2 * count).concat(args.at(place - 2 * count) ?? EMPTY, args.at(place - count) ?? EMPTY),
  fits: (args) => !(readOptionsOf(args) instanceof Failure),
};

const RULES: ReadonlyMap<string, ByPartition | ByKey> = new Map<string, ByPartition | ByKey>([
  ['del', { join: 'sum', step: 1 }],
  ['unlink', { join: 'sum', step: 1 }],
  ['exists', { join: 'sum', step: 1 }],
  ['touch', { join: 'sum', step: 1 }],
  ['mget', { join: 'values', step: 1 }],
  ['json.mget', { join: 'values', step: 1 }],
  ['mset', { join: 'ok', step: 2 }],
  ['ts.madd', { join: 'results', step: 3 }],
  ['migrate', { join: 'members', argsFor: migrateStepFor, fits: isMigrateStep }],
  ['xread', STREAMS],
  ['xreadgroup', STREAMS],
]);

/**
 * Each subcommand repeats the command's options. A command stays whole if those would be this many times its size, or
 * more than one buffer should hold.
 */
const GROWTH_MAX = 16;
const REPEATED_BYTES_MAX = 1 << 30;

const weightOfArgs = (args: Args): number => ARG_BYTES * args.length + totalLength(args);

const growsTooMuch = (args: Args, repeated: Args, times: number): boolean =>
  times * weightOfArgs(repeated) > Math.min(GROWTH_MAX * weightOfArgs(args), REPEATED_BYTES_MAX);

/**
 * Splits the command `name`, given the partition of each of its keys. Undefined if it must stay whole. That includes
 * invalid arguments, for which the whole command gives its error.
 */
export function splitOf(
  name: string,
  args: Args,
  partitions: readonly Partition[],
): SplitCommand | undefined {
  const rule = RULES.get(name);
  if (rule === undefined) return undefined;
  const subcommands =
    'step' in rule ? splitByPartition(args, partitions, rule) : splitByKey(args, partitions, rule);
  return subcommands && { join: rule.join, subcommands };
}

function splitByKey(
  args: Args,
  partitions: readonly Partition[],
  { argsFor, fits }: ByKey,
): Subcommand[] | undefined {
  const count = partitions.length;
  if (!fits(args, count) || growsTooMuch(args, argsFor(args, 0, count), count)) return undefined;
  return partitions.map((partition, place) => {
    noteProgress();
    return { partition, bytes: encodeCommand(argsFor(args, place, count)), places: [place] };
  });
}

/** The keys of one partition, while their subcommand is encoded. */
interface KeyGroup {
  readonly places: number[];
  /** The encoded size of the keys' arguments. */
  length: number;
  /** Offsets in the shared buffer: where the subcommand begins, and where its next argument is written. */
  from: number;
  at: number;
}

function splitByPartition(
  args: Args,
  partitions: readonly Partition[],
  { step }: ByPartition,
): Subcommand[] | undefined {
  // Only a plain list of keys may be followed by more, such as the path of JSON.MGET.
  if (step > 1 && args.length !== 1 + step * partitions.length) return undefined;
  const tail = args.slice(1 + step * partitions.length);
  const groups = new Map<Partition, KeyGroup>();
  const groupOfKey = partitions.map((partition, place) => {
    let group = groups.get(partition);
    if (group === undefined) groups.set(partition, (group = { places: [], length: 0, from: 0, at: 0 }));
    group.places.push(place);
    for (let index = 1; index <= step; index += 1)
      group.length += bulkBytes(args[place * step + index]?.length ?? 0);
    return group;
  });
  const repeated = args.slice(0, 1).concat(tail);
  if (growsTooMuch(args, repeated, groups.size)) return undefined;
  const bytes = bufferFor([...groups.values()], repeated, step);
  groupOfKey.forEach((group, place) => {
    noteProgress();
    for (let index = 1; index <= step; index += 1)
      group.at = putArg(bytes, group.at, args[place * step + index] ?? EMPTY);
  });
  return Array.from(groups, ([partition, { places, from, at }]) => {
    const to = tail.reduce((end, arg) => putArg(bytes, end, arg), at);
    return { partition, bytes: bytes.subarray(from, to), places };
  });
}

/** Allocates one buffer for all subcommands, and writes the header and name of each. `repeated` begins with the name. */
function bufferFor(groups: readonly KeyGroup[], repeated: Args, step: number): Buffer {
  const repeatedBytes = repeated.reduce((sum, { length }) => sum + bulkBytes(length), 0);
  const countIn = ({ places }: KeyGroup): number => repeated.length + step * places.length;
  let end = 0;
  for (const group of groups) {
    group.from = end;
    end += headerBytes(countIn(group)) + repeatedBytes + group.length;
  }
  const bytes = allocate(end);
  for (const group of groups)
    group.at = putArg(bytes, putCount(bytes, group.from, countIn(group)), repeated[0] ?? EMPTY);
  return bytes;
}

/** The encoded reply to the subcommand with these `places`. */
export interface Subreply extends Pick<Subcommand, 'places'> {
  readonly raw: Buffer;
}

/**
 * The reply to the whole command, or undefined if a subcommand's reply has the wrong form. None may be an error. Only
 * `members` needs them in the order of the subcommands.
 */
export function joinedReply(
  join: Join,
  replies: readonly Subreply[],
  protocol: Protocol,
): readonly Reply[] | Encoded | Simple | number | undefined {
  switch (join) {
    case 'values':
      return inOrderOfKeys(replies, valueAt);
    case 'results':
      return inOrderOfKeys(replies, (cursor) => resultAt(cursor, protocol));
    case 'members':
      return joinedMembers(replies, protocol);
    case 'sum':
      return sumOf(replies);
    case 'ok':
      return replies.every(({ raw }) => raw[0] === SIGN.simple) ? OK : undefined;
  }
}

function sumOf(replies: readonly Subreply[]): number | undefined {
  let sum = 0;
  for (const { raw } of replies) {
    const count = countOf(raw);
    if (count === undefined) return undefined;
    sum += count;
  }
  return sum;
}

/** Returns false for an element of the wrong type. */
type ElementReader = (cursor: ElementCursor) => Reply | false;

/** A value stays a slice of its slave's reply, so that a large one is not copied. */
const valueAt: ElementReader = (cursor) =>
  cursor.length === -1 ? undefined : cursor.sign === SIGN.bulk && cursor.content;

/** A result stays encoded, since decoding changes an integer beyond 2^53. */
const resultAt = ({ raw, sign, from, end }: ElementCursor, protocol: Protocol): Reply | false =>
  (sign === SIGN.integer || sign === SIGN.error) && asItIs(raw.subarray(from, end), protocol);

const asItIs = (raw: Buffer, protocol: Protocol): Encoded =>
  new Encoded(raw, protocol, () => decodeReply(raw));

function inOrderOfKeys(replies: readonly Subreply[], read: ElementReader): readonly Reply[] | undefined {
  const elements = new Array<Reply>(replies.reduce((sum, { places }) => sum + places.length, 0)).fill(
    undefined,
  );
  for (const { places, raw } of replies) {
    const cursor = new ElementCursor(raw);
    if (!cursor.nextIsArrayOf(places.length)) return undefined;
    for (const place of places) {
      const element = cursor.next() && read(cursor);
      if (element === false) return undefined;
      elements[place] = element;
    }
    if (!cursor.isAtEnd) return undefined;
  }
  return elements;
}

function joinedMembers(replies: readonly Subreply[], protocol: Protocol): Encoded | undefined {
  const found = replies.filter(({ raw }) => !isNull(raw)).map(({ raw }) => new ElementCursor(raw));
  const [first] = found;
  if (first === undefined) return replies[0] && asItIs(replies[0].raw, protocol);
  if (!found.every((cursor) => cursor.next() && cursor.length === 1 && cursor.sign === first.sign))
    return undefined;
  if (first.sign !== SIGN.array && first.sign !== SIGN.map) return undefined;
  const members = found.map(({ raw, body }) => raw.subarray(body));
  return asItIs(encodedList(members, first.sign === SIGN.map ? '%' : '*'), protocol);
}

export const encodedList = (elements: readonly Buffer[], sign = '*'): Buffer =>
  Buffer.concat([bytesOfText(`${sign}${elements.length}\r\n`), ...elements]);
