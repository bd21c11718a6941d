/**
 * Limits the writes under way, by number and by bytes. There are never two of one key, because a repeated write could
 * otherwise overtake a later one.
 *
 * After the first failure no more writes are accepted. Those under way are waited for.
 */
import type { Key } from '../common/ids.ts';

/**
 * Servers flush and send what comes together at once, so more writes at a time cost them less each. But they let all clients
 * together have about twice as many open.
 */
const WRITES_MAX = 512;

/** Other clients wait until slaves have stored what is under way. */
const KEYS_MAX = 2_048;

const WINDOW_BYTES_MAX = 32 * 1024 * 1024;

export interface Write {
  /** What it writes. */
  readonly keys: readonly Key[];
  readonly bytes: number;
  /** Never rejects. False: it has failed. */
  readonly perform: () => Promise<boolean>;
}

/** For a single caller, which must wait for each `add` before the next. */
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
