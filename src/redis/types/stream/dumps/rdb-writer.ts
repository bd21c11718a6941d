/** Writes a stream as type 19 (`rdb-reader.ts`), which Redis 7.0 and all later servers load. It does not say when consumers were active. */
import { EMPTY } from '../../../../common/util/empty.ts';
import { noteProgress } from '../../../../common/progress.ts';
import { putBytes, roomFor } from '../../../../common/util/short-copy.ts';
import { exactLengthOf, lengthOf, type RdbWriter, textOf } from '../../../rdb/plain.ts';
import { contentsOf, type WholeGroup, wholeStreamOf } from './contents.ts';
import { type Id, partsOf } from '../id.ts';
import { idIn, type StreamRow } from '../layout.ts';
import { packNode } from './rdb-node.ts';

const TYPE = 19;
const FORMAT = 10;

/** As in Redis, a node ends with so many entries or bytes. */
const [NODE_ENTRIES_MAX, NODE_BYTES_MAX] = [100, 4_096];

const idBytes = (id: Id): Buffer => Buffer.concat(partsOf(id).map(exactLengthOf));

function timeBytes(time: number): Buffer {
  const bytes = roomFor(8);
  bytes.writeBigInt64LE(BigInt(time));
  return bytes;
}

/** Their number, and all of them. */
const counted = (pieces: readonly Buffer[]): Buffer => Buffer.concat([lengthOf(pieces.length), ...pieces]);

function nodesOf(entries: readonly StreamRow[]): readonly Buffer[] {
  const nodes: Buffer[] = [];
  for (let from = 0, to = 0; from < entries.length; from = to) {
    noteProgress();
    const end = Math.min(entries.length, from + NODE_ENTRIES_MAX);
    for (let bytes = 0; to < end && bytes < NODE_BYTES_MAX; to += 1) bytes += entries[to]?.[1].length ?? 0;
    const base = idIn(entries[from]?.[0] ?? EMPTY);
    nodes.push(Buffer.concat([textOf(base), textOf(packNode(base, entries.slice(from, to)))]));
  }
  return nodes;
}

function groupBytes({ name, lastId, entriesRead, consumers, pending }: WholeGroup): Buffer {
  const owned = new Map(consumers.map((consumer): [string, Id[]] => [consumer.name.toString('latin1'), []]));
  const deliveries = pending.map(({ id, consumer, deliveredAt, count }) => {
    noteProgress();
    owned.get(consumer.toString('latin1'))?.push(id);
    return Buffer.concat([id, timeBytes(deliveredAt), exactLengthOf(count)]);
  });
  const members = consumers.map((consumer) => {
    const ids = owned.get(consumer.name.toString('latin1')) ?? [];
    return Buffer.concat([textOf(consumer.name), timeBytes(consumer.seenAt), counted(ids)]);
  });
  return Buffer.concat([
    textOf(name),
    idBytes(lastId),
    exactLengthOf(entriesRead),
    counted(deliveries),
    counted(members),
  ]);
}

function streamBytes(record: Buffer): Buffer {
  const { summary, entries, groups } = wholeStreamOf(contentsOf(record));
  return Buffer.concat([
    counted(nodesOf(entries)),
    lengthOf(summary.length),
    ...[summary.lastId, summary.firstId, summary.maxDeletedId].map(idBytes),
    exactLengthOf(summary.entriesAdded),
    counted(groups.map(groupBytes)),
  ]);
}

/** Its size is known only when it is made, and is asked for first. */
const made = new WeakMap<Buffer, Buffer>();

function bytesOf(record: Buffer): Buffer {
  const bytes = made.get(record) ?? streamBytes(record);
  made.set(record, bytes);
  return bytes;
}

export const streamWriter: RdbWriter = {
  numberOf: () => TYPE,
  formatOf: () => FORMAT,
  bytesMax: (record) => bytesOf(record).length,
  put: (bytes, at, record) => putBytes(bytes, at, bytesOf(record)),
};
