/**
 * Packs keys and the heads (first four bytes) of their values into one buffer. A thread uses it to report what it has
 * read or written (`key-index.ts`).
 *
 *     u16 length │ u8 whether there is a value │ i32 head │ key
 */
import { putBytes } from '../../common/util/short-copy.ts';
import { headOf } from './key-index.ts';
import type { Change } from '../../common/store/ordered-store.ts';

const FIXED_BYTES = 7;
const BYTES_AT_FIRST = 1 << 16;

export class KeyHeads {
  #bytes = Buffer.alloc(BYTES_AT_FIRST);
  #end = 0;

  /** The packed entries. The buffer shares its memory with no other, so it can be transferred to another thread. */
  get packed(): Buffer {
    return this.#bytes.subarray(0, this.#end);
  }

  add(key: Buffer, value: Buffer | undefined): void {
    if (this.#end + FIXED_BYTES + key.length > this.#bytes.length) {
      const before = this.#bytes;
      this.#bytes = Buffer.alloc(2 * before.length);
      this.#bytes.set(before);
    }
    const bytes = this.#bytes;
    bytes.writeUInt16LE(key.length, this.#end);
    bytes[this.#end + 2] = Number(value !== undefined);
    bytes.writeInt32LE(value === undefined ? 0 : headOf(value), this.#end + 3);
    this.#end = putBytes(bytes, this.#end + FIXED_BYTES, key);
  }
}

export function headsOf(changes: readonly Change[]): Buffer {
  const heads = new KeyHeads();
  for (const change of changes)
    if (change.kind !== 'delete-range')
      heads.add(change.key, change.kind === 'put' ? change.value : undefined);
  return heads.packed;
}

/** Reads the packed entries, one after the other. */
export class KeyHeadReader {
  readonly bytes: Buffer;
  /** The position of the current key in `bytes`. */
  from = 0;
  to = 0;
  /** The head of the current value; undefined if the key has no value. */
  head: number | undefined = undefined;

  constructor({ buffer, byteOffset, length }: Uint8Array) {
    this.bytes = Buffer.from(buffer, byteOffset, length);
  }

  /** Moves to the next entry. Returns false if there is none. */
  next(): boolean {
    const { bytes, to: at } = this;
    if (at === bytes.length) return false;
    this.from = at + FIXED_BYTES;
    this.to = this.from + bytes.readUInt16LE(at);
    this.head = bytes[at + 2] === 0 ? undefined : bytes.readInt32LE(at + 3);
    return true;
  }
}
