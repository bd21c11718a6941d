/**
 * How a long string is stored after a partial update: as a collection of numbered pieces, which clients never see.
 *
 *     pages    u32 number, up to 4,000 bytes …      sorted by number; piece n begins at byte 4,000 n
 *     record   the same                             only to transfer over 16 MiB between a slave and `piazza-client`
 *
 * Invariants
 *   1. Bytes that are not in any piece are zero.
 *   2. The last piece ends where the string ends.
 */
import type { KeyRecord } from '../../../common/key-record.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import { PAIRS } from '../record.ts';
import type { StoredType } from '../stored-type.ts';
import { RECORD_CODES } from '../record-codes.ts';

/** The size of a piece, chosen so that a page with one piece fits into an LMDB page. */
export const PIECE_BYTES = 4_000;

export const ZEROS = Buffer.alloc(PIECE_BYTES);

export const isZeros = (piece: Buffer): boolean =>
  ZEROS.compare(piece, 0, piece.length, 0, piece.length) === 0;

/** The key of the piece that contains the byte at this offset. */
export function pieceKeyOf(offset: number): Buffer {
  const bytes = roomFor(4);
  bytes.writeUInt32BE(Math.floor(offset / PIECE_BYTES));
  return bytes;
}

export const offsetOfPiece = (pieceKey: Buffer): number => pieceKey.readUInt32BE() * PIECE_BYTES;

export const STRING_PIECES: StoredType = {
  code: RECORD_CODES.pagedString,
  layout: PAIRS,
  isUnique: true,
  outgrows: undefined,
  inOrder: undefined,
  keepsEmpty: true,
  pages: {
    elements: { width: 2, isSorted: true, elementsOf: (record) => record.elements() },
    index: undefined,
    isListedByIndex: false,
    copies: 1,
    decode: (page, place, texts) => texts.push(page.textAt(place), page.valueAt(place)),
  },
};

export const isPagedString = ({ isCollection, value }: Pick<KeyRecord, 'isCollection' | 'value'>): boolean =>
  isCollection === true && value[0] === STRING_PIECES.code;
