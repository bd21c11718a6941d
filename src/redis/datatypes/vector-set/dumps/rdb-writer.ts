/**
 * Writes a vector set as Redis does (`rdb-reader.ts`). Redis searches the graph that it loads, so the pass that measures
 * the members also builds one (`graph.ts`). The members have version 0, for which Redis finds the farthest links itself.
 */
import { draw } from '../../../../common/memory/drawing.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { joined } from '../../../../common/util/slices.ts';
import { DAMAGED } from '../../../keyspace/command-error.ts';
import { PIECE_BYTES } from '../../../rdb/lzf.ts';
import {
  exactLengthOf,
  lengthOf,
  type PartsWriter,
  type RdbWriter,
  type ValueHead,
} from '../../../rdb/plain.ts';
import { MODULE_VALUE } from '../../../rdb/values/module.ts';
import {
  END_PART,
  moduleWriterOf,
  STRING_TAG,
  stringPart,
  unsignedPart,
  unsignedParts,
} from '../../../rdb/values/module-writer.ts';
import { contentsOf, rowsOf } from '../../sorted-rows.ts';
import {
  attributesIn,
  componentsIn,
  decodeHeader,
  type Header,
  HEADER_KEY,
  isMemberKey,
  nameIn,
  QUANTIZATIONS,
  vectorBytesOf,
} from '../layout.ts';
import { matrixBytesOf, matrixPieceOf } from '../projection.ts';
import { directionOf } from '../vectors.ts';
import { DumpGraph } from './graph.ts';
import { FLAG, VECTOR_SET_ID } from './rdb-reader.ts';

/**
 * How many members get a place in the graph. A node takes about 400 bytes, which bounds a set that is written in parts.
 * It also takes up to 0.5 ms, which bounds DUMP, since the server does nothing else meanwhile.
 */
export const PLACED_MAX = { inParts: 1 << 20, atOnce: 1 << 13 };

class VectorSetWriter implements PartsWriter {
  readonly #placedMax: number;
  #known: { readonly header: Header; readonly graph: DumpGraph } | undefined;
  #hasAttributes = false;
  #written = 0;

  constructor(placedMax: number) {
    this.#placedMax = placedMax;
  }

  /** @throws CommandError if no part had a header. */
  get #set(): { readonly header: Header; readonly graph: DumpGraph } {
    if (this.#known === undefined) throw DAMAGED;
    return this.#known;
  }

  measure(record: Buffer): void {
    for (const [key, value] of rowsOf(contentsOf(record)))
      if (key.equals(HEADER_KEY)) {
        const header = decodeHeader(value);
        this.#known = header && { header, graph: new DumpGraph(header.dimensions, this.#placedMax) };
      } else if (isMemberKey(key)) this.#measureMember(value);
  }

  #measureMember(value: Buffer): void {
    const { header, graph } = this.#set;
    if (value.length < vectorBytesOf(header)) throw DAMAGED;
    this.#hasAttributes ||= value.length > vectorBytesOf(header);
    graph.add(directionOf(header, value));
  }

  head(): ValueHead {
    const { header, graph } = this.#set;
    const { quantization, links, dimensions, inputDimensions } = header;
    const flags = (inputDimensions > 0 ? FLAG.projection : 0) | (this.#hasAttributes ? FLAG.attributes : 0);
    const numbers = unsignedParts([
      dimensions,
      graph.size,
      (links << 8) | QUANTIZATIONS.indexOf(quantization),
      flags,
    ]);
    return { number: MODULE_VALUE, bytes: joined([exactLengthOf(VECTOR_SET_ID), numbers]) };
  }

  *elementsOf(record: Buffer): Iterable<Buffer> {
    for (const [key, value] of rowsOf(contentsOf(record)))
      if (key.equals(HEADER_KEY)) yield* projectionOf(this.#set.header);
      else if (isMemberKey(key)) yield this.#memberOf(nameIn(key), value);
  }

  /** The ids count from 1. */
  #memberOf(name: Buffer, value: Buffer): Buffer {
    const { header, graph } = this.#set;
    const layers = graph.layersOf(this.#written);
    this.#written += 1;
    const numbers = [this.#written, layers.length - 1];
    for (const [layer, links] of layers.entries()) {
      numbers.push(links.length, Math.max(links.length, (layer === 0 ? 2 : 1) * header.links));
      for (const node of links) numbers.push(node + 1);
    }
    draw(2 * (name.length + value.length));
    return joined([
      stringPart(name),
      this.#hasAttributes ? stringPart(attributesIn(header, value) ?? EMPTY) : EMPTY,
      stringPart(componentsIn(header, value)),
      unsignedParts([numbers.length + 1, ...numbers]),
      unsignedPart(value.readBigUInt64LE()),
    ]);
  }

  tail(): Buffer {
    return END_PART;
  }
}

function* projectionOf(header: Header): Iterable<Buffer> {
  const bytes = matrixBytesOf(header);
  if (bytes > 0) yield joined([unsignedPart(header.inputDimensions), STRING_TAG, lengthOf(bytes)]);
  for (let offset = 0; offset < bytes; offset += PIECE_BYTES) {
    draw(PIECE_BYTES);
    yield matrixPieceOf(header, offset, Math.min(PIECE_BYTES, bytes - offset));
  }
}

export const vectorSetWriter: RdbWriter = {
  ...moduleWriterOf(() => new VectorSetWriter(PLACED_MAX.atOnce)),
  inParts: () => new VectorSetWriter(PLACED_MAX.inParts),
};
