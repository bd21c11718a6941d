/**
 * Splits a stream of bytes into frames. This is the part of a link that needs no socket.
 *
 *      ┌────────────┬────────┬───────────────┐
 *      │ length u32 │ type u8│ payload       │   length counts type and payload, 1 ≤ length ≤ FRAME_MAX
 *      └────────────┴────────┴───────────────┘
 *
 * A frame within a single chunk is a slice of that chunk, without a copy. A frame that spans several chunks is copied
 * once, into its own buffer. This file does not know what the types mean.
 *
 * Invariants
 *   1. Any input yields frames, a wait for more bytes, or a protocol error ("offence"). No frame follows an error.
 *   2. The frames do not depend on how the bytes were split into chunks.
 */
import { invariant } from '../invariant.ts';
import { beforeAllocating } from '../util/large-buffers.ts';
import { putPart } from '../util/short-copy.ts';

/** The maximum frame size, including the type byte. It fits the largest log entry: a write's changes plus its reply. */
export const FRAME_MAX = 1024 * 1024 * 1024;

const HEADER_BYTES = 4;

/**
 * The first two bytes of a TLS handshake, which a peer with a cluster secret sends. Read as a frame length they would
 * mean 352 MiB, and a real first frame is never that large.
 */
const TLS_START = 0x1603;

/** Parts smaller than this are copied into one buffer. Passing each to the system would cost more than the copy. */
const SMALL_PART_BYTES = 4096;

export interface Cut {
  readonly frames: readonly Buffer[];
  /**
   * What the sender did wrong. The rest of the stream cannot be read, because the start of the next frame is unknown.
   */
  readonly offence: string | undefined;
}

export class FrameSplitter {
  readonly #header = Buffer.alloc(HEADER_BYTES);
  #headerFill = 0;
  #body: Buffer | undefined;
  #bodyFill = 0;
  #offence: string | undefined;
  #isFirst = true;

  /** Takes the next chunk of the stream, and returns the frames that it completes. They may be slices of `chunk`. */
  push(chunk: Buffer): Cut {
    const frames: Buffer[] = [];
    let at = 0;
    while (at < chunk.length && this.#offence === undefined) {
      at = this.#body === undefined ? this.#start(chunk, at, frames) : this.#continue(chunk, at, frames);
    }
    return { frames, offence: this.#offence };
  }

  /**
   * Whether a next chunk of this length would be copied entirely into the unfinished frame, so that nothing refers to
   * the chunk afterwards.
   */
  absorbs(length: number): boolean {
    return this.#body !== undefined && length <= this.#body.length - this.#bodyFill;
  }

  /** Handles the start of a frame, or the rest of its header. */
  #start(chunk: Buffer, at: number, frames: Buffer[]): number {
    const bodyAt = this.#readHeader(chunk, at);
    if (this.#headerFill < HEADER_BYTES) return bodyAt;
    this.#headerFill = 0;
    const length = this.#header.readUInt32BE(0);
    this.#offence = offenceOf(length, this.#isFirst);
    this.#isFirst = false;
    if (this.#offence !== undefined) return bodyAt;
    if (chunk.length - bodyAt >= length) {
      frames.push(chunk.subarray(bodyAt, bodyAt + length));
      return bodyAt + length;
    }
    // The buffer is not zero-filled, so physical memory is used only as bytes arrive: a header alone cannot consume 1
    // GiB. Every byte is overwritten before the frame is returned.
    beforeAllocating(length);
    this.#body = Buffer.allocUnsafeSlow(length);
    this.#bodyFill = 0;
    return bodyAt;
  }

  #readHeader(chunk: Buffer, at: number): number {
    const take = Math.min(HEADER_BYTES - this.#headerFill, chunk.length - at);
    this.#headerFill = putPart(this.#header, this.#headerFill, { bytes: chunk, from: at, to: at + take });
    return at + take;
  }

  /** Continues a frame that spans several chunks. */
  #continue(chunk: Buffer, at: number, frames: Buffer[]): number {
    const body = this.#body;
    invariant(body !== undefined, 'only a frame that has begun is continued');
    const take = Math.min(body.length - this.#bodyFill, chunk.length - at);
    chunk.copy(body, this.#bodyFill, at, at + take);
    this.#bodyFill += take;
    if (this.#bodyFill === body.length) {
      frames.push(body);
      this.#body = undefined;
    }
    return at + take;
  }
}

function offenceOf(length: number, isFirst: boolean): string | undefined {
  if (length === 0) return 'a frame without a type';
  if (isFirst && length >>> 16 === TLS_START) return 'a TLS handshake, but this server has no --secret-file';
  return length > FRAME_MAX ? `a frame of ${length} bytes; the limit is ${FRAME_MAX}` : undefined;
}

/** The header of a frame with this many bytes, including the type byte. */
export function frameHeader(length: number): Buffer {
  invariant(length > 0 && length <= FRAME_MAX, () => `a frame has 1 to ${FRAME_MAX} bytes, not ${length}`);
  const header = Buffer.allocUnsafe(HEADER_BYTES);
  header.writeUInt32BE(length, 0);
  return header;
}

/** Coalesces parts for writing: neighbouring small parts are copied into one buffer, large parts stay as they are. */
export function gathered(parts: readonly Buffer[]): readonly Buffer[] {
  const pieces: Buffer[] = [];
  let run: Buffer[] = [];
  const endRun = (): void => {
    if (run.length > 0) pieces.push(run.length === 1 && run[0] !== undefined ? run[0] : Buffer.concat(run));
    run = [];
  };
  for (const part of parts) {
    if (part.length < SMALL_PART_BYTES) run.push(part);
    else {
      endRun();
      pieces.push(part);
    }
  }
  endRun();
  return pieces;
}
