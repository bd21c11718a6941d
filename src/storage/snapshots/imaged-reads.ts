/**
 * Reads a snapshot that is reconstructed from a newer version of the store, plus the before-images (old values) of the
 * keys changed in between.
 *
 * A range read must skip the keys added since the snapshot, and there may be millions in a row. So each `attempt` skips
 * a limited number, and the next attempt resumes where the last one stopped.
 */
import { checkBounds } from '../checks.ts';
import {
  bytesOfRecords,
  keyAbove,
  type OrderedStore,
  type RangeLimit,
  type StoredRecord,
} from '../../common/store/ordered-store.ts';
import { nameOf } from '../wal/records.ts';

export type Reads = Pick<OrderedStore, 'get' | 'range'>;

export interface Layers {
  readonly version: Reads;
  /** The before-images, each encoded by `imageOf`. */
  readonly images: Reads | undefined;
}

/** How many added keys one attempt may skip. That takes about as long as reading a few pages of a backup. */
const ADDED_KEYS_MAX = 8_192;

/** Every this many bytes that are read but discarded count as one skipped key. */
const BYTES_A_KEY = 1_024;

/** The most records that are read at once to get past added keys. */
const STEP_RECORDS_MAX = 1_024;

const ABSENT = Buffer.of(0);
const PRESENT = Buffer.of(1);

export const imageOf = (value: Buffer | undefined): Buffer =>
  value === undefined ? ABSENT : Buffer.concat([PRESENT, value]);

function valueIn(image: Buffer | undefined, otherwise?: Buffer): Buffer | undefined {
  if (image === undefined) return otherwise;
  return image[0] === ABSENT[0] ? undefined : image.subarray(1);
}

/** Thrown to end an attempt early. */
export class Interrupted extends Error {}

/** How far a range has been read. */
interface Progress {
  readonly records: StoredRecord[];
  bytes: number;
  added: number;
  /** The key at which to go on; undefined if the range is complete. */
  next: Buffer | undefined;
}

export class ImagedReads implements Reads {
  readonly #layers: () => Layers;
  /** The progress of each range that was read since the last successful attempt. */
  readonly #progress = new Map<string, Progress>();
  /** How many more added keys the attempt may skip. Undefined outside an attempt. */
  #left: number | undefined;

  constructor(layers: () => Layers) {
    this.#layers = layers;
  }

  attempt<Result>(read: () => Result): Result | undefined {
    this.#left = ADDED_KEYS_MAX;
    try {
      const result = read();
      this.#progress.clear();
      return result;
    } catch (error) {
      if (!(error instanceof Interrupted)) throw error;
      return undefined;
    } finally {
      this.#left = undefined;
    }
  }

  get(key: Buffer): Buffer | undefined {
    const { version, images } = this.#layers();
    const image = images?.get(key);
    return image === undefined ? version.get(key) : valueIn(image);
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    checkBounds(from, to);
    const { version, images } = this.#layers();
    if (images === undefined || limit.records < 1) return version.range(from, to, limit);
    const name = [limit.records, limit.bytes, from.length, nameOf(from), nameOf(to)].join();
    const progress = this.#progress.get(name) ?? { records: [], bytes: 0, added: 0, next: from };
    if (this.#left !== undefined) this.#progress.set(name, progress);
    while (progress.next !== undefined) {
      if (this.#left !== undefined && this.#left <= 0) throw new Interrupted();
      const { added, bytes } = progress;
      const step = stepOf([version, images], { from: progress.next, to }, stepLimitOf(progress, limit));
      advance(progress, step, limit);
      const wasted = step.bytes - (progress.bytes - bytes);
      if (this.#left !== undefined) this.#left -= progress.added - added + wasted / BYTES_A_KEY;
    }
    return progress.records;
  }
}

const stepLimitOf = ({ records, bytes, added }: Progress, limit: RangeLimit): RangeLimit => ({
  records: Math.max(limit.records - records.length, Math.min(added, STEP_RECORDS_MAX)),
  bytes: Math.max(limit.bytes - bytes, added === 0 ? 0 : 1 << 20),
});

interface Step {
  /** The records in key order. Those without a value were added after the snapshot. */
  readonly found: readonly { readonly key: Buffer; readonly value: Buffer | undefined }[];
  readonly next: Buffer | undefined;
  /** How many bytes were read for this step. */
  readonly bytes: number;
}

/** Merges the two layers, as far as both can be read within the limit. */
function stepOf(
  [version, images]: readonly [Reads, Reads],
  { from, to }: { readonly from: Buffer; readonly to: Buffer },
  limit: RangeLimit,
): Step {
  const later = version.range(from, to, limit);
  const laterEnd = endOf(later, limit);
  const earlier = images.range(from, laterEnd ?? to, limit);
  const next = endOf(earlier, limit) ?? laterEnd;
  const imaged = new Set(earlier.map(({ key }) => nameOf(key)));
  // Look up each key's image again: damage can hide an image from a range read, but not from `get`.
  const unchanged = later
    .filter(({ key }) => (next === undefined || key.compare(next) < 0) && !imaged.has(nameOf(key)))
    .map(({ key, value }) => ({ key, value: valueIn(images.get(key), value) }));
  const found = [...unchanged, ...earlier.map(({ key, value }) => ({ key, value: valueIn(value) }))];
  found.sort((one, other) => one.key.compare(other.key));
  return { found, next, bytes: bytesOfRecords(later) + bytesOfRecords(earlier) };
}

/** The key at which to continue if the read was cut off by the limit; otherwise undefined. */
function endOf(records: readonly StoredRecord[], limit: RangeLimit): Buffer | undefined {
  const last =
    records.length >= limit.records || bytesOfRecords(records) > limit.bytes ? records.at(-1) : undefined;
  return last && keyAbove(last.key);
}

function advance(progress: Progress, { found, next }: Step, limit: RangeLimit): void {
  progress.next = next;
  for (const { key, value } of found) {
    if (value === undefined) {
      progress.added += 1;
      continue;
    }
    progress.records.push({ key, value });
    progress.bytes += key.length + value.length;
    if (progress.records.length < limit.records && progress.bytes <= limit.bytes) continue;
    progress.next = undefined;
    return;
  }
}
