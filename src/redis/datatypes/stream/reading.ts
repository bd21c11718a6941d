/** Evaluates XREAD and XREADGROUP. They return nil if there are no entries; BLOCK is handled in `blocking.ts`. */
import { key } from '../../../common/ids.ts';
import { MODIFIED } from '../../../common/key-change.ts';
import { Failure, NO_LIST, Pairs, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { read, type Row, write } from '../row.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { listed, partFrom } from '../../keyspace/reply-part.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { checkName, countReply, noKeyOrGroup } from './replies.ts';
import { groupBlocking, readerBlocking } from './blocking.ts';
import type { Group } from './group.ts';
import { type Id, ID_MAX, ID_MIN, idAfter, idBefore, idText, isSign, parseId } from './id.ts';
import { advanced } from './lag.ts';
import { countedOnce, decodeFields, idIn, type StreamRow } from './layout.ts';
import { noteVisit, nowOf } from './opening.ts';
import { type ReadOptions, readOptionsOf } from './read-options.ts';
import { firstOf } from '../sorted-rows.ts';
import { Stream } from './stream.ts';

/** How much of a stream is loaded at a time. */
const PART = { elements: 16_384, bytes: 4 << 20 };

/** What an entry's reply has besides its fields and values: two lists and the id. */
const ENTRY_ELEMENTS = 3;

const onlyInGroups = new Failure(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);

const notInGroups = (sign: Buffer): Failure =>
  new Failure(
    `ERR The ${sign.toString()} ID is meaningless in the context of XREADGROUP: you want to read the history of this ` +
      'consumer by specifying a proper ID, or use the > ID to get new messages. ' +
      `The ${sign.toString()} ID would just return an empty result set.`,
  );

type StreamEntries = readonly [key: Buffer, entries: readonly Reply[]];

const replyOf = (found: readonly StreamEntries[]): Reply =>
  found.length === 0 ? NO_LIST : new Pairs(found, 'nested');

/** An entry's reply. Each of its fields and values is an object, and so counts as an element. */
function countedReply(id: Id, encoded: Buffer, budget: ResultBudget): readonly Reply[] {
  const fields = decodeFields(encoded);
  budget.add(encoded.length, ENTRY_ELEMENTS + fields.length);
  return [idText(id), fields];
}

const rangeBehind = (stream: Stream, id: Id, count: number): ReturnType<typeof firstOf> =>
  firstOf({ from: stream.placeBehind(id), to: stream.rows.size }, count);

/** The rows of the range, which are loaded in parts, so that a limit ends the command before all are in memory. */
function* rowsIn(stream: Stream, range: ReturnType<typeof firstOf>): Generator<StreamRow> {
  let next = 0;
  while (range.from + next < range.to) {
    const part = partFrom(next, PART);
    yield* listed(stream.rows.items, part, range);
    ({ next } = part);
  }
}

/** The id after which XREAD begins. */
function startOf(stream: Stream, arg: Buffer): Id | Failure {
  if (isSign(arg, '$')) return stream.lastId;
  if (isSign(arg, '+')) return idBefore(stream.lastId) ?? ID_MIN;
  return isSign(arg, '>') ? onlyInGroups : parseId(arg);
}

const xread: Read = (args, data) => {
  const options = readOptionsOf(args);
  if (options instanceof Failure) return options;
  const budget = new ResultBudget();
  const found: StreamEntries[] = [];
  for (const [index, name] of options.keys.entries()) {
    const stream = data.open(key(name), Stream);
    const start = startOf(stream, argument(options.ids, index));
    if (start instanceof Failure) return start;
    const rows = rowsIn(stream, rangeBehind(stream, start, options.count));
    const entries = Array.from(rows, ([row, fields]) => countedReply(idIn(row), fields, budget));
    if (entries.length > 0) found.push([name, entries]);
  }
  if (data.lookups !== undefined)
    data.lookups.wouldBlock = found.length === 0 && options.blockMs !== undefined;
  return replyOf(found);
};

/** One stream of an XREADGROUP. */
interface Source {
  readonly name: Buffer;
  readonly stream: Stream;
  readonly group: Group;
  /** The id from which the consumer rereads its pending entries, or undefined if it wants new entries. */
  readonly historyFrom: Id | undefined;
}

function sourceOf(name: Buffer, arg: Buffer, groupName: Buffer, writeSet: WriteSet): Source | Failure {
  const stream = writeSet.open(key(name), Stream);
  const group = stream.group(groupName);
  if (group === undefined) return noKeyOrGroup(name, groupName, ' in XREADGROUP with GROUP option');
  if (isSign(arg, '$') || isSign(arg, '+')) return notInGroups(arg);
  const id = isSign(arg, '>') ? ID_MAX : parseId(arg);
  return id instanceof Failure ? id : { name, stream, group, historyFrom: idAfter(id) };
}

interface Reader {
  readonly options: ReadOptions;
  readonly now: number;
  readonly aheadMs: number;
  readonly budget: ResultBudget;
}

function deliverNew(
  { stream, group }: Source,
  { options, now, budget }: Reader,
  count: number,
): readonly Reply[] {
  const { position } = group;
  const rows = Array.from(rowsIn(stream, rangeBehind(stream, position.lastId, count)), ([row, fields]) => {
    const id = idIn(row);
    return { id, reply: countedReply(id, fields, budget) };
  });
  if (rows.length === 0) return [];
  const ids = rows.map(({ id }) => id);
  group.setPosition(advanced(stream.summary, position, ids));
  const delivery = { consumer: options.consumer, deliveredAt: now, count: 1n };
  if (!options.isNoAck) for (const id of ids) group.deliver(id, delivery);
  return rows.map(({ reply }) => (options.claimMs === undefined ? reply : claimReply(reply, 0, 0n)));
}

/** An entry in a reply with CLAIM, which also includes the entry's idle time and its previous delivery count. */
const claimReply = (entry: readonly Reply[], idleMs: number, count: bigint): Reply => [
  ...entry,
  idleMs,
  countReply(count),
];

/** How many pending ids of deleted entries one read with CLAIM removes. It leaves the others to later reads. */
const FORGOTTEN_MAX = 100;

/** Claims idle pending entries, for the CLAIM option. An idle id whose entry was deleted is no longer pending afterwards. */
function claimIdle({ stream, group }: Source, { options, now, aheadMs, budget }: Reader): readonly Reply[] {
  const { consumer, claimMs } = options;
  if (claimMs === undefined) return [];
  const entries: Reply[] = [];
  let forgotten = 0;
  for (const pending of group.deliveredBy(claimMs === 0 ? Infinity : now - claimMs)) {
    const { id, count, turn } = pending;
    // In Redis, an entry that XNACK gave back counts as delivered in 1970.
    const idleMs = now - (turn === undefined ? pending.deliveredAt : aheadMs);
    if (turn !== undefined && idleMs < claimMs) continue;
    if (entries.length >= options.count) break;
    const fields = stream.get(id);
    if (fields === undefined) {
      if ((forgotten += 1) <= FORGOTTEN_MAX) group.acknowledge(id);
      continue;
    }
    group.deliver(id, { consumer, deliveredAt: now, count: countedOnce(count) });
    entries.push(claimReply(countedReply(id, fields, budget), Math.max(0, idleMs), count));
  }
  return entries;
}

/** Redelivers a consumer's pending entries. An entry that has been deleted is returned with nil for its fields. */
function deliverAgain(
  { stream, group }: Source,
  start: Id,
  { options, now, budget }: Reader,
): readonly Reply[] {
  const { consumer, count } = options;
  const range = firstOf(group.pendingRange({ start, consumer }), count);
  const entries: Reply[] = [];
  for (const row of rowsIn(stream, range)) {
    const { id, count: before } = group.pendingIn(row);
    const fields = stream.get(id);
    if (fields === undefined) budget.add(0, ENTRY_ELEMENTS);
    else group.deliver(id, { consumer, deliveredAt: now, count: countedOnce(before) });
    entries.push(fields === undefined ? [idText(id), NO_LIST] : countedReply(id, fields, budget));
  }
  return entries;
}

const xreadgroup: Write = (args, writeSet) => {
  const options = readOptionsOf(args);
  if (options instanceof Failure) return options;
  const sources: Source[] = [];
  for (const [index, name] of options.keys.entries()) {
    const source = sourceOf(name, argument(options.ids, index), options.group ?? EMPTY, writeSet);
    if (source instanceof Failure) return source;
    sources.push(source);
  }
  const reader = { options, now: nowOf(writeSet), aheadMs: writeSet.aheadMs, budget: new ResultBudget() };
  return (
    checkName(options.consumer) ?? replyOf(sources.flatMap((source) => readFrom(source, reader, writeSet)))
  );
};

function readFrom(source: Source, reader: Reader, writeSet: WriteSet): readonly StreamEntries[] {
  const { name, group, historyFrom } = source;
  const { consumer, isNoAck, count } = reader.options;
  if (historyFrom !== undefined) {
    const entries = deliverAgain(source, historyFrom, reader);
    noteVisit(group, { key: name, consumer, isActive: false }, writeSet);
    if (entries.length > 0) writeSet.tell(key(name), [MODIFIED]);
    return [[name, entries]];
  }
  const { size } = source.stream.rows;
  const claimed = claimIdle(source, reader);
  const hasForgotten = source.stream.rows.size < size;
  const fresh = claimed.length < count ? deliverNew(source, reader, count - claimed.length) : [];
  noteVisit(
    group,
    { key: name, consumer, isActive: claimed.length > 0 || (!isNoAck && fresh.length > 0) },
    writeSet,
  );
  const entries = claimed.concat(fresh);
  if (entries.length > 0 || hasForgotten) writeSet.tell(key(name), [MODIFIED]);
  return entries.length === 0 ? [] : [[name, entries]];
}

export const readingCommands: readonly Row[] = [
  read('xread', xread, 'Read the entries after an id, or block until there are some', {
    blocks: readerBlocking,
    shaped: true,
  }),
  write('xreadgroup', xreadgroup, 'Read entries for a consumer of a group, or block until there are some', {
    blocks: groupBlocking,
    event: [],
    takes: true,
    shaped: true,
  }),
];
