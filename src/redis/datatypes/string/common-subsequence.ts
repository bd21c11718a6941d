/**
 * LCS: the longest common subsequence of two values. The bytes are in the same order in both, but need not be adjacent.
 *
 *     LCS a b            the text                 a: ohmytext   b: mynewtext   →   mytext
 *     LCS a b LEN        its length
 *     LCS a b IDX …      where its pieces are in both values, the last piece first
 *
 * The dynamic programming table has a bit for each pair of bytes, and one addition fills eight bits (Crochemore and
 * others, 2001).
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { key } from '../../../common/ids.ts';
import { Failure, Pairs, type Reply } from '../../../common/reply.ts';
import { read, type Row } from '../row.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { isPagedString } from '../../keyspace/strings/pieces.ts';
import { stringIn } from '../../keyspace/strings/paged-string.ts';

/**
 * The memory that Redis needs per pair of bytes. Redis refuses values whose table would exceed the maximum string
 * length.
 */
const CELL_BYTES = 4;

const tooLong = new Failure('ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len');
const lengthAndPlaces = new Failure('ERR If you want both the length and indexes, please just use IDX.');

interface Options {
  readonly wants: 'text' | 'length' | 'places';
  readonly leastLength: number;
  readonly withLengths: boolean;
}

const notStrings = new Failure('ERR The specified keys must contain string values');

const lcs: Read = (args, data) => {
  const found = [1, 2].map((index) => data.entry(key(argument(args, index))));
  if (found.some((one) => one?.isCollection === true && !isPagedString(one))) return notStrings;
  const options = optionsOf(args.slice(3));
  if (options instanceof Failure) return options;
  const [a = EMPTY, b = EMPTY] = found.map((one) => stringIn(one, data));
  if ((a.length + 1) * (b.length + 1) * CELL_BYTES > data.stringBytesMax) return tooLong;
  const pieces = piecesOf(a, b);
  const length = pieces.reduce((sum, { size }) => sum + size, 0);
  if (options.wants === 'length') return length;
  if (options.wants === 'text')
    return Buffer.concat(pieces.map(({ inA, size }) => a.subarray(inA, inA + size)).reverse(), length);
  return new Pairs([
    [
      'matches',
      pieces.filter(({ size }) => size >= options.leastLength).map((piece) => placesOf(piece, options)),
    ],
    ['len', length],
  ]);
};

function optionsOf(args: readonly Buffer[]): Options | Failure {
  let length = false;
  let places = false;
  let withLengths = false;
  let leastLength = 0;
  const parser = new ArgumentParser(args);
  while (parser.hasMore) {
    if (parser.take('idx')) places = true;
    else if (parser.take('len')) length = true;
    else if (parser.take('withmatchlen')) withLengths = true;
    else if (parser.take('minmatchlen', 1)) leastLength = parser.integer();
    else parser.fail();
  }
  if (length && places) parser.fail(lengthAndPlaces);
  return parser.finish<Options>({
    wants: length ? 'length' : places ? 'places' : 'text',
    leastLength,
    withLengths,
  });
}

/**
 * The dynamic programming table. Row i is for the first i bytes of `a`, and has a bit for each byte of `b`. The bit is
 * 0 if including that byte of `b` makes the LCS longer.
 */
class LcsTable {
  readonly #bits: Uint8Array;
  readonly #rowBytes: number;

  constructor(a: Buffer, b: Buffer) {
    const rowBytes = (this.#rowBytes = Math.ceil(b.length / 8));
    const bits = (this.#bits = new Uint8Array((a.length + 1) * rowBytes).fill(0xff, 0, rowBytes));
    const matches: Uint8Array[] = [];
    for (let row = 0; row < a.length; row += 1) {
      noteWork();
      const byte = a[row] ?? 0;
      const matching = (matches[byte] ??= matchesOf(byte, b));
      for (let at = 0, carry = 0; at < rowBytes; at += 1) {
        const above = bits[row * rowBytes + at] ?? 0;
        const matched = above & (matching[at] ?? 0);
        const sum = above + matched + carry;
        bits[(row + 1) * rowBytes + at] = sum | (above ^ matched);
        carry = sum >> 8;
      }
    }
  }

  /** Whether the LCS of `a[0..i)` and `b[0..j)` is longer than the LCS of `a[0..i)` and `b[0..j-1)`. */
  grows(i: number, j: number): boolean {
    return (((this.#bits[i * this.#rowBytes + ((j - 1) >> 3)] ?? 0) >> ((j - 1) & 7)) & 1) === 0;
  }
}

/** A bit mask of the positions at which `byte` occurs in `text`. */
function matchesOf(byte: number, text: Buffer): Uint8Array {
  const bits = new Uint8Array(Math.ceil(text.length / 8));
  for (let at = text.indexOf(byte); at !== -1; at = text.indexOf(byte, at + 1)) {
    noteWork();
    bits[at >> 3] = (bits[at >> 3] ?? 0) | (1 << (at & 7));
  }
  return bits;
}

/** A run of common bytes that are adjacent in both values. */
interface Piece {
  inA: number;
  inB: number;
  size: number;
}

/** Finds the runs that make up the LCS by backtracking through the table, so the last run comes first. */
function piecesOf(a: Buffer, b: Buffer): readonly Piece[] {
  const table = new LcsTable(a, b);
  const pieces: Piece[] = [];
  let i = a.length;
  let j = b.length;
  let current: Piece | undefined;
  while (i > 0 && j > 0) {
    noteWork();
    if (a[i - 1] === b[j - 1]) {
      i -= 1;
      j -= 1;
      if (current === undefined) pieces.push((current = { inA: i, inB: j, size: 1 }));
      else Object.assign(current, { inA: i, inB: j, size: current.size + 1 });
    } else {
      current = undefined;
      if (table.grows(i, j)) i -= 1;
      else j -= 1;
    }
  }
  return pieces;
}

function placesOf({ inA, inB, size }: Piece, { withLengths }: Options): Reply {
  const places: Reply[] = [
    [inA, inA + size - 1],
    [inB, inB + size - 1],
  ];
  return withLengths ? [...places, size] : places;
}

export const commonSubsequence: Row = read('lcs', lcs, 'The longest common subsequence of two strings', {
  shaped: true,
});
