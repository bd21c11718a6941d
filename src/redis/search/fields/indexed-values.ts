/** The values that an index takes from one version of a document. */
import { withoutPromise } from '../../../common/fault.ts';
import { BUFFER_BYTES, draw } from '../../../common/memory/drawing.ts';
import { xxh64 } from '../../../common/util/xxh3.ts';
import type { Point } from '../../datatypes/geo/geohash.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import type {
  Field,
  GeoField,
  NumericField,
  TagField,
  TextField,
  VectorField,
} from '../schema/index-schema.ts';
import type { Vectors } from '../vectors/reading.ts';
import type { Values } from './values.ts';

export type FieldValues =
  | { readonly kind: 'TEXT'; readonly field: TextField; readonly values: Values<Buffer> }
  | { readonly kind: 'TAG'; readonly field: TagField; readonly values: Values<Buffer> }
  | { readonly kind: 'NUMERIC'; readonly field: NumericField; readonly values: Values<number> }
  | {
      readonly kind: 'GEO';
      readonly field: GeoField;
      readonly values: Values<Buffer>;
      readonly points: readonly Point[];
    }
  | { readonly kind: 'VECTOR'; readonly field: VectorField; readonly vectors: Vectors };

export interface IndexingFailure {
  readonly field: Field | undefined;
  /** The error message, as a binary (latin1) string. */
  readonly message: string;
  /**
   * Set if the document may fit the schema, but exceeds a limit or cannot be read here. RediSearch would have it, so no
   * search may answer without it (protocol, V3).
   */
  readonly isOmission?: boolean;
}

/** The failure of a document whose reading has thrown this error. Ordinary errors are those of Redis, too. */
export const failureAfter = ({ failure }: CommandError, field?: Field): IndexingFailure => ({
  field,
  message: withoutPromise(failure) ?? failure.text,
  isOmission: failure.kind !== 'ordinary',
});

export interface IndexedValues {
  /** The fields that the document has, in the order of the schema. */
  readonly fields: FieldValues[];
  /** The INDEXMISSING fields that the document lacks. */
  readonly missing: Field[];
  language: string;
  score: number;
  /** The size of the decoded values, in which each vector has a small, fixed size. */
  bytes: number;
  /** The failure to report although the document is indexed. */
  warning: IndexingFailure | undefined;
}

/** The memory that the values take until they are indexed. */
export const heldBytesOf = ({ fields, bytes }: IndexedValues): number =>
  fields.reduce((sum, one) => sum + (one.kind === 'VECTOR' ? one.vectors.byteLength : 0), bytes);

/** Returns values that stay valid after a pause, which the buffers of a document do not. */
export function detached(values: IndexedValues): IndexedValues {
  const fields = values.fields.map((one) =>
    one.kind === 'VECTOR' || one.kind === 'NUMERIC' ? one : { ...one, values: copyOf(one.values) },
  );
  return { ...values, fields };
}

function copyOf({ all, first, isMulti }: Values<Buffer>): Values<Buffer> {
  const copies = all.map((value) => {
    draw(value.length, BUFFER_BYTES);
    return Buffer.from(value);
  });
  return { all: copies, first: first && copies[0], isMulti };
}

/** A hash of 53 bits, which is never 0. Versions of a document with the same digest are indexed in the same way. */
export function digestOf({ fields, missing, language, score }: IndexedValues): number {
  const digest = new Digest();
  digest.addBytes(Buffer.from(language, 'latin1'));
  digest.addNumber(score);
  for (const one of fields) {
    digest.addNumber(one.field.place);
    if (one.kind === 'VECTOR') digest.addBytes(bytesOf(one.vectors));
    else digest.addValues(one.values);
  }
  for (const { place } of missing) digest.addNumber(-1 - place);
  return digest.end();
}

const bytesOf = ({ buffer, byteOffset, byteLength }: Vectors): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

/** Short values are collected here, and hashed together. A longer value is replaced by its own hash. */
const SCRATCH = Buffer.alloc(4_096);
const SHORT_BYTES_MAX = 512;
const NUMBER_BYTES = 8;

class Digest {
  #length = 0;

  addValues({ all, first, isMulti }: Values<number | Buffer>): void {
    this.addNumber(4 * all.length + 2 * Number(isMulti) + Number(first === undefined));
    for (const value of all)
      if (typeof value === 'number') this.addNumber(value);
      else this.addBytes(value);
  }

  addNumber(value: number): void {
    this.#length = SCRATCH.writeDoubleLE(value, this.#placeFor(NUMBER_BYTES));
  }

  addBytes(bytes: Buffer): void {
    this.addNumber(bytes.length);
    if (bytes.length > SHORT_BYTES_MAX) return this.addNumber(hashOf(bytes));
    SCRATCH.set(bytes, this.#placeFor(bytes.length));
    this.#length += bytes.length;
  }

  end(): number {
    return hashOf(SCRATCH.subarray(0, this.#length));
  }

  #placeFor(length: number): number {
    if (this.#length + length > SCRATCH.length) this.#length = SCRATCH.writeDoubleLE(this.end(), 0);
    return this.#length;
  }
}

const hashOf = (bytes: Buffer): number => Number(xxh64(bytes) >> 11n) + 1;
