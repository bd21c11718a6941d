/**
 * The reply to a query: a flat list in RESP2, and nested maps in RESP3. The client's protocol is not known here, so
 * each result is stored once, mostly as encoded bytes. The protocol-specific framing is added when the reply is
 * written.
 */
import { draw, noteWork } from '../../../common/memory/drawing.ts';
import {
  Double,
  Encoded,
  Failure,
  Listing,
  type ListingWriter,
  Pairs,
  PerProtocol,
  type Reply,
  Simple,
} from '../../../common/reply.ts';
import { flat } from '../../../common/util/add-to.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { totalLength } from '../../../common/util/slices.ts';
import { replyTooLarge } from '../../keyspace/reply-size.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { general } from '../../../common/libc/numbers.ts';
import { decodeReply, REPLY_BYTES_MAX } from '../../resp/scanner.ts';
import { encodeReply, weightOf } from '../../resp/writer.ts';
import * as nodes from '../../datatypes/json/document/node.ts';
import { unquoted } from '../../datatypes/json/text/strings.ts';
import { isArray, MultiValue, replyOf, singleOf, type Value } from '../expressions/value.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { valueOf } from './loading.ts';
import { type EncodedPairs, encodeHash, encodeStrings } from './encoded-pairs.ts';
import type { PackedElements } from '../../keyspace/packed.ts';

/** The heap size of one object in a reply. This also covers the object's framing or name in RESP3. */
export const OBJECT_BYTES = 128;

const ATTRIBUTES = Buffer.from('extra_attributes');
const VALUES = Buffer.from('values');
const STRING = new Simple('STRING');
const EXPAND = new Simple('EXPAND');
const NEEDS_RESP3 = new Failure('EXPAND format is only supported with RESP3');

/** The metadata items (the *head*) that may precede a result's attributes. */
export type HeadName = 'id' | 'score' | 'payload' | 'sortkey';

export interface Envelope {
  readonly total: number;
  readonly warnings: readonly string[];
  readonly isExpanded: boolean;
}

interface Result {
  readonly head: readonly Reply[];
  readonly attributes: EncodedPairs | Pairs | undefined;
}

export class ResultList {
  readonly #headNames: readonly Buffer[];
  readonly #memory: MemoryAccount;
  readonly #results: Result[] = [];
  #weight = 0;

  constructor(headNames: readonly HeadName[], memory: MemoryAccount) {
    this.#headNames = headNames.map(bytesOfText);
    this.#memory = memory;
  }

  /** The bytes that this list has charged to its memory account. */
  get weight(): number {
    return this.#weight;
  }

  /**
   * `head` has one value for each of `headNames`. `attributes` are alternating names and values, or undefined with
   * NOCONTENT.
   */
  add(head: readonly Reply[], attributes: readonly Reply[] | undefined): void {
    const isEncodable = attributes?.every((reply) => Buffer.isBuffer(reply)) === true;
    const objects = 2 + head.length + (isEncodable ? 0 : (attributes?.length ?? 0));
    this.#charge(objects * OBJECT_BYTES + weightOf(head) + weightOf(attributes));
    this.#results.push({
      head,
      attributes: isEncodable ? encodeStrings(attributes) : attributes && pairsOf(attributes),
    });
  }

  /** Adds a result whose attributes are all fields of a hash. */
  addHash(head: readonly Reply[], record: PackedElements): void {
    const attributes = encodeHash(record);
    this.#charge((2 + head.length) * OBJECT_BYTES + weightOf(head) + attributes.bytes.length);
    this.#results.push({ head, attributes });
  }

  reply(envelope: Envelope): PerProtocol {
    return enveloped(envelope, this.#flatList(envelope.total), this.#maps());
  }

  /** The bytes that one result has in the reply, for `replyOfEncoded` at a ring's gateway. */
  encodedAt(place: number, protocol: 2 | 3): Buffer {
    const results = this.#results.slice(place, place + 1);
    const list = encodeReply(protocol === 3 ? this.#maps(results) : this.#flatList(0, results), protocol);
    const headerEnd = list.indexOf('\n') + 1;
    return list.subarray(protocol === 3 ? headerEnd : list.indexOf('\n', headerEnd) + 1);
  }

  #charge(weight: number): void {
    if (this.#weight + weight > REPLY_BYTES_MAX) throw new CommandError(replyTooLarge);
    this.#memory.take(weight);
    this.#weight += weight;
  }

  #weightOf(results: readonly Result[]): number {
    return OBJECT_BYTES + (results === this.#results ? this.#weight : 0);
  }

  #flatList(total: number, results = this.#results): Listing {
    return new Listing({
      weight: this.#weightOf(results),
      elements: () => [total, ...flat(results.map(partsOf))],
      writeTo: (writer) => {
        writer.writeHeader('*', 1 + results.reduce((sum, result) => sum + elementsOf(result), 0));
        writer.write(total, 2);
        for (const { head, attributes } of results) {
          noteWork();
          for (const part of head) writer.write(part, 2);
          if (attributes !== undefined) writeAttributes(writer, attributes, 2);
        }
      },
    });
  }

  #maps(results = this.#results): Listing {
    const named = (part: Reply, at: number): [Buffer, Reply] => [this.#headNames[at] ?? ATTRIBUTES, part];
    return new Listing({
      weight: this.#weightOf(results),
      elements: () => results.map((result) => new Pairs([...partsOf(result).map(named), [VALUES, []]])),
      writeTo: (writer) => {
        writer.writeHeader('*', results.length);
        for (const result of results) this.#writeMap(writer, result);
      },
    });
  }

  #writeMap(writer: ListingWriter, { head, attributes }: Result): void {
    noteWork();
    writer.writeHeader('%', head.length + Number(attributes !== undefined) + 1);
    head.forEach((part, at) => {
      writer.write(this.#headNames[at], 3);
      writer.write(part, 3);
    });
    if (attributes !== undefined) {
      writer.write(ATTRIBUTES, 3);
      writeAttributes(writer, attributes, 3);
    }
    writer.write(VALUES, 3);
    writer.writeHeader('*', 0);
  }
}

const elementsOf = ({ head, attributes }: Result): number => head.length + Number(attributes !== undefined);

function enveloped({ total, warnings, isExpanded }: Envelope, flatList: Reply, maps: Reply): PerProtocol {
  const resp3 = new Pairs([
    ['attributes', []],
    ['format', isExpanded ? EXPAND : STRING],
    ['results', maps],
    ['total_results', total],
    ['warning', warnings.map((warning) => new Simple(warning))],
  ]);
  return new PerProtocol(isExpanded ? NEEDS_RESP3 : flatList, resp3);
}

/** The reply with results from `encodedAt`. In RESP2, each of them has `width` elements. */
export function replyOfEncoded(
  envelope: Envelope,
  results: readonly Buffer[],
  { width, protocol }: { readonly width: number; readonly protocol: 2 | 3 },
): Reply {
  const header =
    protocol === 3 ? `*${results.length}` : `*${1 + width * results.length}\r\n:${envelope.total}`;
  if (totalLength(results) > REPLY_BYTES_MAX) return replyTooLarge;
  draw(totalLength(results));
  const bytes = Buffer.concat([bytesOfText(`${header}\r\n`), ...results]);
  const list = new Encoded(bytes, protocol, () => decodeReply(bytes));
  return enveloped(envelope, list, list).in(protocol);
}

function writeAttributes(writer: ListingWriter, attributes: EncodedPairs | Pairs, protocol: 2 | 3): void {
  if (attributes instanceof Pairs) writer.write(attributes, protocol);
  else attributes.writeTo(writer, protocol);
}

function partsOf({ head, attributes }: Result): readonly Reply[] {
  noteWork();
  if (attributes === undefined) return head;
  return [...head, attributes instanceof Pairs ? attributes : pairsOf(attributes.decoded())];
}

/** Pairs up a list of alternating names and values. The names are always Buffers. */
const pairsOf = (list: readonly Reply[]): Pairs =>
  new Pairs(
    Array.from({ length: list.length / 2 }, (_, pair) => [list[2 * pair] as Buffer, list[2 * pair + 1]]),
  );

/** Formats a sort key for WITHSORTKEYS: `#` precedes a number, and `$` a string. */
export function sortKeyReplyOf(value: Value | undefined): Reply {
  const single = value === undefined ? undefined : singleOf(value);
  if (typeof single === 'number') return bytesOfText(`#${general(single, 17)}`);
  return typeof single === 'string' ? bytesOfText(`$${single}`) : undefined;
}

/** A value in FORMAT EXPAND, where numbers, arrays and objects have the types of RESP3. */
export function expandedReplyOf(value: Value, memory: MemoryAccount): Reply {
  if (typeof value === 'number')
    return Number.isInteger(value) && Math.abs(value) < 2 ** 63 ? BigInt(value) : new Double(value);
  if (isArray(value)) return value.map((element) => expandedReplyOf(element, memory));
  return value instanceof MultiValue ? expandedJsonOf(bytesOfText(value.text), memory) : replyOf(value);
}

export const expandedJsonOf = (text: Buffer, memory: MemoryAccount): Reply =>
  expandedNode(nodes.outlinedNodeOf(text), memory);

function expandedNode(node: nodes.Node, memory: MemoryAccount): Reply {
  memory.take(2 * OBJECT_BYTES);
  if (!nodes.isContainer(node)) return expandedReplyOf(valueOf(node), memory);
  const list: Reply[] = [];
  nodes.forEachChild(node, (child) => {
    if (nodes.isObject(node)) list.push(unquoted(nodes.nameOf(child)));
    list.push(expandedNode(child, memory));
  });
  return nodes.isObject(node) ? pairsOf(list) : list;
}
