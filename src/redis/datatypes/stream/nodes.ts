/**
 * Redis keeps entries in nodes, and trimming with `~` removes only whole nodes. Piazza stores no nodes, so their
 * boundaries are computed: the first entry begins a node, and each node ends where its listpack (`dumps/rdb-node.ts`)
 * would be full.
 *
 * The result matches Redis as long as only whole nodes were removed. Otherwise it is an estimate, because only the
 * number of removed entries is known.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { EncodingLimits } from '../../keyspace/encoding-limits.ts';
import type { PackedElements } from '../../keyspace/packed.ts';
import { lengthAt } from '../../keyspace/record.ts';
import { EMPTY_LISTPACK_BYTES, packedIntegerBytes, packedTextBytes } from '../../rdb/packed/listpack.ts';
import { type Id, ID_BYTES, PART_BYTES, partAbove } from './id.ts';
import { decodeFields, idIn } from './layout.ts';
import { hasNames, namesOf } from './node-names.ts';
import { firstOf, sizeOf } from '../sorted-rows.ts';
import type { Stream } from './stream.ts';

export type NodeLimits = EncodingLimits['streamNode'];

/** No node of Redis is larger than a gibibyte. */
const NODE_BYTES_MAX = 2 ** 30;

/** A trim of more than this many bytes ignores node boundaries, rather than read all those entries. */
const READ_BYTES_MAX = 1 << 20;

/**
 * The listpack bytes of the small integers: three counts and a zero in a node's head, and the flags and a count in an
 * entry.
 */
const HEAD_BYTES = 8;
const ENTRY_BYTES = 4;

const USUAL_ID_BYTES = 5;

/** The effective node limits. A configured limit of 0 means unlimited. */
const inForce = ({ entries, bytes }: NodeLimits): NodeLimits => ({
  entries: entries || Infinity,
  bytes: Math.min(bytes || Infinity, NODE_BYTES_MAX),
});

const bytesOf = (texts: readonly Buffer[]): number =>
  texts.reduce((sum, text) => sum + packedTextBytes(text, 0, text.length), 0);

/**
 * Computes the size of the node that Redis would build. Entries are measured in place, without decoding them, because
 * each XADD with `~` may go through the whole first node.
 */
class StreamNode {
  #entries = 0;
  #bytes: number;
  readonly #limits: NodeLimits;
  readonly #base: Id;
  readonly #names: readonly Buffer[];

  /** Starts a node with the entry at index `place`, which provides the node's base id and field names. */
  constructor(page: PackedElements, place: number, limits: NodeLimits) {
    this.#limits = limits;
    this.#base = idIn(page.textAt(place));
    this.#names = namesOf(page.valueAt(place));
    this.#bytes = EMPTY_LISTPACK_BYTES + HEAD_BYTES + bytesOf(this.#names);
    this.add(page, place);
  }

  /** Adds an entry, and returns whether it fitted. Like Redis, the check uses the entry's unencoded string lengths. */
  add(page: PackedElements, place: number): boolean {
    const { bytes } = page;
    const next = { at: page.valueStartAt(place) };
    const end = page.startOf(place + 1);
    const hasSameNames = hasNames(this.#names, bytes, next.at, end);
    let needed = this.#bytes;
    let texts = 0;
    for (; next.at < end; texts += 1) {
      const length = lengthAt(bytes, next) ?? end;
      if (!hasSameNames || texts % 2 === 1) this.#bytes += packedTextBytes(bytes, next.at, next.at + length);
      needed += length;
      next.at += length;
    }
    this.#bytes +=
      ENTRY_BYTES + this.#idBytesOf(page, place) + (hasSameNames ? 0 : packedIntegerBytes(texts / 2));
    this.#entries += 1;
    return this.#entries <= this.#limits.entries && needed < this.#limits.bytes;
  }

  #idBytesOf(page: PackedElements, place: number): number {
    const at = page.textEndAt(place) - ID_BYTES;
    const ms = partAbove(page.bytes, at, this.#base, 0);
    const sequence = partAbove(page.bytes, at + PART_BYTES, this.#base, PART_BYTES);
    return packedIntegerBytes(ms) + packedIntegerBytes(sequence);
  }
}

/**
 * The number of entries already removed from the first node, or 0 if that node does not end within the next `most`
 * entries. Also 0 if nodes reach their byte limit before their entry limit, because the number is then unknown.
 */
function goneFromFirst(stream: Stream, most: number, { entries, bytes }: NodeLimits): number {
  const gone = entries === Infinity ? 0 : Number(stream.head.removed % BigInt(entries));
  if (gone === 0 || gone + most < entries) return 0;
  const first = firstOf(stream.entries, entries);
  const meanBytes = stream.rows.items.runsOf(first, READ_BYTES_MAX).bytes / sizeOf(first);
  return meanBytes * entries < bytes ? gone : 0;
}

/** A lower bound for the entries of the first node, which holds however many entries are added. */
function leastInFirst(stream: Stream, limits: NodeLimits): number {
  const first = firstOf(stream.entries, limits.entries - goneFromFirst(stream, limits.entries, limits));
  const { runs, bytes } = stream.rows.items.runsOf(first, READ_BYTES_MAX);
  if (bytes > READ_BYTES_MAX) return 0;
  if (bytes < limits.bytes) return sizeOf(first);
  let passed = 0;
  let node: StreamNode | undefined;
  for (const { page, from, to } of runs)
    for (let place = from; place < to; place += 1, passed += 1) {
      noteWork();
      if (node === undefined) node = new StreamNode(page, place, limits);
      else if (!node.add(page, place)) return passed;
    }
  return passed;
}

/**
 * Whether the first node is known to have more than `most` entries. The node is measured when it is asked about for the
 * second time, which only happens to a stream that stays open.
 */
function isInFirst(stream: Stream, most: number, limits: NodeLimits): boolean {
  const { derived } = stream;
  const known = derived.firstNode;
  if (known?.limits.entries === limits.entries && known.limits.bytes === limits.bytes)
    return most < (known.least ??= leastInFirst(stream, limits));
  // The estimate of `goneFromFirst` changes as long as the stream is shorter than a full node.
  if (stream.size > limits.entries) derived.firstNode = { limits, least: undefined };
  return false;
}

/** How many of the first `most` entries fill whole nodes. */
export function inWholeNodes(stream: Stream, most: number, given: NodeLimits): number {
  if (most >= stream.size) return most;
  const limits = inForce(given);
  if (isInFirst(stream, most, limits)) return 0;
  const gone = goneFromFirst(stream, most, limits);
  const { runs, bytes } = stream.rows.items.runsOf(firstOf(stream.entries, most + 1), READ_BYTES_MAX);
  if (bytes > READ_BYTES_MAX) return most;
  // An entry takes more bytes in Piazza's storage than in a Redis node. So if the stored bytes fit into one node, these
  // entries do not fill it.
  if (gone + most < limits.entries && bytes < limits.bytes) return 0;
  let whole = 0;
  let passed = 0;
  let node: StreamNode | undefined;
  for (const { page, from, to } of runs)
    for (let place = from; place < to; place += 1, passed += 1) {
      noteWork();
      if (node?.add(page, place) === true) continue;
      node = new StreamNode(page, place, {
        entries: limits.entries - (passed === 0 ? gone : 0),
        bytes: limits.bytes,
      });
      whole = passed;
    }
  return whole;
}

/** Estimates the number of nodes, assuming that all entries are like the last one. */
export function nodeCountOf(stream: Stream, given: NodeLimits): number {
  const { entries, bytes } = inForce(given);
  const values = decodeFields(stream.get(stream.topId) ?? EMPTY).filter((_, at) => at % 2 === 1);
  const fitting = Math.max(1, Math.floor(bytes / (ENTRY_BYTES + USUAL_ID_BYTES + bytesOf(values))));
  return Math.ceil(stream.size / Math.min(entries, fitting));
}
