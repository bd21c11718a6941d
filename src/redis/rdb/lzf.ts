/**
 * Decompresses Redis's LZF strings, and compresses long runs of one byte. A compressed string is a sequence of
 * instructions, each of which starts with a control byte:
 *
 *     000nnnnn                    n + 1 literal bytes follow
 *     nnnooooo oooooooo           repeat n + 2 bytes from o + 1 bytes before
 *     111ooooo nnnnnnnn oooooooo  repeat n + 9 bytes from o + 1 bytes before
 *
 * A repeat may overlap its own output: with a distance of one, it produces a run of one byte.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { allocate } from '../../common/util/large-buffers.ts';
import { roomFor } from '../../common/util/short-copy.ts';
import { SLICE_BYTES } from '../../common/util/slices.ts';

const PLAIN_MAX = 0x1f;
const LONG = 7;

/** The shortest and longest repeat that the three-byte instruction can encode. */
const RUN_MIN = 9;
const RUN_MAX = 264;

/** Up to this length, a loop copies faster than a native call. */
const LOOP_BYTES_MAX = 32;

/** Decompresses `packed`. Returns undefined if it is invalid, or if the result is not exactly `length` bytes long. */
export function expanded(packed: Buffer, length: number): Buffer | undefined {
  const room = isZeroed(length) ? allocate(length) : roomFor(length);
  const position = { from: 0, to: 0 };
  return expandUpTo(room, packed, position, length) && position.from === packed.length ? room : undefined;
}

/** A repeat reaches back at most this far. */
const WINDOW_BYTES = 8_192;

/** The length of the pieces in which a long string is read, and a long run of zeros is written. */
export const PIECE_BYTES = 64 << 10;

/** Receives a piece of a string, which begins at `offset`. The piece must not be kept. */
export type TakePiece = (piece: Buffer, offset: number) => void;

/** Like `expanded`, without ever holding the whole result. Returns whether `packed` was valid. */
export function expandInPieces(packed: Buffer, length: number, take: TakePiece): boolean {
  const room = roomFor(Math.min(length, WINDOW_BYTES + PIECE_BYTES + RUN_MAX));
  const position = { from: 0, to: 0 };
  for (let offset = 0, start = 0; ; offset += PIECE_BYTES, start = WINDOW_BYTES) {
    const end = start + Math.min(PIECE_BYTES, length - offset);
    if (!expandUpTo(room, packed, position, end)) return false;
    take(room.subarray(start, end), offset);
    if (offset + PIECE_BYTES >= length) return position.to === end && position.from === packed.length;
    room.copyWithin(0, end - WINDOW_BYTES, position.to);
    position.to -= end - WINDOW_BYTES;
  }
}

/** Whether the buffer for a string of this length starts zeroed. Its zeros take no memory until they are written. */
const isZeroed = (length: number): boolean => length > SLICE_BYTES;

/** The next instruction in the compressed string, and the place of its output. */
interface Position {
  from: number;
  to: number;
}

/** Runs instructions until the output reaches `until`. Returns false at an invalid one, or if there are too few. */
function expandUpTo(room: Buffer, packed: Buffer, position: Position, until: number): boolean {
  const { length } = room;
  let { from, to } = position;
  while (to < until) {
    noteWork();
    const head = byteAt(packed, from);
    from += 1;
    if (head <= PLAIN_MAX) {
      const end = from + head + 1;
      if (end > packed.length || to + head + 1 > length) return false;
      for (; from < end; from += 1, to += 1) room[to] = byteAt(packed, from);
      continue;
    }
    const isLong = head >> 5 === LONG;
    const count = (head >> 5) + 2 + (isLong ? byteAt(packed, from) : 0);
    if (isLong) from += 1;
    const start = to - ((head & PLAIN_MAX) << 8) - byteAt(packed, from) - 1;
    from += 1;
    if (from > packed.length || start < 0 || to + count > length) return false;
    repeat(room, start, to, count);
    to += count;
  }
  position.from = from;
  position.to = to;
  return true;
}

/** Returns 0 past the end. Callers detect an overrun afterwards, by comparing their position with the length. */
const byteAt = (bytes: Buffer, index: number): number => bytes[index] ?? 0;

function repeat(room: Buffer, start: number, to: number, count: number): void {
  if (count > LOOP_BYTES_MAX && start + count <= to) room.copyWithin(to, start, start + count);
  else if (count <= LOOP_BYTES_MAX || start < to - 1)
    for (let index = 0; index < count; index += 1) room[to + index] = byteAt(room, start + index);
  else if (room[start] !== 0 || !isZeroed(room.length)) room.fill(byteAt(room, start), to, to + count);
}

/** A simple LZF compressor. It does not search for repeats: the caller adds literal bytes and runs of one byte. */
export class RunPacker {
  readonly #room: Buffer;
  #at = 0;

  /**
   * `length` is the uncompressed length. The buffer suffices only if the added parts average a kilobyte or more. The
   * operating system commits only the memory that is used.
   */
  constructor(length: number) {
    this.#room = allocate(length + (length >> 4) + RUN_MAX);
  }

  get packed(): Buffer {
    return this.#room.subarray(0, this.#at);
  }

  addPlain(bytes: Buffer): void {
    const room = this.#room;
    let at = this.#at;
    for (let from = 0; from < bytes.length; from += 1) {
      if (from % (PLAIN_MAX + 1) === 0) room[at++] = Math.min(PLAIN_MAX, bytes.length - from - 1);
      room[at++] = byteAt(bytes, from);
    }
    this.#at = at;
  }

  addRun(byte: number, count: number): void {
    const room = this.#room;
    let left = count;
    if (left > RUN_MIN) {
      this.addPlain(Buffer.of(byte));
      for (left -= 1; left >= RUN_MIN; left -= Math.min(left, RUN_MAX), this.#at += 3) {
        // The third byte, the offset, is already zero, which means "repeat the previous byte".
        room[this.#at] = LONG << 5;
        room[this.#at + 1] = Math.min(left, RUN_MAX) - RUN_MIN;
      }
    }
    this.addPlain(Buffer.alloc(left, byte));
  }
}

/** The instructions that spell out `bytes`. */
export function literalsOf(bytes: Buffer): Buffer {
  const packer = new RunPacker(bytes.length);
  packer.addPlain(bytes);
  return packer.packed;
}

export const literalBytesOf = ({ length }: Buffer): number => length + Math.ceil(length / (PLAIN_MAX + 1));

function zeroRunOf(count: number): Buffer {
  const packer = new RunPacker(Math.ceil(count / (PLAIN_MAX + 1)));
  packer.addRun(0, count);
  return packer.packed;
}

const ZERO_PIECE = zeroRunOf(PIECE_BYTES);

/** The instructions for `count` zeros, in pieces that share their memory. */
export function packedZerosOf(count: number): readonly Buffer[] {
  const pieces = new Array<Buffer>(Math.floor(count / PIECE_BYTES)).fill(ZERO_PIECE);
  if (count % PIECE_BYTES > 0) pieces.push(zeroRunOf(count % PIECE_BYTES));
  return pieces;
}
