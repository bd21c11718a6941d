/**
 * A time series in a line of an export. Timestamps and values are strings, since JSON parsers round large integers, and
 * know no NaN. `settings` and `rules` are the stored bytes in hex (`../layout.ts`).
 *
 *     {"labels":["room","hall"],"settings":"0000…","source":"raw","rules":"03…","samples":[["1000","21.5"]]}
 */
import { doubleText } from '../../../../common/libc/numbers.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { doubleOf } from '../../../resp/parse/double.ts';
import { integerOf } from '../../../resp/parse/integer.ts';
import type { JsonForm } from '../../descriptor.ts';
import { rowsOf, type SortedRow } from '../../sorted-rows.ts';
import {
  decodePairs,
  encodePairs,
  HEAD_KEY,
  labelsIn,
  RULES_KEY,
  sampleRowOf,
  SETTINGS_BYTES,
  SOURCE_KEY,
} from '../layout.ts';
import { isRow, SeriesOutline } from './outline.ts';

type BytesOf = (text: unknown) => Buffer | string;

const INVALID = 'is not a time series with "labels", "settings", and its "samples" in order';

/** Stands for a row that cannot be read. `isRow` refuses it. */
const NO_ROW: SortedRow = [EMPTY, EMPTY];

export const seriesJson: JsonForm = {
  fields: { labels: true, settings: true, source: true, rules: true, samples: true },
  write(contents, textOf) {
    const outline = new SeriesOutline();
    const samples = outline.add(contents);
    const { head, source, rules } = outline;
    return {
      labels: decodePairs(labelsIn(head)).flat().map(textOf),
      settings: head.toString('hex', 0, SETTINGS_BYTES),
      source: source && textOf(source),
      rules: rules?.toString('hex'),
      samples: samples.map(({ timestamp, value }) => [`${timestamp}`, doubleText(value)]),
    };
  },
  read(value, bytesOf, items) {
    const { labels, settings, source, rules, samples } = Object(value) as Record<string, unknown>; // Any field may be read.
    if (!Array.isArray(labels) || !Array.isArray(samples)) return INVALID;
    const rows = [
      headRowOf(bytesInHex(settings), labels, bytesOf),
      ...(source === undefined ? [] : [rowOf(SOURCE_KEY, bytesOf(source))]),
      ...(rules === undefined ? [] : [rowOf(RULES_KEY, bytesInHex(rules))]),
      ...samples.map(sampleRowIn),
    ];
    if (!rows.every((row, at) => isRow(row) && row[0].compare(rows[at - 1]?.[0] ?? EMPTY) > 0))
      return INVALID;
    for (const row of rows) for (const text of row) items.add(text);
    return undefined;
  },
};

const rowOf = (key: Buffer, value: Buffer | string): SortedRow =>
  typeof value === 'string' ? NO_ROW : [key, value];

const bytesInHex = (text: unknown): Buffer => Buffer.from(typeof text === 'string' ? text : '', 'hex');

function headRowOf(settings: Buffer, labels: readonly unknown[], bytesOf: BytesOf): SortedRow {
  const texts = labels.map(bytesOf).filter((text) => typeof text !== 'string');
  if (settings.length !== SETTINGS_BYTES || texts.length < labels.length || texts.length % 2 > 0)
    return NO_ROW;
  return [HEAD_KEY, Buffer.concat([settings, encodePairs(rowsOf({ texts, scores: [] }))])];
}

function sampleRowIn(pair: unknown): SortedRow {
  const [time, text, ...rest] = [pair].flat();
  if (typeof time !== 'string' || typeof text !== 'string' || rest.length > 0) return NO_ROW;
  const timestamp = integerOf(Buffer.from(time));
  const value = /^-?nan$/i.test(text) ? NaN : doubleOf(Buffer.from(text));
  if (timestamp === undefined || timestamp < 0 || value === undefined) return NO_ROW;
  return sampleRowOf({ timestamp: BigInt(timestamp), value });
}
