/**
 * The keys that were last written or read with a large value.
 *
 * Reads that wait behind a write of their connection are all evaluated in one step, before any reply has left. On a gateway's link
 * these may be the large reads of many clients. So a read of such a key is held back until it can be answered at once. Then the link
 * takes the next one only when the reply has been read. It is a hint: a key that is not known here is learned from its first reply.
 */
import type { Key } from '../../common/ids.ts';
import { LARGE_COMMAND_BYTES } from '../protocol/admission.ts';
import type { Reply } from '../../common/reply.ts';

/** The maximum number of keys remembered. The oldest is dropped first. */
const KEYS_MAX = 256;

export class LargeKeys {
  readonly #keys = new Set<Key>();

  get isEmpty(): boolean {
    return this.#keys.size === 0;
  }

  hasAny(keys: readonly Key[]): boolean {
    return keys.some((key) => this.#keys.has(key));
  }

  /** `bytes` is the size of the command. */
  noteWrite(keys: readonly Key[], bytes: number): void {
    if (bytes <= LARGE_COMMAND_BYTES) return;
    for (const key of keys.slice(0, KEYS_MAX)) this.#keys.add(key);
    for (const oldest of this.#keys) if (this.#keys.size > KEYS_MAX) this.#keys.delete(oldest);
  }

  noteRead(keys: readonly Key[], reply: Reply): void {
    if (Buffer.isBuffer(reply)) this.noteWrite(keys, reply.length);
    // A number or an error says nothing of the value's size.
    const isValue = reply === undefined || Buffer.isBuffer(reply);
    if (this.isEmpty || !isValue || (reply?.length ?? 0) > LARGE_COMMAND_BYTES) return;
    for (const key of keys) this.#keys.delete(key);
  }
}
