/**
 * Writes images (`redis/search/structures/image.ts`) to a file, one behind the other, and reads them back.
 *
 *     u32 arrays │ u32 checksum │ for each array: u32 type, length, capacity │ u32 checksum │ the arrays │ u32 checksum
 *
 * The first two arrays are the image's numbers, and its texts as JSON. Each checksum covers the file's name and all
 * sections before it, so nothing is allocated or believed before it is verified. It leaves out the earlier checksums,
 * since a CRC of any bytes and their own CRC is always the same. Numbers have the machine's byte order.
 */
import { checksum } from '../../../common/util/checksum.ts';
import type { Task } from '../../../common/task.ts';
import {
  ARRAY_TYPES,
  type Image,
  type ImageArray,
  type Numbers,
} from '../../../redis/search/structures/image.ts';
import { CacheFailure, type CacheFiles } from './cache-files.ts';

/** Copying and checking this many bytes takes about two milliseconds. */
export const PIECE_BYTES = 2 << 20;

const WORD_BYTES = 4;
const WORDS_AN_ARRAY = 3;
const OWN_ARRAYS = 2;

/** The end of what is written of a file. */
export interface FileEnd {
  readonly name: string;
  readonly length: number;
  readonly checksum: number;
}

export const startOf = (name: string): FileEnd => ({
  name,
  length: 0,
  checksum: checksum(Buffer.from(name)),
});

const bytesOf = ({ buffer, byteOffset, BYTES_PER_ELEMENT }: Numbers, length: number): Uint8Array =>
  new Uint8Array(buffer, byteOffset, length * BYTES_PER_ELEMENT);

const whole = (values: Numbers): ImageArray => ({ values, length: values.length, capacity: values.length });

const sizeOf = (arrays: readonly ImageArray[]): number =>
  arrays.reduce((sum, { values, length }) => sum + length * values.BYTES_PER_ELEMENT, 0);

export function* writeImage(files: CacheFiles, end: FileEnd, image: Image): Task<FileEnd> {
  const own = [Float64Array.from(image.numbers), Buffer.from(JSON.stringify(image.texts))].map(whole);
  const arrays = [...own, ...image.arrays];
  const table = new Uint32Array(arrays.length * WORDS_AN_ARRAY);
  for (const [index, { values, length, capacity }] of arrays.entries())
    table.set(
      [ARRAY_TYPES.findIndex((type) => values instanceof type), length, capacity],
      index * WORDS_AN_ARRAY,
    );
  const writer = new PieceWriter(files, end, 4 * WORD_BYTES + table.byteLength + sizeOf(arrays));
  for (const section of [[whole(Uint32Array.of(arrays.length))], [whole(table)], arrays]) {
    for (const { values, length } of section) yield* writer.put(bytesOf(values, length));
    yield* writer.endSection();
  }
  return yield* writer.flush();
}

class PieceWriter {
  #checksum: number;
  readonly #files: CacheFiles;
  readonly #name: string;
  readonly #piece: Buffer;
  #position: number;
  #filled = 0;

  constructor(files: CacheFiles, end: FileEnd, bytes: number) {
    this.#files = files;
    this.#name = end.name;
    this.#piece = Buffer.alloc(Math.min(bytes, PIECE_BYTES));
    this.#position = end.length;
    this.#checksum = end.checksum;
  }

  /** The checksum is taken of the copy, since the unused part of a shared array may change meanwhile. */
  *put(bytes: Uint8Array): Task {
    for (let at = 0; at < bytes.length;) {
      if (this.#filled === this.#piece.length) yield* this.flush();
      const copy = this.#piece.subarray(this.#filled, this.#filled + bytes.length - at);
      copy.set(bytes.subarray(at, at + copy.length));
      this.#checksum = checksum(copy, this.#checksum);
      this.#filled += copy.length;
      at += copy.length;
    }
  }

  *endSection(): Task {
    const sum = this.#checksum;
    yield* this.put(bytesOf(Uint32Array.of(sum), 1));
    this.#checksum = sum;
  }

  *flush(): Task<FileEnd> {
    yield* this.#files.write(this.#name, this.#piece.subarray(0, this.#filled), this.#position);
    this.#position += this.#filled;
    this.#filled = 0;
    return { name: this.#name, length: this.#position, checksum: this.#checksum };
  }
}

/**
 * Reads the image that follows `end`. `take` is called before each of the image's arrays is allocated.
 * @throws CacheFailure if the image is not as it was written.
 */
export function* readImage(
  files: CacheFiles,
  end: FileEnd,
  take: (bytes: number) => void = () => undefined,
): Task<{ readonly image: Image; readonly end: FileEnd }> {
  const reader = new PieceReader(files, end);
  const count = new Uint32Array(1);
  yield* reader.fill([whole(count)]);
  const table = new Uint32Array((count[0] ?? 0) * WORDS_AN_ARRAY);
  yield* reader.fill([whole(table)]);
  const arrays = Array.from({ length: count[0] ?? 0 }, (_, index) => {
    const [code = 0, length = 0, capacity = 0] = table.subarray(
      index * WORDS_AN_ARRAY,
      (index + 1) * WORDS_AN_ARRAY,
    );
    const type = ARRAY_TYPES[code] ?? Uint8Array;
    if (index >= OWN_ARRAYS) take(capacity * type.BYTES_PER_ELEMENT);
    return { values: new type(capacity), length, capacity };
  });
  yield* reader.fill(arrays);
  const [numbers, json] = arrays.splice(0, OWN_ARRAYS).map(({ values }) => values);
  if (numbers === undefined || json === undefined) throw damaged(end.name);
  const texts = JSON.parse(Buffer.from(json.buffer).toString()) as string[]; // By `writeImage`, and verified.
  return { image: { numbers, texts, arrays }, end: reader.end };
}

export const damaged = (name: string): CacheFailure => new CacheFailure(`${name} is damaged or incomplete`);

class PieceReader {
  end: FileEnd;
  readonly #files: CacheFiles;

  constructor(files: CacheFiles, end: FileEnd) {
    this.#files = files;
    this.end = end;
  }

  /** Reads a section into the arrays, and verifies the checksum behind it. */
  *fill(arrays: readonly ImageArray[]): Task {
    let left = sizeOf(arrays);
    const buffer = Buffer.alloc(Math.min(left, PIECE_BYTES));
    let piece = buffer.subarray(0, 0);
    for (const { values, length } of arrays)
      for (let rest = bytesOf(values, length); rest.length > 0;) {
        if (piece.length === 0) piece = yield* this.#read(buffer.subarray(0, left));
        const copied = piece.copy(rest);
        [piece, rest, left] = [piece.subarray(copied), rest.subarray(copied), left - copied];
      }
    const { checksum: expected, name } = this.end;
    const found = new Uint32Array(1);
    yield* this.#read(Buffer.from(found.buffer));
    if (found[0] !== expected) throw damaged(name);
    this.end = { ...this.end, checksum: expected };
  }

  *#read(into: Buffer<ArrayBuffer>): Task<Buffer<ArrayBuffer>> {
    const { name, length, checksum: before } = this.end;
    if ((yield* this.#files.read(name, into, length)) < into.length) throw damaged(name);
    this.end = { name, length: length + into.length, checksum: checksum(into, before) };
    return into;
  }
}
