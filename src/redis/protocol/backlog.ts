/**
 * Answers that wait because the client does not read, in order.
 *
 *     short, short, short, large, short ──► │ copied together │ large │ copied together │
 *
 * Short pieces lie in memory that many answers share (`writer.ts`). Each would keep all of that, so they are copied.
 */
import { Deque } from '../../common/util/deque.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { invariant } from '../../common/invariant.ts';

/** A longer piece keeps little more than itself. */
const COPIED_BYTES_MAX = 16 * 1024;

/** Room for copies. It begins small, since thousands of clients may leave a little unread. */
const ROOM_BYTES_MIN = 1_024;
const ROOM_BYTES_MAX = 64 * 1024;

export class Backlog {
  size = 0;
  readonly #pieces = new Deque<Buffer>();
  /** How much of the first piece is taken already. */
  #begun = 0;
  /** From `#start` to `#end` it has the last piece, which is not in the list yet. */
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

  /** So many bytes, or all. They must not be changed. */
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

  /** Ends the last piece. */
  #seal(): void {
    if (this.#start === this.#end) return;
    this.#pieces.push(this.#room.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }
}
