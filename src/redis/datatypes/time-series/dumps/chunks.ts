/**
 * The chunks in which a dump has the samples of a series:
 *
 *     uncompressed   first timestamp │ samples │ bytes │ a string of u64 timestamp, f64 value …, little-endian
 *     compressed     bytes │ samples │ bits │ first value, timestamp │ the `Tail` │ a string of bits (`gorilla.ts`)
 */
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import { nonsense } from '../../../rdb/strings.ts';
import { readCountPart, readIntegerPart, readStringPart } from '../../../rdb/values/module.ts';
import { stringPart, unsignedPart } from '../../../rdb/values/module-writer.ts';
import { CHUNK_BYTES_MAX, type Sample, type Settings } from '../layout.ts';
import { bitsOfValue, compressed, decompress, valueOfBits } from './gorilla.ts';

export const PLAIN_SAMPLE_BYTES = 16;

/** Redis lets a chunk grow beyond its size when samples are inserted, but splits it long before this. */
const READ_BYTES_MAX = 16 * CHUNK_BYTES_MAX;

const TAIL_PARTS = 5;

const NO_SAMPLE: Sample = { timestamp: 0n, value: 0 };

export const samplesPerChunk = ({ chunkBytes }: Settings): number =>
  Math.ceil(chunkBytes / PLAIN_SAMPLE_BYTES);

/** Encodes a chunk. A series without samples has one empty chunk. */
export const chunkOf = (samples: readonly Sample[], { isCompressed }: Settings): Buffer =>
  Buffer.concat(isCompressed ? compressedChunkOf(samples) : plainChunkOf(samples));

function plainChunkOf(samples: readonly Sample[]): readonly Buffer[] {
  const bytes = Buffer.alloc(PLAIN_SAMPLE_BYTES * Math.max(1, samples.length));
  let at = 0;
  for (const { timestamp, value } of samples)
    at = bytes.writeDoubleLE(value, bytes.writeBigInt64LE(timestamp, at));
  return [
    ...[samples[0]?.timestamp ?? 0n, samples.length, bytes.length].map(unsignedPart),
    stringPart(bytes),
  ];
}

function compressedChunkOf(samples: readonly Sample[]): readonly Buffer[] {
  const [first = NO_SAMPLE] = samples;
  const { bytes, bitCount, tail } = compressed(first, samples.slice(1));
  const head = [bytes.length, samples.length, bitCount, bitsOfValue(first.value), first.timestamp];
  const numbers = [...head, tail.timestamp, tail.distance, tail.bits, tail.leading, tail.trailing];
  return [...numbers.map(unsignedPart), stringPart(bytes)];
}

/** Receives the samples of a chunk, until it returns false. */
export type TakeSample = (sample: Sample) => boolean;

export function* readPlainChunk(bytes: DumpInput, take: TakeSample): Reading<void> {
  yield* readIntegerPart(bytes);
  const count = yield* readCountPart(bytes);
  yield* readIntegerPart(bytes);
  const packed = yield* readStringPart(bytes, READ_BYTES_MAX);
  if (typeof packed === 'number' || PLAIN_SAMPLE_BYTES * count > packed.length) throw nonsense(bytes);
  for (let at = 0; at < PLAIN_SAMPLE_BYTES * count; at += PLAIN_SAMPLE_BYTES)
    if (!take({ timestamp: packed.readBigInt64LE(at), value: packed.readDoubleLE(at + 8) })) return;
}

export function* readCompressedChunk(bytes: DumpInput, take: TakeSample): Reading<void> {
  yield* readIntegerPart(bytes);
  const count = yield* readCountPart(bytes);
  yield* readIntegerPart(bytes);
  const value = valueOfBits(yield* readIntegerPart(bytes));
  const first = { timestamp: yield* readIntegerPart(bytes), value };
  for (let part = 0; part < TAIL_PARTS; part += 1) yield* readIntegerPart(bytes);
  const packed = yield* readStringPart(bytes, READ_BYTES_MAX);
  if (typeof packed === 'number' || !decompress(packed, first, count, take)) throw nonsense(bytes);
}
