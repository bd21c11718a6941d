/**
 * Writes to a TLS socket in slices. Node encrypts each write synchronously, into a copy. For a large value that would
 * stall the event loop for so long that the server looks dead.
 *
 * Invariant: bytes are sent in the order of the calls, and the socket is ended only after the last byte.
 */
import type { Writable } from 'node:stream';

import { noteProgress } from '../../progress.ts';
import { Deque } from '../../util/deque.ts';

export const WRITE_BYTES_MAX = 1 << 20;

export class SlicedWrites {
  /** The bytes not yet passed to the socket. */
  waitingBytes = 0;
  readonly #socket: Writable;
  readonly #drained: () => void;
  readonly #pieces = new Deque<Buffer>();
  #isWriting = false;
  #isEnding = false;

  /** `drained` is called when the socket has taken the last slice. */
  constructor(socket: Writable, drained: () => void) {
    this.#socket = socket;
    this.#drained = drained;
  }

  get isWriting(): boolean {
    return this.#isWriting;
  }

  /**
   * Queues the pieces. Returns false instead if they are short and nothing is queued: the caller then writes them
   * itself.
   */
  takes(pieces: readonly Buffer[]): boolean {
    const bytes = pieces.reduce((sum, { length }) => sum + length, 0);
    if (!this.#isWriting && bytes <= WRITE_BYTES_MAX) return false;
    for (const piece of pieces)
      for (let at = 0; at < piece.length; at += WRITE_BYTES_MAX)
        this.#pieces.push(piece.subarray(at, at + WRITE_BYTES_MAX));
    this.waitingBytes += bytes;
    if (!this.#isWriting) this.#writeNext();
    return true;
  }

  end(): void {
    if (this.#isWriting) this.#isEnding = true;
    else this.#socket.end();
  }

  #writeNext(): void {
    const socket = this.#socket;
    noteProgress();
    this.#isWriting = true;
    socket.cork();
    let bytes = 0;
    for (let piece = this.#pieces.shift(); piece !== undefined; piece = this.#pieces.shift()) {
      bytes += piece.length;
      const isLast = bytes >= WRITE_BYTES_MAX || this.#pieces.length === 0;
      socket.write(piece, isLast ? (error) => this.#onWritten(error) : undefined);
      if (isLast) break;
    }
    this.waitingBytes -= bytes;
    socket.uncork();
  }

  /** Continues after a slice has been written. An error needs no handling here, since the socket then closes. */
  #onWritten(error: Error | null | undefined): void {
    if (error || this.#socket.destroyed) return;
    if (this.#pieces.length > 0) return this.#writeNext();
    this.#isWriting = false;
    if (this.#isEnding) this.#socket.end();
    else this.#drained();
  }
}
