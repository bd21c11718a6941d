/**
 * BITOP. Sources that are absent, or shorter than the longest, are padded with zeros. A long result is computed in
 * fixed-size chunks ("stretches").
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { type Key, key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { syntaxError } from '../../resp/errors.ts';
import { PART_BYTES_MAX, wholeBytesMax } from '../../../common/limits.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import { isZeros, PIECE_BYTES } from '../../keyspace/strings/pieces.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { TOO_LITTLE_MEMORY } from '../../keyspace/command-error.ts';
import { type Pieces, storePieces, stringAt } from './in-place.ts';
import { NO_BYTES, type StringBytes } from '../../keyspace/strings/string-bytes.ts';

/** Combines two 32-bit words. */
type Combine = (a: number, b: number) => number;

/** A stretch of one source. The stretches of all sources have the same length. */
type Words = Int32Array;

/** Combines one stretch from each source, and may overwrite the inputs. `sources` loads the stretches lazily. */
type Operation = (sources: Iterable<Words>) => Words;

/** The length of a stretch: a multiple of the word size, and of the size of the pieces that store a long string. */
const STRETCH_BYTES = 64 * PIECE_BYTES;

const NO_WORDS = new Int32Array(0);

const and: Combine = (a, b) => a & b;
const or: Combine = (a, b) => a | b;
const xor: Combine = (a, b) => a ^ b;
const onlyFirst: Combine = (a, b) => a & ~b;

/** Combines `source` into `result` in place, and returns `result`. */
function merge(result: Words, source: Words, combine: Combine): Words {
  noteWork();
  for (let place = 0; place < result.length; place += 1)
    result[place] = combine(result[place] ?? 0, source[place] ?? 0);
  return result;
}

const folded =
  (combine: Combine): Operation =>
  (sources) => {
    let result: Words | undefined;
    for (const source of sources) result = result === undefined ? source : merge(result, source, combine);
    return result ?? NO_WORDS;
  };

/** Combines the union of the other sources with the first one. */
const againstFirst =
  (combine: Combine): Operation =>
  (sources) => {
    let first: Words | undefined;
    let union: Words | undefined;
    for (const source of sources)
      if (first === undefined) first = source;
      else union = union === undefined ? source : merge(union, source, or);
    return merge(union ?? NO_WORDS, first ?? NO_WORDS, combine);
  };

const inverted: Operation = ([only = NO_WORDS]) => merge(only, only, (a) => ~a);

const inExactlyOne: Operation = (sources) => {
  let seen: Words | undefined;
  let repeated: Words | undefined;
  for (const source of sources) {
    seen ??= new Int32Array(source.length);
    repeated ??= new Int32Array(source.length);
    merge(repeated, merge(seen.slice(), source, and), or);
    merge(seen, source, or);
  }
  return merge(seen ?? NO_WORDS, repeated ?? NO_WORDS, onlyFirst);
};

const OPERATIONS: ReadonlyMap<string, Operation> = new Map<string, Operation>([
  ['AND', folded(and)],
  ['OR', folded(or)],
  ['XOR', folded(xor)],
  ['NOT', inverted],
  ['DIFF', folded(onlyFirst)],
  ['DIFF1', againstFirst(onlyFirst)],
  ['ANDOR', againstFirst(and)],
  ['ONE', inExactlyOne],
]);

function checkSources(word: string, count: number): Failure | undefined {
  if (word === 'NOT' && count !== 1)
    return new Failure('ERR BITOP NOT must be called with a single source key.');
  if (count > 1 || !['DIFF', 'DIFF1', 'ANDOR'].includes(word)) return undefined;
  return new Failure(`ERR BITOP ${word} must be called with at least two source keys.`);
}

const bitop: Write = (args, writeSet) => {
  const word = argument(args, 1).toString('latin1').toUpperCase();
  const operation = OPERATIONS.get(word);
  if (operation === undefined) return syntaxError;
  const failure = checkSources(word, args.length - 3);
  if (failure !== undefined) return failure;
  const target = key(argument(args, 2));
  const sources = args.slice(3).map((name) => stringAt(key(name), writeSet) ?? NO_BYTES);
  const bytes = sources.reduce((most, { length }) => Math.max(most, length), 0);
  if (bytes === 0) writeSet.delete(target);
  else store(target, writeSet, { operation, sources, bytes });
  return bytes;
};

interface Combination {
  readonly operation: Operation;
  readonly sources: readonly StringBytes[];
  /** The length of the longest source, and of the result. */
  readonly bytes: number;
}

function store(target: Key, writeSet: WriteSet, combination: Combination): void {
  const { bytes } = combination;
  if (bytes <= PART_BYTES_MAX) return writeSet.set(target, stretchOf(combination, 0, bytes));
  writeSet.writeWhole();
  storePieces(target, writeSet, { length: bytes, parts: partsOf(combination) });
}

/**
 * Yields the pieces of the result that are not all zeros.
 * @throws CommandError if they do not fit in this server's memory.
 */
function* partsOf(combination: Combination): Pieces['parts'] {
  const { operation, sources, bytes } = combination;
  let bytesLeft = wholeBytesMax();
  for (let from = 0; from < bytes; from += STRETCH_BYTES) {
    const to = Math.min(bytes, from + STRETCH_BYTES);
    if (operation !== inverted && sources.every((source) => isGap(source, from, to))) continue;
    const stretch = stretchOf(combination, from, to);
    for (let at = 0; at < stretch.length; at += PIECE_BYTES) {
      const piece = stretch.subarray(at, at + PIECE_BYTES);
      if (isZeros(piece)) continue;
      bytesLeft -= piece.length;
      if (bytesLeft < 0) throw TOO_LITTLE_MEMORY;
      yield [from + at, piece];
    }
  }
}

function isGap(source: StringBytes, from: number, to: number): boolean {
  let hasPiece = false;
  if (from < source.length) source.visit(from, to, () => !(hasPiece = true));
  return !hasPiece;
}

function stretchOf({ operation, sources }: Combination, from: number, to: number): Buffer {
  return Buffer.from(operation(wordsOf(sources, from, to)).buffer, 0, to - from);
}

function* wordsOf(sources: readonly StringBytes[], from: number, to: number): Iterable<Words> {
  for (const source of sources) {
    const words = new Int32Array(Math.ceil((to - from) / Int32Array.BYTES_PER_ELEMENT));
    source.slice(from, to).copy(Buffer.from(words.buffer));
    yield words;
  }
}

export const bitOperations: Row = write(
  'bitop',
  bitop,
  'Combine the bits of several values, and store the result',
);
