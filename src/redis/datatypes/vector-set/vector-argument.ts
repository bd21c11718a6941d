/** Reads the vector that VADD or VSIM is given: `FP32 bytes`, or `VALUES count number …`. */
import { viewOf } from '../../../common/util/short-copy.ts';
import { Failure } from '../../../common/reply.ts';
import type { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { DIMENSIONS_MAX, type Header } from './layout.ts';

export const invalidVector = new Failure('ERR invalid vector specification');

const invalidEf = new Failure('ERR invalid EF');

const EF_MAX = 1_000_000;

export const otherDimensions = (given: number, { dimensions }: Header): Failure =>
  new Failure(`ERR Vector dimension mismatch - got ${given} but set has ${dimensions}`);

export const otherInputDimensions = (given: number, { inputDimensions }: Header): Failure =>
  new Failure(
    `ERR Input dimension mismatch for projection - got ${given} but projection expects ${inputDimensions}`,
  );

/** Returns undefined if the arguments are not a vector. */
export function takeNumbers(parser: ArgumentParser): Float32Array | undefined {
  if (parser.take('fp32', 1)) return numbersIn(parser.bytes());
  if (!parser.take('values', 1)) return undefined;
  const count = parser.integer(invalidVector);
  if (count < 1 || count > Math.min(DIMENSIONS_MAX, parser.remaining)) return undefined;
  const numbers = new Float32Array(count);
  for (let index = 0; index < count; index += 1) {
    const number = doubleOf(parser.bytes());
    if (number === undefined) return undefined;
    numbers[index] = number;
  }
  return numbers;
}

function numbersIn(bytes: Buffer): Float32Array | undefined {
  const count = bytes.length / 4;
  if (!Number.isInteger(count) || count < 1 || count > DIMENSIONS_MAX) return undefined;
  const view = viewOf(bytes);
  return new Float32Array(count).map((_, index) => view.getFloat32(4 * index, true));
}

export function takeEf(parser: ArgumentParser): number {
  const ef = parser.atLeast(1, invalidEf);
  if (ef > EF_MAX) parser.fail(invalidEf);
  return ef;
}
