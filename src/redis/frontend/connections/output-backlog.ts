/**
 * A queue of output that a slow client has not read yet.
 *
 *     short, short, short, large, short ──► │ copied together │ large │ copied together │
 *
 * Short pieces are slices of a buffer that many replies share (`resp/writer.ts`). They are copied, since each would
 * keep that whole buffer alive.
 */
import { Deque } from '../../../common/util/deque.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { invariant } from '../../../common/invariant.ts';

/** The largest piece that is copied. A longer one keeps little memory alive besides its own. */
const COPIED_BYTES_MAX = 16 * 1024;

/** The size of the buffer for copies. It starts small, since thousands of clients may each leave a little unread. */
const ROOM_BYTES_MIN = 1_024;
const ROOM_BYTES_MAX = 64 * 1024;

export class OutputBacklog {
  size = 0;
  readonly #pieces = new Deque<Buffer>();
  /** The number of bytes already taken from the first piece. */
  #begun = 0;
  /** The buffer for copies. From `#start` to `#end` it holds the last piece, which is not in `#pieces` yet. */
  #room = EMPTY;
  #start = 0;
  #end = 0;

  add(pieces: readonly Buffer[]): void {
    for (const piece of pieces) {
      this.size += piece.length;
      if (piece.length <= COPIED_BYTES_MAX) this.#copy(piece);
      else {
        this.#seal();
        this.#pieces.push(piece);
      }
    }
  }

  /** Removes and returns up to `bytes` bytes. The caller must not modify them. */
  take(bytes: number): readonly Buffer[] {
    this.#seal();
    const taken: Buffer[] = [];
    for (let left = Math.min(bytes, this.size); left > 0;) {
      const piece = this.#pieces.at(0);
      invariant(piece !== undefined, 'the size is that of all pieces');
      const part = piece.subarray(this.#begun, this.#begun + left);
      taken.push(part);
      this.size -= part.length;
      left -= part.length;
      this.#begun += part.length;
      if (this.#begun < piece.length) break;
      this.#pieces.shift();
      this.#begun = 0;
    }
    if (this.size === 0) this.clear();
    return taken;
  }

  clear(): void {
    this.#pieces.clear();
    this.#begun = 0;
    this.#room = EMPTY;
    this.#start = 0;
    this.#end = 0;
    this.size = 0;
  }

  #copy(piece: Buffer): void {
    if (this.#room.length - this.#end < piece.length) {
      this.#seal();
      const usual = Math.min(ROOM_BYTES_MAX, Math.max(ROOM_BYTES_MIN, 2 * this.#room.length));
      this.#room = Buffer.alloc(Math.max(usual, piece.length));
      this.#start = 0;
      this.#end = 0;
    }
    this.#room.set(piece, this.#end);
    this.#end += piece.length;
  }

  /** Moves the bytes copied so far into `#pieces`, as one piece. */
  #seal(): void {
    if (this.#start === this.#end) return;
    this.#pieces.push(this.#room.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }
}
