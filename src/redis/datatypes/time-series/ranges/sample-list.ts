/**
 * The result of a query, packed into one buffer, since it may have millions of samples. Slaves send this form to the
 * gateway. With several aggregators, a sample has a value for each.
 *
 *     u64 timestamp │ f64 value … │ u64 timestamp │ f64 value … │ …
 */
import { draw, noteWork } from '../../../../common/memory/drawing.ts';
import { noteProgress } from '../../../../common/progress.ts';
import { Double, Listing, PerProtocol, type Reply, Simple } from '../../../../common/reply.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { roomFor } from '../../../../common/util/short-copy.ts';
import { putSlices } from '../../../../common/util/slices.ts';
import type { ResultBudget } from '../../../keyspace/result-budget.ts';
import { inRange } from '../../../resp/parse/integer.ts';

const NUMBER_BYTES = 8;

/** The most bytes that a timestamp or a value takes in a reply. */
const REPLIED_NUMBER_BYTES = 32;

export const sampleBytesOf = (width: number): number => NUMBER_BYTES * (1 + width);

export class SampleList {
  size = 0;
  readonly #budget: ResultBudget;
  #bytes: Buffer = EMPTY;
  #end = 0;

  constructor(budget: ResultBudget) {
    this.#budget = budget;
  }

  get packed(): Buffer {
    return this.#bytes.subarray(0, this.#end);
  }

  /** @throws CommandError if the reply would be too long. */
  add(timestamp: bigint, values: readonly number[]): void {
    const length = sampleBytesOf(values.length);
    this.#budget.add(repliedBytesOf(length));
    if (this.#end + length > this.#bytes.length) this.#grow(2 * this.#end + length);
    this.#end = this.#bytes.writeBigUInt64BE(timestamp, this.#end);
    for (const value of values) this.#end = this.#bytes.writeDoubleBE(value, this.#end);
    this.size += 1;
  }

  #grow(length: number): void {
    draw(length);
    const bytes = roomFor(length);
    putSlices(bytes, 0, this.packed);
    this.#bytes = bytes;
  }
}

/** An upper bound for the size of a reply with this many bytes of packed samples. */
export const repliedBytesOf = (packedBytes: number): number =>
  (REPLIED_NUMBER_BYTES / NUMBER_BYTES) * packedBytes;

/** Formats a value as RedisTimeSeries does in RESP2, where 0.5 is `5E-1`. */
function valueText(value: number): string {
  const size = Math.abs(value);
  if (size === 0) return Object.is(value, -0) ? '-0' : '0';
  const isPlain = !Number.isFinite(value) || (size >= 1 && size <= Number.MAX_SAFE_INTEGER);
  return isPlain ? String(value) : value.toExponential().replace(/e\+?/, 'E');
}

function sampleReplyIn(protocol: 2 | 3, packed: Buffer, at: number, width: number): Reply {
  const reply: Reply[] = [inRange(packed.readBigUInt64BE(at))];
  for (let index = 1; index <= width; index += 1) {
    const value = packed.readDoubleBE(at + NUMBER_BYTES * index);
    reply.push(protocol === 3 ? new Double(value) : new Simple(valueText(value)));
  }
  return reply;
}

/** The reply for a list of one sample, or of none. */
export const sampleReply = (packed: Buffer): Reply =>
  packed.length === 0 ? [] : new PerProtocol(sampleReplyIn(2, packed, 0, 1), sampleReplyIn(3, packed, 0, 1));

export const samplesReply = (packed: Buffer, width: number): Reply =>
  new PerProtocol(listingIn(2, packed, width), listingIn(3, packed, width));

function listingIn(protocol: 2 | 3, packed: Buffer, width: number): Listing {
  const step = sampleBytesOf(width);
  const length = packed.length / step;
  return new Listing({
    weight: REPLIED_NUMBER_BYTES + repliedBytesOf(packed.length),
    writeTo(writer) {
      writer.writeHeader('*', length);
      for (let at = 0; at < packed.length; at += step) {
        noteProgress();
        writer.write(sampleReplyIn(protocol, packed, at, width), protocol);
      }
    },
    elements: () =>
      Array.from({ length }, (_, index) => {
        noteWork();
        return sampleReplyIn(protocol, packed, index * step, width);
      }),
  });
}
