/**
 * The documents that a segment lacks although they may fit its schema. A search that would see one fails (protocol, V3).
 * They are not saved with the segment, since a loaded segment reads its failed documents again.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { ExpiryTimes } from './expiries.ts';

interface Omission {
  readonly message: string;
  readonly times: ExpiryTimes;
}

const OMISSION_BYTES = 400;

export class Omissions {
  readonly #memory: MemoryAccount;
  readonly #byKeyId = new Map<number, Omission>();

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
  }

  get byKeyId(): ReadonlyMap<number, Omission> {
    return this.#byKeyId;
  }

  /** The key must have no omission yet. */
  add(keyId: number, omission: Omission): void {
    this.#memory.take(OMISSION_BYTES);
    this.#byKeyId.set(keyId, omission);
  }

  delete(keyId: number): void {
    if (this.#byKeyId.delete(keyId)) this.#memory.release(OMISSION_BYTES);
  }
}
