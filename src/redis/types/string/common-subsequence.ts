/**
 * LCS: the longest common subsequence of two values. The bytes are in the same order in both, but need not be adjacent.
 *
 *     LCS a b            the text                 a: ohmytext   b: mynewtext   →   mytext
 *     LCS a b LEN        its length
 *     LCS a b IDX …      where its pieces are in both values, the last piece first
 *
 * The table has a cell for each pair of bytes (Wagner and Fischer, 1974), so two long values are refused.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { key } from '../../../common/ids.ts';
import { Failure, Pairs, type Reply } from '../../../common/reply.ts';
import { PART_BYTES_MAX } from '../../commands/limits.ts';
import { read, type Row } from '../../commands/row.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';
import { stringIn } from './paged-string.ts';
import { isPagedString } from './paged-type.ts';

/**
 * A cell has four bytes, so the table may be as large as the largest value. Filling it takes some ten milliseconds,
 * during which nobody else is served.
 */
const CELLS_MAX = PART_BYTES_MAX / 4;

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
  if ((a.length + 1) * (b.length + 1) > CELLS_MAX) return tooLong;
  const table = tableOf(a, b);
  const length = table.at(-1) ?? 0;
  if (options.wants === 'length') return length;
  const pieces = piecesOf(a, b, table);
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

function optionsOf(words: readonly Buffer[]): Options | Failure {
  let length = false;
  let places = false;
  let withLengths = false;
  let leastLength = 0;
  const parser = new ArgumentParser(words);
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
 * Cell (i, j), in rows of `b.length + 1`: the length of the common subsequence of the first i bytes of `a` and the
 * first j of `b`.
 */
function tableOf(a: Buffer, b: Buffer): Uint32Array {
  const width = b.length + 1;
  const table = new Uint32Array((a.length + 1) * width);
  for (let i = 1; i <= a.length; i += 1) {
    const byte = a[i - 1];
    for (let j = 1; j <= b.length; j += 1) {
      const at = i * width + j;
      table[at] =
        byte === b[j - 1]
          ? (table[at - width - 1] ?? 0) + 1
          : Math.max(table[at - width] ?? 0, table[at - 1] ?? 0);
    }
  }
  return table;
}

/** A run of common bytes that are adjacent in both values. */
interface Piece {
  inA: number;
  inB: number;
  size: number;
}

/** Goes through the table from its end, so the last piece comes first. */
function piecesOf(a: Buffer, b: Buffer, table: Uint32Array): readonly Piece[] {
  const width = b.length + 1;
  const pieces: Piece[] = [];
  let i = a.length;
  let j = b.length;
  let current: Piece | undefined;
  while (i > 0 && j > 0) {
    if (a[i - 1] === b[j - 1]) {
      i -= 1;
      j -= 1;
      if (current === undefined) pieces.push((current = { inA: i, inB: j, size: 1 }));
      else Object.assign(current, { inA: i, inB: j, size: current.size + 1 });
    } else {
      current = undefined;
      if ((table[(i - 1) * width + j] ?? 0) > (table[i * width + j - 1] ?? 0)) i -= 1;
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
  remark: 'for two values of up to about 2,000 bytes; longer ones are refused',
  shaped: true,
});
