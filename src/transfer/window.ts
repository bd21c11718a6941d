/**
 * Limits the writes in flight, by number and by bytes. A key never has two in flight, because a retried write could
 * otherwise overwrite a later one.
 *
 * After the first failure no more writes are accepted, but those in flight are awaited.
 */
import type { Key } from '../common/ids.ts';

/**
 * The maximum number of writes in flight. More would be cheaper, since servers batch concurrent writes. But a server
 * allows only about twice this number across all its clients.
 */
const WRITES_MAX = 512;

/** The maximum number of keys in flight. Other clients wait while slaves store them. */
const KEYS_MAX = 2_048;

const WINDOW_BYTES_MAX = 32 * 1024 * 1024;

export interface Write {
  readonly keys: readonly Key[];
  readonly bytes: number;
  /** Resolves with false if the write failed. Never rejects. */
  readonly perform: () => Promise<boolean>;
}

/** Supports only a single caller, which must await each `add` before the next. */
export class WriteWindow {
  readonly #keys = new Set<Key>();
  #writes = 0;
  #bytes = 0;
  #hasFailed = false;
  #wake: () => void = () => undefined;

  /** Resolves when the write is under way. False if it was not accepted, because an earlier one has failed. */
  async add(write: Write): Promise<boolean> {
    while (!this.#hasFailed && this.#blocks(write)) await this.#change();
    if (this.#hasFailed) return false;
    this.#writes += 1;
    this.#bytes += write.bytes;
    for (const key of write.keys) this.#keys.add(key);
    void this.#watch(write);
    return true;
  }

  /** Resolves when no write is under way. */
  async drain(): Promise<void> {
    while (this.#writes > 0) await this.#change();
  }

  #blocks({ keys, bytes }: Write): boolean {
    // A single write that is larger than the window is let through alone.
    if (this.#writes === 0) return false;
    const isFull = this.#writes >= WRITES_MAX || this.#keys.size + keys.length > KEYS_MAX;
    return isFull || this.#bytes + bytes > WINDOW_BYTES_MAX || keys.some((key) => this.#keys.has(key));
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  async #watch({ keys, bytes, perform }: Write): Promise<void> {
    if (!(await perform())) this.#hasFailed = true;
    this.#writes -= 1;
    this.#bytes -= bytes;
    for (const key of keys) this.#keys.delete(key);
    this.#wake();
  }
}
