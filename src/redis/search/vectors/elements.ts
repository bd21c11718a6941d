/** The element types of vectors. All are decoded to doubles, which represent them exactly. */
import type { VectorField } from '../schema/index-schema.ts';

interface ElementType {
  readonly bytes: number;
  readonly read: (view: DataView, at: number) => number;
  /** Rounds to the nearest value that the type can represent. An integer that does not fit wraps around. */
  readonly round: (value: number) => number;
}

/** Two views of the same four bytes, for converting between a float and its bit pattern. */
const FLOAT = new Float32Array(1);
const BITS = new Uint32Array(FLOAT.buffer);

const HALF_MAX = 65504;
const HALF_NORMAL_MIN = 2 ** -14;
const HALF_STEP_MIN = 2 ** -24;

export const ELEMENT_TYPES: Readonly<Record<VectorField['type'], ElementType>> = {
  FLOAT64: { bytes: 8, read: (view, at) => view.getFloat64(at, true), round: (value) => value },
  FLOAT32: { bytes: 4, read: (view, at) => view.getFloat32(at, true), round: Math.fround },
  FLOAT16: { bytes: 2, read: (view, at) => halfOf(view.getUint16(at, true)), round: roundToHalf },
  BFLOAT16: { bytes: 2, read: (view, at) => floatOf(view.getUint16(at, true) << 16), round: roundToBfloat },
  INT8: { bytes: 1, read: (view, at) => view.getInt8(at), round: (value) => (value << 24) >> 24 },
  UINT8: { bytes: 1, read: (view, at) => view.getUint8(at), round: (value) => value & 0xff },
};

export const vectorBytesOf = ({ type, dimensions }: VectorField): number =>
  dimensions * ELEMENT_TYPES[type].bytes;

/** The blob must be `vectorBytesOf(field)` bytes long. */
export function decodeVector(blob: Buffer, { type, dimensions }: VectorField): Float64Array {
  const { bytes, read } = ELEMENT_TYPES[type];
  const view = new DataView(blob.buffer, blob.byteOffset, blob.length);
  const vector = new Float64Array(dimensions);
  for (let at = 0; at < dimensions; at += 1) vector[at] = read(view, at * bytes);
  return vector;
}

function floatOf(bits: number): number {
  BITS[0] = bits;
  return FLOAT[0] ?? 0;
}

function bitsOf(value: number): number {
  FLOAT[0] = value;
  return BITS[0] ?? 0;
}

function halfOf(bits: number): number {
  const sign = bits & 0x8000 ? -1 : 1;
  const size = bits & 0x7fff;
  if (size >= 0x7c00) return size === 0x7c00 ? sign * Infinity : NaN;
  // Adjust the exponent bias from float16 (15) to float32 (127).
  return sign * (size < 0x400 ? size * HALF_STEP_MIN : floatOf((size << 13) + (112 << 23)));
}

/** Ties go away from zero, as in RediSearch. */
function roundToHalf(value: number): number {
  const size = Math.abs(value);
  const rounded =
    size < HALF_NORMAL_MIN
      ? Math.round(size / HALF_STEP_MIN) * HALF_STEP_MIN
      : floatOf((bitsOf(size) + 0x1000) & ~0x1fff);
  return Math.sign(value) * (rounded > HALF_MAX ? Infinity : rounded);
}

function roundToBfloat(value: number): number {
  const bits = bitsOf(value);
  return floatOf((bits + 0x7fff + ((bits >>> 16) & 1)) & ~0xffff);
}
