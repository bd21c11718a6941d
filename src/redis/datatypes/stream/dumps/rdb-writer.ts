/**
 * Writes a stream as RDB type 19 (`rdb-reader.ts`), which Redis 7.0 and all later servers load. That type lacks the
 * times at which consumers were active.
 *
 * A stream with idempotent producers needs type 26 of Redis 8.6. A stream with pending ids that XNACK has given back
 * needs type 27 of Redis 8.8. A dump for Valkey omits the producers, and assigns those ids to a consumer with an empty
 * name, from which any other consumer can claim them.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { addTo } from '../../../../common/util/add-to.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { putBytes, roomFor } from '../../../../common/util/short-copy.ts';
import { exactLengthOf, lengthOf, type PartsWriter, type RdbWriter, textOf } from '../../../rdb/plain.ts';
import { contentsOf, rowsOf } from '../../sorted-rows.ts';
import {
  hasNacked,
  hasProducers,
  StreamOutline,
  type WholeGroup,
  type WholeProducers,
  type WholeStream,
  wholeStreamOf,
} from './contents.ts';
import { type Id, partsOf } from '../id.ts';
import { idIn, NEVER_ACTIVE, ROW, type StreamRow } from '../layout.ts';
import { FIRST_SETTINGS } from '../producer-layout.ts';
import { packNode } from './rdb-node.ts';

const PLAIN = { type: 19, format: 10 };
const WITH_PRODUCERS = { type: 26, format: 13 };
const WITH_NACKED = { type: 27, format: 14 };

type Form = typeof PLAIN;
type Outline = Omit<WholeStream, 'entries'>;

function formOf({ groups, producers }: Outline): Form {
  if (groups.some(({ pending }) => pending.some(({ turn }) => turn !== undefined))) return WITH_NACKED;
  return producers === undefined ? PLAIN : WITH_PRODUCERS;
}

const NAMELESS = { name: EMPTY, seenAt: 0, activeAt: NEVER_ACTIVE };

/** The limits of a node, as in Redis. */
const NODE_ENTRIES_MAX = 100;
const NODE_BYTES_MAX = 4_096;

const idBytes = (id: Id): Buffer => Buffer.concat(partsOf(id).map(exactLengthOf));

function timeBytes(time: number): Buffer {
  const bytes = roomFor(8);
  bytes.writeBigInt64LE(BigInt(time));
  return bytes;
}

/** The number of pieces, followed by the pieces. */
const counted = (pieces: readonly Buffer[]): Buffer => Buffer.concat([lengthOf(pieces.length), ...pieces]);

/** Groups the entries into nodes. */
function runsOf(entries: readonly StreamRow[]): readonly (readonly StreamRow[])[] {
  const runs: (readonly StreamRow[])[] = [];
  for (let from = 0, to = 0; from < entries.length; from = to) {
    const end = Math.min(entries.length, from + NODE_ENTRIES_MAX);
    for (let bytes = 0; to < end && bytes < NODE_BYTES_MAX; to += 1) bytes += entries[to]?.[1].length ?? 0;
    runs.push(entries.slice(from, to));
  }
  return runs;
}

const nodesOf = (entries: readonly StreamRow[]): readonly Buffer[] =>
  runsOf(entries).map((run) => {
    noteWork();
    const base = idIn(run[0]?.[0] ?? EMPTY);
    return Buffer.concat([textOf(base), textOf(packNode(base, run))]);
  });

function groupBytes(
  { name, lastId, entriesRead, consumers: named, pending }: WholeGroup,
  form: Form,
): Buffer {
  const nacked = pending
    .filter(({ turn }) => turn !== undefined)
    .sort((a, b) => (a.turn ?? 0) - (b.turn ?? 0));
  const needsNameless = form !== WITH_NACKED && nacked.length > 0 && named[0]?.name.length !== 0;
  const consumers = needsNameless ? [NAMELESS, ...named] : named;
  const owned = new Map(consumers.map((consumer): [string, Id[]] => [consumer.name.toString('latin1'), []]));
  const deliveries = pending.map(({ id, consumer, deliveredAt, count, turn }) => {
    noteWork();
    if (turn === undefined || form !== WITH_NACKED) owned.get(consumer.toString('latin1'))?.push(id);
    return Buffer.concat([id, timeBytes(turn === undefined ? deliveredAt : 0), exactLengthOf(count)]);
  });
  const members = consumers.map((consumer) => {
    const ids = owned.get(consumer.name.toString('latin1')) ?? [];
    const times = form === PLAIN ? [consumer.seenAt] : [consumer.seenAt, consumer.activeAt];
    return Buffer.concat([textOf(consumer.name), ...times.map(timeBytes), counted(ids)]);
  });
  return Buffer.concat([
    textOf(name),
    idBytes(lastId),
    exactLengthOf(entriesRead),
    counted(deliveries),
    counted(members),
    form === WITH_NACKED ? counted(nacked.map(({ id }) => id)) : EMPTY,
  ]);
}

function producersBytes({ seconds, messagesMax, messages, added, duplicates }: WholeProducers): Buffer {
  const byProducer = new Map<string, Buffer[]>();
  for (const { producer, name, id } of messages) {
    noteWork();
    addTo(byProducer, producer.toString('latin1'), Buffer.concat([textOf(name), idBytes(id)]));
  }
  const producers = Array.from(byProducer, ([name, own]) =>
    Buffer.concat([textOf(Buffer.from(name, 'latin1')), counted(own)]),
  );
  return Buffer.concat([
    lengthOf(seconds),
    lengthOf(messagesMax),
    counted(producers),
    exactLengthOf(added),
    exactLengthOf(duplicates),
  ]);
}

/** Encodes the part of a stream that follows its nodes: counters, groups and producers. */
function tailOf(outline: Outline, isForRedis: boolean): Buffer {
  const { summary, groups, producers = { messages: [], ...FIRST_SETTINGS } } = outline;
  const form = isForRedis ? formOf(outline) : PLAIN;
  return Buffer.concat([
    lengthOf(summary.length),
    ...[summary.lastId, summary.firstId, summary.maxDeletedId].map(idBytes),
    exactLengthOf(summary.entriesAdded),
    counted(groups.map((group) => groupBytes(group, form))),
    form === PLAIN ? EMPTY : producersBytes(producers),
  ]);
}

function streamBytes(record: Buffer, isForRedis: boolean): Buffer {
  const stream = wholeStreamOf(contentsOf(record));
  return Buffer.concat([counted(nodesOf(stream.entries)), tailOf(stream, isForRedis)]);
}

/**
 * Writes a large stream that arrives as several serialized chunks (`record`). Each chunk's entries become separate RDB
 * listpack nodes. Consumer groups arrive before the entries, but RDB puts them last, so they are kept in memory until
 * the end.
 */
function partsWriterOf(isForRedis: boolean): PartsWriter {
  const outline = new StreamOutline();
  let nodes = 0;
  return {
    measure: (record) => void (nodes += runsOf(outline.add(contentsOf(record))).length),
    head() {
      const { type, format } = isForRedis ? formOf(outline) : PLAIN;
      return { number: type, format, bytes: lengthOf(nodes) };
    },
    elementsOf: (record) => nodesOf(rowsOf(contentsOf(record)).filter(([key]) => key[0] === ROW.entry)),
    tail: () => tailOf(outline, isForRedis),
  };
}

function writerOf(isForRedis: boolean): RdbWriter {
  // The encoded bytes are cached, because their size is asked for first, and is known only after encoding.
  const made = new WeakMap<Buffer, Buffer>();
  const bytesOf = (record: Buffer): Buffer => {
    const bytes = made.get(record) ?? streamBytes(record, isForRedis);
    made.set(record, bytes);
    return bytes;
  };
  const formOfRecord = (record: Buffer): Form => {
    if (isForRedis && hasNacked(record)) return WITH_NACKED;
    return isForRedis && hasProducers(record) ? WITH_PRODUCERS : PLAIN;
  };
  return {
    numberOf: (record) => formOfRecord(record).type,
    formatOf: (record) => formOfRecord(record).format,
    bytesMax: (record) => bytesOf(record).length,
    put: (bytes, at, record) => putBytes(bytes, at, bytesOf(record)),
    inParts: () => partsWriterOf(isForRedis),
  };
}

export const streamWriters = { writer: writerOf(true), writerForValkey: writerOf(false) };
