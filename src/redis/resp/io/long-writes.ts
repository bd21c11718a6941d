/** Writes long buffers to a socket in slices, so that we can tell whether the other side is reading. */
import { Deque } from '../../../common/util/deque.ts';
import { SLICE_BYTES, slicesOf } from '../../../common/util/slices.ts';

export interface Sink {
  /** `then` is called when the system has taken the bytes, unless the connection has ended. */
  write(bytes: Buffer, then?: () => void): void;
  /** The system has taken a slice. */
  progressed(): void;
}

export class LongWrites {
  /** The bytes passed to `send` that have not been written to the sink yet. */
  waitingBytes = 0;
  readonly #sink: Sink;
  /** The buffers queued behind the slice that is being written. Undefined if no sliced write is in progress. */
  #behind: Deque<Buffer> | undefined;

  constructor(sink: Sink) {
    this.#sink = sink;
  }

  send(bytes: Buffer): void {
    if (this.#behind === undefined && bytes.length <= SLICE_BYTES) return this.#sink.write(bytes);
    const isFirst = this.#behind === undefined;
    this.#behind ??= new Deque();
    for (const slice of slicesOf(bytes)) this.#behind.push(slice);
    this.waitingBytes += bytes.length;
    if (isFirst) this.#writeBehind(this.#behind);
  }

  /** Writes queued buffers up to and including the next full slice, and continues once the OS has accepted it. */
  #writeBehind(behind: Deque<Buffer>): void {
    for (let next = behind.shift(); next !== undefined; next = behind.shift()) {
      this.waitingBytes -= next.length;
      if (next.length === SLICE_BYTES) return this.#sink.write(next, () => this.#onWritten(behind));
      this.#sink.write(next);
    }
    this.#behind = undefined;
  }

  #onWritten(behind: Deque<Buffer>): void {
    this.#writeBehind(behind);
    this.#sink.progressed();
  }
}
