/**
 * A time series as commands read and change it, whether it is one record or on pages (`layout.ts`).
 *
 * Invariant: no sample that is older than the retention allows is ever returned, even if it is still stored.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { DAMAGED } from '../../keyspace/command-error.ts';
import type { PackedElements } from '../../keyspace/packed.ts';
import { INTEGER_MAX } from '../../resp/parse/integer.ts';
import { type Range, sizeOf, SortedRows } from '../sorted-rows.ts';
import {
  encodeHead,
  HEAD_KEY,
  labelsIn,
  ROW,
  RULES_KEY,
  type Sample,
  sampleKeyOf,
  sampleRowOf,
  type Settings,
  settingsIn,
  SOURCE_KEY,
} from './layout.ts';
import { decodeRules, encodeRules, type Rule } from './rules/rule.ts';
import { seriesType } from './type.ts';

/** A span of time. Both ends are included. */
export interface Interval {
  readonly from: bigint;
  readonly to: bigint;
}

export const ALL_TIME: Interval = { from: 0n, to: INTEGER_MAX };

const sampleOn = (page: PackedElements, place: number): Sample => ({
  timestamp: page.bytes.readBigUInt64BE(page.textStartAt(place) + 1),
  value: page.bytes.readDoubleBE(page.valueStartAt(place)),
});

const isNumber = ({ value }: Sample): boolean => !Number.isNaN(value);

export class Series {
  static readonly type = seriesType;
  readonly rows: SortedRows;
  #settings: Settings | undefined;

  constructor(storage: CollectionStorage) {
    this.rows = new SortedRows(storage);
  }

  /** The number of rows. */
  get size(): number {
    return this.rows.size;
  }

  get exists(): boolean {
    return this.size > 0;
  }

  get settings(): Settings {
    return (this.#settings ??= settingsIn(this.#head));
  }

  /** The labels, still encoded. */
  get labels(): Buffer {
    return labelsIn(this.#head);
  }

  get #head(): Buffer {
    const head = this.rows.get(HEAD_KEY);
    if (head === undefined) throw DAMAGED;
    return head;
  }

  /** Creates the series, or alters it. */
  setHead(settings: Settings, labels: Buffer): void {
    this.rows.put(HEAD_KEY, encodeHead(settings, labels));
    this.#settings = settings;
    this.#trim();
  }

  /** The stored source and rules may be out of date (`rules/links.ts`). */
  get source(): Buffer | undefined {
    return this.rows.get(SOURCE_KEY);
  }

  setSource(name: Buffer | undefined): void {
    this.#setRow(SOURCE_KEY, name);
  }

  get rules(): readonly Rule[] {
    const stored = this.rows.get(RULES_KEY);
    const rules = stored === undefined ? [] : decodeRules(stored);
    if (rules === undefined) throw DAMAGED;
    return rules;
  }

  setRules(rules: readonly Rule[]): void {
    this.#setRow(RULES_KEY, rules.length > 0 ? encodeRules(rules) : undefined);
  }

  #setRow(key: Buffer, value: Buffer | undefined): void {
    if (value !== undefined) this.rows.put(key, value);
    else if (this.rows.has(key)) this.rows.delete(key);
  }

  get last(): Sample | undefined {
    return this.sampleAt(this.size - 1);
  }

  /** The lowest timestamp that the retention allows. */
  get oldest(): bigint {
    const { retention } = this.settings;
    const last = retention > 0n ? (this.last?.timestamp ?? 0n) : 0n;
    return last > retention ? last - retention : 0n;
  }

  /** The sample in the row at this position, if that row has one. */
  sampleAt(place: number): Sample | undefined {
    let sample: Sample | undefined;
    this.rows.pages.visit({ from: place, to: place + 1 }, (page, at) => {
      if (page.bytes[page.textStartAt(at)] === ROW.sample) sample = sampleOn(page, at);
      return false;
    });
    return sample;
  }

  valueAt(timestamp: bigint): number | undefined {
    return timestamp < this.oldest ? undefined : this.rows.get(sampleKeyOf(timestamp))?.readDoubleBE();
  }

  /** The positions of the rows with the samples of an interval. */
  rangeOf({ from, to }: Interval): Range {
    const { oldest } = this;
    const first = from > oldest ? from : oldest;
    if (to < first) return { from: 0, to: 0 };
    const end = to >= INTEGER_MAX ? this.size : this.rows.placeOf(sampleKeyOf(to + 1n));
    return { from: this.rows.placeOf(sampleKeyOf(first)), to: end };
  }

  /** Passes the samples of an interval to `goesOn`, until it returns false. The series must not change meanwhile. */
  visit(interval: Interval, isReversed: boolean, goesOn: (sample: Sample) => boolean): void {
    this.rows.pages.visit({ isReversed, ...this.rangeOf(interval) }, (page, from, to) => {
      for (let done = 0; done < to - from; done += 1) {
        noteWork();
        if (!goesOn(sampleOn(page, isReversed ? to - 1 - done : from + done))) return false;
      }
      return true;
    });
  }

  /** The nearest sample before this time whose value is not NaN. */
  numberBefore(timestamp: bigint): Sample | undefined {
    return this.firstIn({ from: 0n, to: timestamp - 1n }, true, isNumber);
  }

  /** The first sample from this time on whose value is not NaN. */
  numberFrom(timestamp: bigint): Sample | undefined {
    return this.firstIn({ from: timestamp, to: INTEGER_MAX }, false, isNumber);
  }

  firstIn(
    interval: Interval,
    isReversed: boolean,
    isWanted: (sample: Sample) => boolean,
  ): Sample | undefined {
    let found: Sample | undefined;
    this.visit(interval, isReversed, (sample) => {
      if (isWanted(sample)) found = sample;
      return found === undefined;
    });
    return found;
  }

  /** Adds a sample that is later than all others. */
  append(sample: Sample): void {
    this.rows.putLast(...sampleRowOf(sample));
    this.#trim();
  }

  /** Adds or replaces a sample, unless it is older than the retention allows. */
  put(sample: Sample): void {
    if (sample.timestamp < this.oldest) return;
    this.rows.put(...sampleRowOf(sample));
    this.#trim();
  }

  /** Returns the number of deleted samples. */
  delete(interval: Interval): number {
    const range = this.rangeOf(interval);
    // Otherwise samples that a dump has brought along could come back into the retention.
    if (sizeOf(range) > 0) this.#trim();
    this.rows.cut(this.rangeOf(interval));
    return sizeOf(range);
  }

  #trim(): void {
    const { oldest, rows } = this;
    if (oldest > 0n) rows.cut({ from: rows.placeOf(sampleKeyOf(0n)), to: rows.placeOf(sampleKeyOf(oldest)) });
  }
}
