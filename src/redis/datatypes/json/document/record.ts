/**
 * How a JSON document is stored: as a list of strings, which is the same whether it is kept in a single record or in B+
 * tree pages.
 *
 *     version │ piece …          the pieces, joined, are the compact text
 *
 * A short document is one piece, and its version is empty. A longer document has a version, under which the offsets of
 * its pieces and values are cached (`keyspace/layouts.ts`). The version is a SHA-1 followed by the piece size. The
 * SHA-1 covers either the text, or the previous version and the change. Documents with equal versions have equal
 * pieces.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { putBytes, roomFor } from '../../../../common/util/short-copy.ts';
import { RECORD_BYTES_MAX, VALUE_BYTES_MAX } from '../../../../common/limits.ts';
import { sha1 } from '../../../../common/util/sha1.ts';
import type { Splice } from './text.ts';

export const DOCUMENT_BYTES_MAX = VALUE_BYTES_MAX;

export interface Sizes {
  /**
   * The maximum size of a piece, chosen so that a B+ tree page with one piece fits into an LMDB page. Also the block
   * size of a document's in-memory index (`outline.ts`).
   */
  readonly pieceBytes: number;
  /** The maximum length of a short document, which is rewritten in full by each change, and has no outline (index). */
  readonly shortBytes: number;
  /** The maximum length of a newly set document that is stored as one piece. Its first partial update splits it. */
  readonly uncutBytes: number;
}

/** `recordBytes` is the size above which collections move to pages. Only tests change the default. */
export function sizesFor(recordBytes = RECORD_BYTES_MAX): Sizes {
  const unit = Math.max(8, Math.min(recordBytes, RECORD_BYTES_MAX));
  return { pieceBytes: Math.min(unit, 4_000), shortBytes: 4 * unit, uncutBytes: 64 * unit };
}

/** The version and the pieces to store when a whole document is set. */
export function elementsOf(text: Buffer, sizes = sizesFor()): readonly Buffer[] {
  if (text.length <= sizes.shortBytes) return [EMPTY, text];
  if (text.length <= sizes.uncutBytes) return [versionOf(text, 0), text];
  return [versionOf(text, sizes.pieceBytes), ...cut(text, sizes.pieceBytes)];
}

/** Cuts a text into as few pieces as possible, all of about equal length. */
export function cut(text: Buffer, pieceBytes: number): readonly Buffer[] {
  const count = Math.ceil(text.length / pieceBytes);
  const startOf = (index: number): number => Math.ceil((index * text.length) / count);
  return Array.from({ length: count }, (_, index) => text.subarray(startOf(index), startOf(index + 1)));
}

const SPLICE_HEAD_BYTES = 12;

export function versionAfter(version: Buffer, splices: readonly Splice[], pieceBytes: number): Buffer {
  const length = splices.reduce((sum, { bytes }) => sum + SPLICE_HEAD_BYTES + bytes.length, 0);
  const history = roomFor(1 + version.length + length);
  // No JSON text begins with a zero byte, so the version of a change never equals the version of a whole text.
  let at = putBytes(history, history.writeUInt8(0), version);
  for (const { from, to, bytes } of splices) {
    noteWork();
    for (const number of [from, to, bytes.length]) at = history.writeUInt32BE(number, at);
    at = putBytes(history, at, bytes);
  }
  return versionOf(history, pieceBytes);
}

const versionOf = (history: Buffer, pieceBytes: number): Buffer =>
  Buffer.from(sha1(history) + pieceBytes.toString(16).padStart(4, '0'), 'hex');
