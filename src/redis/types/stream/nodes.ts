/**
 * Redis keeps entries in nodes, and trimming with `~` removes only whole ones. A stream here has none, so they are worked out: the
 * first entry begins a node, and each node ends where its listpack (`dumps/rdb-node.ts`) would be full.
 *
 * That gives the nodes of Redis as long as only whole ones were removed. Of what else was removed, only the number is known.
 */
import { noteProgress } from '../../../common/progress.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { EncodingLimits } from '../../keyspace/encoding-limits.ts';
import { EMPTY_LISTPACK_BYTES, listpackBytesOf } from '../../rdb/packed/listpack.ts';
import { type Id, partsOf } from './id.ts';
import { decodeFields, idIn } from './layout.ts';
import { firstOf, sizeOf } from './sorted-rows.ts';
import type { Stream } from './stream.ts';

export type NodeLimits = EncodingLimits['streamNode'];

/** No node of Redis is larger than a gibibyte. */
const NODE_BYTES_MAX = 2 ** 30;

/** A trim of more than so many bytes does not read them to find the end of a node. */
const READ_BYTES_MAX = 1 << 20;

/** What the small integers take: three counts and a zero in a node's head, and the flags and a count in an entry. */
const HEAD_BYTES = 8;
const ENTRY_BYTES = 4;

const USUAL_ID_BYTES = 5;

/** A limit of 0 means none. */
const inForce = ({ entries, bytes }: NodeLimits): NodeLimits => ({
  entries: entries || Infinity,
  bytes: Math.min(bytes || Infinity, NODE_BYTES_MAX),
});

const bytesOf = (texts: readonly Buffer[]): number =>
  texts.reduce((sum, text) => sum + listpackBytesOf(text), 0);

class StreamNode {
  #entries: number;
  #bytes: number;
  readonly #base: readonly [ms: bigint, sequence: bigint];
  readonly #names: readonly Buffer[];

  /** It has the id and the names of its first entry. `gone`: how many entries it had before that one. */
  constructor(id: Id, fields: readonly Buffer[], gone: number) {
    this.#entries = gone;
    this.#base = partsOf(id);
    this.#names = fields.filter((_, at) => at % 2 === 0);
    this.#bytes = EMPTY_LISTPACK_BYTES + HEAD_BYTES + bytesOf(this.#names);
  }

  hasRoomFor(fields: readonly Buffer[], { entries, bytes }: NodeLimits): boolean {
    return this.#entries < entries && fields.reduce((sum, { length }) => sum + length, this.#bytes) < bytes;
  }

  add(id: Id, fields: readonly Buffer[]): void {
    const names = this.#names;
    const [ms, sequence] = partsOf(id);
    const hasSameNames =
      fields.length === 2 * names.length && names.every((name, at) => fields[2 * at]?.equals(name));
    this.#entries += 1;
    this.#bytes +=
      ENTRY_BYTES + listpackBytesOf(ms - this.#base[0]) + listpackBytesOf(sequence - this.#base[1]);
    this.#bytes += bytesOf(fields) + (hasSameNames ? -bytesOf(names) : listpackBytesOf(fields.length / 2));
  }
}

/** How many entries the first node has lost. That can be told only where nodes end by their number of entries. */
function goneFromFirst(stream: Stream, { entries, bytes }: NodeLimits): number {
  const gone = entries === Infinity ? 0 : Number(stream.head.removed % BigInt(entries));
  if (gone === 0) return 0;
  const first = firstOf(stream.entries, entries);
  const meanBytes = stream.rows.items.runsOf(first, READ_BYTES_MAX).bytes / sizeOf(first);
  return meanBytes * entries < bytes ? gone : 0;
}

/** How many of the first `most` entries fill whole nodes. */
export function inWholeNodes(stream: Stream, most: number, given: NodeLimits): number {
  if (most >= stream.size) return most;
  const limits = inForce(given);
  const gone = goneFromFirst(stream, limits);
  const { runs, bytes } = stream.rows.items.runsOf(firstOf(stream.entries, most + 1), READ_BYTES_MAX);
  if (bytes > READ_BYTES_MAX) return most;
  // An entry takes more as a row than in a node, so entries whose rows would fit into a node do.
  if (gone + most < limits.entries && bytes < limits.bytes) return 0;
  let whole = 0;
  let passed = 0;
  let node: StreamNode | undefined;
  for (const { page, from, to } of runs)
    for (let place = from; place < to; place += 1, passed += 1) {
      noteProgress();
      const id = idIn(page.textAt(place));
      const fields = decodeFields(page.valueAt(place));
      if (node?.hasRoomFor(fields, limits) !== true) {
        node = new StreamNode(id, fields, passed === 0 ? gone : 0);
        whole = passed;
      }
      node.add(id, fields);
    }
  return whole;
}

/** About how many nodes there are: as if all entries were like the last one. */
export function nodeCountOf(stream: Stream, given: NodeLimits): number {
  const { entries, bytes } = inForce(given);
  const values = decodeFields(stream.get(stream.topId) ?? EMPTY).filter((_, at) => at % 2 === 1);
  const fitting = Math.max(1, Math.floor(bytes / (ENTRY_BYTES + USUAL_ID_BYTES + bytesOf(values))));
  return Math.ceil(stream.size / Math.min(entries, fitting));
}
