/**
 * A contiguous buffer for the received but unconsumed part of a byte stream.
 *
 *      ┌───────────────┬─────────────────────────┬────────────┐
 *      │ used          │ arrived                 │ free       │   data
 *      └───────────────┴─────────────────────────┴────────────┘
 *                      start                     end
 *
 * If nothing is left over when a chunk arrives, the chunk itself becomes the window, without a copy. Otherwise, the
 * rest and the chunk are joined in a buffer that doubles when it is full. So a byte is copied at most twice, however
 * small the chunks are. If it is known how much is to come, the buffer grows in larger steps.
 *
 * Invariants
 *   1. 0 ≤ start ≤ end ≤ data.length.
 *   2. Bytes before `end` never change, so slices of them stay valid.
 */
import { allocate } from '../../common/util/large-buffers.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { putBytes } from '../../common/util/short-copy.ts';

/** The minimum buffer size: enough for most commands, yet affordable for 10,000 connections with partial commands. */
const GATHER_BYTES_MIN = 512;

/**
 * From this size on, the buffer grows by `GROWTH_MAX` if the size of the item (the command or reply being received) is
 * known.
 */
const MUCH_BYTES = 64 * 1_024;
const GROWTH_MAX = 16;

/**
 * From this size on the buffer always grows by a larger factor: copying hundreds of MiB would stall all other clients,
 * and the system commits memory only when it is used. A huge buffer is therefore released as soon as its long item has
 * ended.
 */
const HUGE_BYTES = 4 * 1024 * 1024;
const HUGE_GROWTH = 12;

/** Slack after a huge item, for its trailing arguments and any data read with them. Avoids copying the item again. */
const SPARE_BYTES = 256 * 1_024;

/**
 * The expected size of an unfinished item that has at least `total` bytes, including one string of `length` bytes.
 * Returns 0 (unknown) unless that string is huge and makes up most of the item.
 */
export const expectedWith = (length: number, total: number): number =>
  length >= HUGE_BYTES && length > total / 2 ? total : 0;

export class ByteWindow {
  data: Buffer = EMPTY;
  start = 0;
  end = 0;

  get length(): number {
    return this.end - this.start;
  }

  /**
   * Adds the next chunk.
   *
   * @param expected - the number of bytes from `start` on that complete the current item. Hardly more space than
   *   that is allocated in advance. 0 if it is not known.
   */
  push(chunk: Buffer, expected: number): void {
    if (this.start === this.end) {
      this.data = chunk;
      this.start = 0;
      this.end = chunk.length;
      return;
    }
    // If `data` is a caller's chunk, it has no free space, and is replaced first. So only our own buffers are ever
    // written to.
    const isMostlyUsed = this.start > Math.max(HUGE_BYTES, this.length);
    if (isMostlyUsed || this.end + chunk.length > this.data.length) this.#move(chunk.length, expected);
    this.data.set(chunk, this.end);
    this.end += chunk.length;
  }

  /** Consumes an item that ends at `at`. A huge buffer is released, so that an idle connection does not keep it. */
  useUpTo(at: number): void {
    this.start = at;
    if (at === this.end && at > HUGE_BYTES) this.clear();
  }

  /** Drops everything, including what has not been used. */
  clear(): void {
    this.data = EMPTY;
    this.start = 0;
    this.end = 0;
  }

  #move(more: number, expected: number): void {
    const data = allocate(this.#roomFor(this.length + more, expected > this.length ? expected : 0));
    putBytes(data, 0, this.data.subarray(this.start, this.end));
    this.end -= this.start;
    this.start = 0;
    this.data = data;
  }

  #roomFor(need: number, expected: number): number {
    if (expected >= HUGE_BYTES && need >= GROWTH_MAX * MUCH_BYTES)
      return Math.max(need, expected + SPARE_BYTES);
    const usual = need >= HUGE_BYTES && this.start === 0 ? HUGE_GROWTH : 2;
    const growth = expected > 0 && need >= MUCH_BYTES ? GROWTH_MAX : usual;
    const wanted = Math.max(growth * need, GATHER_BYTES_MIN);
    return expected === 0 ? wanted : Math.max(need, Math.min(wanted, expected));
  }
}
