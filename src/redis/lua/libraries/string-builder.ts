/**
 * Builds a Lua string from many short parts, without an object for each of them. The caller charges the meter.
 *
 * All builders collect their bytes in the same buffer. So no Lua code may run while a builder is in use.
 */
import { putText } from '../../../common/util/short-copy.ts';

const PENDING_BYTES_MAX = 1_024;
const pending = Buffer.alloc(PENDING_BYTES_MAX);

export class StringBuilder {
  length = 0;
  readonly #parts: string[] = [];
  #pendingBytes = 0;

  /** Adds the lowest eight bits of an integer. */
  addByte(byte: number): void {
    if (this.#pendingBytes === PENDING_BYTES_MAX) this.#flush();
    pending[this.#pendingBytes] = byte;
    this.#pendingBytes += 1;
    this.length += 1;
  }

  add(text: string): void {
    if (this.#pendingBytes + text.length > PENDING_BYTES_MAX) this.#flush();
    if (text.length > PENDING_BYTES_MAX) this.#parts.push(text);
    else this.#pendingBytes = putText(pending, this.#pendingBytes, text);
    this.length += text.length;
  }

  text(): string {
    this.#flush();
    return this.#parts.length === 1 ? (this.#parts[0] ?? '') : this.#parts.join('');
  }

  #flush(): void {
    this.#parts.push(pending.toString('latin1', 0, this.#pendingBytes));
    this.#pendingBytes = 0;
  }
}
