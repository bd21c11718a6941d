/**
 * The keys that were last written or read with a large value.
 *
 * Reads queued behind a write on the same connection are all evaluated at once, before any reply is sent. A gateway's
 * connection carries many clients, so many large replies could pile up in memory. So a read of a large key is held back
 * until it can be answered immediately, and the next read is accepted only after that reply has been consumed.
 *
 * This set is only a hint: an unknown large key is added when it is first read.
 */
import type { Key } from '../../../common/ids.ts';
import { LARGE_COMMAND_BYTES } from './admission.ts';
import type { Reply } from '../../../common/reply.ts';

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
