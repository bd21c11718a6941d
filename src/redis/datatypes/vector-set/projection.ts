/**
 * The projection of REDUCE. As in Redis, its matrix is the first rows and columns of a Hadamard matrix, divided by the
 * square root of the input's dimensions. It follows from the header, so only dumps spell it out.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { Header } from './layout.ts';

const { fround } = Math;

/** The sign of the entry in a row and a column: -1 if their numbers, of 16 bits, share an odd number of set bits. */
function signAt(row: number, column: number): number {
  let shared = row & column;
  shared ^= shared >> 8;
  shared ^= shared >> 4;
  shared ^= shared >> 2;
  shared ^= shared >> 1;
  return 1 - 2 * (shared & 1);
}

const magnitudeOf = ({ inputDimensions }: Header): number => fround(1 / Math.sqrt(inputDimensions));

/** Each sum is added up from left to right, because any faster order would round differently from Redis. */
export function projected(header: Header, numbers: Float32Array): Float32Array {
  const magnitude = magnitudeOf(header);
  const scaled = numbers.map((number) => number * magnitude);
  return new Float32Array(header.dimensions).map((_, row) => {
    noteWork();
    let sum = 0;
    for (let column = 0; column < scaled.length; column += 1)
      sum = fround(sum + signAt(row, column) * (scaled[column] ?? 0));
    return sum;
  });
}

export const matrixBytesOf = ({ dimensions, inputDimensions }: Header): number =>
  4 * dimensions * inputDimensions;

/** A piece of the matrix as a dump has it, row by row. `offset` and `length` count bytes, and are multiples of 4. */
export function matrixPieceOf(header: Header, offset: number, length: number): Buffer {
  noteWork();
  const { inputDimensions } = header;
  const magnitude = magnitudeOf(header);
  const piece = Buffer.alloc(length);
  for (let at = 0, entry = offset / 4; at < length; at += 4, entry += 1)
    piece.writeFloatLE(magnitude * signAt(Math.floor(entry / inputDimensions), entry % inputDimensions), at);
  return piece;
}
