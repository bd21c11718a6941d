/** The descriptor of paged strings (`keyspace/strings/pieces.ts`): how they are dumped and restored. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { invariant } from '../../../common/invariant.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { type RecordContents, decodeContents, encodeContents, PAIRS } from '../../keyspace/record.ts';
import {
  PIECE_BYTES,
  ZEROS,
  isZeros,
  pieceKeyOf,
  offsetOfPiece,
  STRING_PIECES,
} from '../../keyspace/strings/pieces.ts';
import { lengthOf, type RdbWriter } from '../../rdb/plain.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import type { RestoreCommand } from '../restore-commands.ts';

type Piece = readonly [offset: number, bytes: Buffer];

const piecesOf = ({ texts }: RecordContents): readonly Piece[] =>
  Array.from({ length: texts.length / 2 }, (_, index) => [
    offsetOfPiece(texts[2 * index] ?? EMPTY),
    texts[2 * index + 1] ?? EMPTY,
  ]);

const endOf = ([offset, bytes]: Piece = [0, EMPTY]): number => offset + bytes.length;

function piecesIn(record: Buffer): readonly Piece[] {
  const contents = decodeContents(PAIRS, record);
  invariant(contents !== undefined, 'a record is whole');
  return piecesOf(contents);
}

/** The length of the string up to the end of this record's last piece. */
export const lengthOfPieces = (record: Buffer): number => endOf(piecesIn(record).at(-1));

export function stringOfPieces(records: readonly Buffer[]): Buffer {
  const pieces = records.flatMap(piecesIn);
  const bytes = Buffer.alloc(endOf(pieces.at(-1)));
  for (const [offset, piece] of pieces) piece.copy(bytes, offset);
  return bytes;
}

/** Writes a paged string into a dump as an ordinary string. */
const writer: RdbWriter = {
  numberOf: () => 0,
  bytesMax(record) {
    const length = lengthOfPieces(record);
    return lengthOf(length).length + length;
  },
  put(bytes, at, record) {
    const pieces = piecesIn(record);
    const length = endOf(pieces.at(-1));
    const start = at + lengthOf(length).copy(bytes, at);
    bytes.fill(0, start, start + length);
    for (const [offset, piece] of pieces) piece.copy(bytes, start + offset);
    return start + length;
  },
  inParts() {
    let length = 0;
    let written = 0;
    return {
      measure: (record) => void (length = Math.max(length, lengthOfPieces(record))),
      head: () => ({ number: 0, bytes: lengthOf(length) }),
      *elementsOf(record) {
        for (const [offset, piece] of piecesIn(record)) {
          for (; written < offset; written += PIECE_BYTES) yield ZEROS.subarray(0, offset - written);
          yield piece;
          written = offset + piece.length;
        }
      },
      tail: () => EMPTY,
    };
  },
};

/**
 * The commands that restore one part of a string: a SETRANGE for each run of adjacent pieces. `added` is the number of
 * bytes by which a command lengthens the string. It is counted from the part's first piece, so that piece must be
 * present even if it is all zeros.
 */
function* restoreCommands(key: Buffer, part: RecordContents): Iterable<RestoreCommand> {
  const pieces = piecesOf(part);
  let first = 0;
  let length = pieces[0]?.[0] ?? 0;
  for (const [index, piece] of pieces.entries()) {
    if (pieces[index + 1]?.[0] === endOf(piece)) continue;
    const run = Buffer.concat(pieces.slice(first, index + 1).map(([, bytes]) => bytes));
    yield { args: ['SETRANGE', key, `${endOf(piece) - run.length}`, run], added: endOf(piece) - length };
    first = index + 1;
    length = endOf(piece);
  }
}

export const pagedStringType: TypeDescriptor<'string'> = {
  ...STRING_PIECES,
  name: 'string',
  encodings: ['raw', 'raw'],
  rdb: { readers: { redis: [], valkey: [] }, writer },
  restore: { count: 'STRLEN', commands: restoreCommands },
};

/**
 * The size of one part of a restore. It is only about a megabyte, because other clients wait while a slave writes it.
 */
const PART_BYTES = 256 * PIECE_BYTES;

/**
 * Splits a long string into the records in which a client restores it. All-zero pieces are omitted, except each
 * record's first and last.
 */
export const partsOfString = (value: Buffer): readonly Buffer[] =>
  Array.from({ length: Math.ceil(value.length / PART_BYTES) }, (_, index) => {
    const from = index * PART_BYTES;
    const to = Math.min(value.length, (index + 1) * PART_BYTES);
    const texts: Buffer[] = [];
    for (let offset = from; offset < to; offset += PIECE_BYTES) {
      noteWork();
      const piece = value.subarray(offset, offset + PIECE_BYTES);
      if (offset === from || offset + PIECE_BYTES >= to || !isZeros(piece))
        texts.push(pieceKeyOf(offset), piece);
    }
    return encodeContents(pagedStringType, false, { texts, scores: [] });
  });
