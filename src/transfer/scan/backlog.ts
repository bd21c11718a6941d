/**
 * What a move by scan has still to copy. It copies in *rounds*, one after the other:
 *
 *     hear all reports so far ─► take the reported keys ─► read each at the source, and replace or delete it at the target
 *
 * Invariant: if a key differs between source and target, then it is in this backlog, or being copied in the current
 * round, or its report is still to come, or a scan of both sides is due or has not passed it yet. So a key that is
 * reported while being copied waits for the next round, and once a round ends with no scan due, all that the source did
 * before that round is copied.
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
 * Scanned keys are collected up to this share of the limit, about 20,000 keys, so that each partition gets many at
 * once.
 */
const SCANNED_SHARE = 1 / 64;

export class Backlog {
  readonly #bytesMax: number;
  #reported = new KeyMap<true>();
  #bytes = 0;
  #isScanDue = true;

  constructor(bytesMax = REPORTED_BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  /** Whether changes may have been missed since the last scan began. A scan that is under way is of no use then. */
  get isScanDue(): boolean {
    return this.#isScanDue;
  }

  /** Whether a scan should pause for the reported keys. */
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

  /** To be called when all further changes will be reported, and before the scan reads anything. */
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
