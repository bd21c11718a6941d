/**
 * Builds a Lua string from single bytes and short parts, without an object for each of them.
 *
 * All writers collect their bytes in the same buffer. So no Lua code may run while a writer is in use.
 */
import { putText } from '../../../common/util/short-copy.ts';
import { type LuaString, type Payer, StringBuilder, stringOfBytes } from '../lua-string.ts';

const PENDING_BYTES_MAX = 1_024;
const pending = Buffer.alloc(PENDING_BYTES_MAX);

export class ByteWriter {
  readonly #run: Payer;
  #builder: StringBuilder | undefined;
  #pendingBytes = 0;

  constructor(run: Payer) {
    this.#run = run;
  }

  /** Adds the lowest eight bits of an integer. */
  addByte(byte: number): void {
    if (this.#pendingBytes === PENDING_BYTES_MAX) this.#flushed();
    pending[this.#pendingBytes] = byte;
    this.#pendingBytes += 1;
  }

  add(text: string): void {
    if (text.length > PENDING_BYTES_MAX) return this.#flushed().add(text);
    if (this.#pendingBytes + text.length > PENDING_BYTES_MAX) this.#flushed();
    this.#pendingBytes = putText(pending, this.#pendingBytes, text);
  }

  /** Like `StringBuilder.addChanged`. */
  addChanged(text: string, change: (slice: string) => string): void {
    if (text.length > PENDING_BYTES_MAX) this.#flushed().addChanged(text, change);
    else this.add(change(text));
  }

  end(): LuaString {
    if (this.#builder !== undefined) return this.#flushed().end();
    return stringOfBytes(this.#run, pending, this.#pendingBytes);
  }

  #flushed(): StringBuilder {
    const builder = (this.#builder ??= new StringBuilder(this.#run));
    builder.add(pending.toString('latin1', 0, this.#pendingBytes));
    this.#pendingBytes = 0;
    return builder;
  }
}
