/**
 * The keys that a move by scan still has to copy. The source *reports* changed keys through client tracking, and the
 * move copies them in consecutive *rounds*:
 *
 *     await all reports so far ─► dequeue their keys ─► read each at the source ─► replace or delete it at the target
 *
 * Invariant: every key that differs between source and target is in this backlog, is being copied, has a report in
 * flight, or will be reached by a pending or running scan of both sides. So a key that is reported while being copied
 * waits for the next round. When a round ends with no scan due, all writes made before that round are copied.
 */
import type { Key } from '../../common/ids.ts';
import { KeyMap } from '../../common/util/key-map.ts';

/** The memory overhead of a remembered key. */
const KEY_BYTES = 64;

export const weightOf = (key: Key): number => KEY_BYTES + key.length;

/** Room for about a million reported keys. Beyond that, reports are dropped, and a scan makes up for them. */
const REPORTED_BYTES_MAX = 96 << 20;

/**
 * During a scan, reported keys wait until they fill this share of the limit. Otherwise busy keys would be copied again
 * and again.
 */
const CROWDED_SHARE = 1 / 8;

/**
 * Keys found by a scan are batched up to this share of `REPORTED_BYTES_MAX` (about 20,000 keys), so that each write to
 * a partition of the target carries many keys.
 */
const SCANNED_SHARE = 1 / 64;

export class KeyBacklog {
  readonly #bytesMax: number;
  #reported = new KeyMap<true>();
  #bytes = 0;
  #isScanDue = true;

  constructor(bytesMax = REPORTED_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** Whether changes may have been missed since the last scan began. If so, a running scan must start over. */
  get isScanDue(): boolean {
    return this.#isScanDue;
  }

  /** Whether so many keys are reported that a running scan should pause to copy them. */
  get isCrowded(): boolean {
    return this.#bytes > this.#bytesMax * CROWDED_SHARE;
  }

  get scannedBytesMax(): number {
    return this.#bytesMax * SCANNED_SHARE;
  }

  report(key: Key): void {
    if (this.#isScanDue || this.#reported.has(key)) return;
    this.#reported.set(key, true);
    this.#bytes += weightOf(key);
    if (this.#bytes > this.#bytesMax) this.miss();
  }

  /** Records that reports were missed, so any key may have changed. */
  miss(): void {
    this.take();
    this.#isScanDue = true;
  }

  /** Call after change tracking is active, and before the scan reads its first key. */
  beginScan(): void {
    this.#isScanDue = false;
  }

  /** Removes and returns the reported keys. If copying them fails, the caller must call `miss`. */
  take(): readonly Key[] {
    const keys = [...this.#reported.keys()];
    this.#reported = new KeyMap();
    this.#bytes = 0;
    return keys;
  }
}
