/** The compact text of a document, whether it is in memory or on pages, and the changes that are made to it. */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { copyOfPart, putBytes, roomFor } from '../../../../common/util/short-copy.ts';
import type { Extents } from './extents.ts';

export interface Text {
  /** The bytes that were read from pages for this text. They stay in memory as long as the text does. */
  readonly loadedBytes: number;
  /** Only the whole text of a short document has extents. */
  readonly extents?: Extents | undefined;
  /** Returns an excerpt that covers at least the bytes between these offsets. */
  excerpt(from: number, to: number): Excerpt;
}

/** A part of a text, in memory. */
export class Excerpt implements Text {
  readonly bytes: Buffer;
  /** The offset of the excerpt's first byte in the whole text. */
  readonly start: number;
  readonly loadedBytes: number;
  readonly extents: Extents | undefined;

  constructor(bytes: Buffer, start = 0, loadedBytes = 0, extents?: Extents) {
    this.extents = extents;
    this.loadedBytes = loadedBytes;
    this.bytes = bytes;
    this.start = start;
  }

  excerpt(): this {
    return this;
  }
}

export function sliceOf(text: Text, from: number, to: number): Buffer {
  const { bytes, start } = text.excerpt(from, to);
  return bytes.subarray(from - start, to - start);
}

/**
 * Prepares a slice to outlive its command or the evaluation of its path. A small slice is copied, or it would keep all
 * the text around it in memory.
 */
export const detached = (slice: Buffer): Buffer =>
  2 * slice.length < slice.buffer.byteLength ? copyOfPart(slice, 0, slice.length) : slice;

/**
 * A text edit that replaces the bytes between two offsets. Splices in a list are sorted by `from`, and never overlap.
 */
export interface Splice {
  readonly from: number;
  readonly to: number;
  readonly bytes: Buffer;
  /** If the splice only appends to an array, the number of new elements. The array then need not be scanned again. */
  readonly appended?: number;
}

export const growthOf = ({ from, to, bytes }: Splice): number => bytes.length - (to - from);

export const totalGrowthOf = (splices: readonly Splice[]): number =>
  splices.reduce((sum, splice) => sum + growthOf(splice), 0);

/** Returns the text between two offsets, with the splices in that range applied. The replaced bytes are not read. */
export function spliced(text: Text, from: number, to: number, splices: readonly Splice[]): Buffer {
  const result = roomFor(to - from + totalGrowthOf(splices));
  let keptFrom = from;
  let end = 0;
  for (const splice of splices) {
    noteWork();
    end = putBytes(result, end, sliceOf(text, keptFrom, splice.from));
    end = putBytes(result, end, splice.bytes);
    keptFrom = splice.to;
  }
  putBytes(result, end, sliceOf(text, keptFrom, to));
  return result;
}
