/**
 * A long string that is stored as pieces in B+ tree pages (`pieces.ts`). Reading or changing a byte range touches
 * only the pieces in that range.
 */
import { noteWork, draw } from '../../../common/memory/drawing.ts';
import { allocate } from '../../../common/util/large-buffers.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { wholeBytesMax } from '../../../common/limits.ts';
import type { Entry } from '../entry.ts';
import { type Large, largeIn } from '../pages/large.ts';
import type { Pages } from '../pages/open-pages.ts';
import { TOO_LITTLE_MEMORY } from '../command-error.ts';
import { STRING_PIECES, isPagedString, isZeros, offsetOfPiece, PIECE_BYTES, pieceKeyOf } from './pieces.ts';
import type { WritableString } from './string-bytes.ts';

export class PagedString implements WritableString {
  readonly large: Large;
  length: number;
  isChanged = false;

  constructor(large: Large) {
    const { elements } = large;
    const [pieceKey, last = EMPTY] = elements.size === 0 ? [] : (elements.at(elements.size - 1) ?? []);
    this.large = large;
    this.length = pieceKey === undefined ? 0 : offsetOfPiece(pieceKey) + last.length;
  }

  /** @throws CommandError if the slice is longer than `bytesMax`. */
  slice(from: number, to: number, bytesMax = wholeBytesMax()): Buffer {
    const end = Math.min(to, this.length);
    if (end <= from) return EMPTY;
    if (end - from > bytesMax) throw TOO_LITTLE_MEMORY;
    draw(end - from);
    const bytes = allocate(end - from);
    this.visit(from, end, (piece, offset) => {
      piece.subarray(Math.max(0, from - offset)).copy(bytes, Math.max(0, offset - from));
      return true;
    });
    return bytes;
  }

  visit(from: number, to: number, goesOn: (piece: Buffer, offset: number) => boolean): void {
    const { elements } = this.large;
    const placeOf = (offset: number): number => elements.placeOf(pieceKeyOf(offset));
    elements.visit({ from: placeOf(from), to: placeOf(to + PIECE_BYTES - 1) }, (page, first, last) => {
      for (let place = first; place < last; place += 1)
        if (!goesOn(page.valueAt(place), offsetOfPiece(page.textAt(place)))) return false;
      return true;
    });
  }

  /** Writes bytes at an offset, and extends the string if necessary. */
  write(offset: number, bytes: Buffer): void {
    for (let done = 0; done < bytes.length;) {
      noteWork();
      const part = bytes.subarray(done, done + PIECE_BYTES - ((offset + done) % PIECE_BYTES));
      done += part.length;
      this.#patch(offset + done - part.length, part, done === bytes.length);
    }
    this.length = Math.max(this.length, offset + bytes.length);
    this.isChanged = true;
  }

  /** Pads the string with zeros up to `lengthMin`. */
  extend(lengthMin: number): void {
    if (lengthMin > this.length) this.write(lengthMin - 1, Buffer.of(0));
  }

  /** Writes bytes that lie within one piece. Zeros create no new piece, unless the string is to end with them. */
  #patch(offset: number, part: Buffer, isLast: boolean): void {
    const { elements } = this.large;
    const pieceKey = pieceKeyOf(offset);
    const at = offset % PIECE_BYTES;
    const before = elements.get(pieceKey);
    if (before === undefined && isZeros(part) && !(isLast && offset + part.length > this.length)) return;
    if (at === 0 && part.length >= (before?.length ?? 0)) return void elements.swap(pieceKey, part);
    const piece = Buffer.alloc(Math.max(before?.length ?? 0, at + part.length));
    before?.copy(piece);
    part.copy(piece, at);
    elements.swap(pieceKey, piece);
  }
}

/** @throws CommandError if the stored string is damaged. */
export const pagedStringIn = ({ value }: Entry, pages: Pages): PagedString =>
  new PagedString(largeIn(STRING_PIECES, value, pages));

/**
 * Reassembles a paged string into an ordinary string entry.
 * @throws CommandError if the string is too long for this server's memory.
 */
export const joined = (entry: Entry, pages: Pages): Entry => ({
  value: pagedStringIn(entry, pages).slice(0, Infinity),
  isCollection: false,
  expiresAt: entry.expiresAt,
});

/**
 * The string in an entry, for commands such as MGET that treat other types as absent.
 * @throws CommandError if the string is too long for this server's memory.
 */
export function stringIn(entry: Entry | undefined, data: { readonly pages: Pages }): Buffer | undefined {
  if (entry?.isCollection !== true) return entry?.value;
  return isPagedString(entry) ? joined(entry, data.pages).value : undefined;
}
