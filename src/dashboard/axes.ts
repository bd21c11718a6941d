/** The ranges and labels of chart axes. */

/** Rounds up to 1, 2, 4, 6, 8 or 10 times a power of ten, so that half of the result is a round number, too. */
export function topOf(highest: number): number {
  const power = 10 ** Math.floor(Math.log10(highest));
  return Number((([1, 2, 4, 6, 8].find((step) => step * power >= highest) ?? 10) * power).toPrecision(1));
}

/** A double has this many reliable digits. Further ones come from rounding, as in 0.1 + 0.2. */
const DIGITS_MAX = 15;

const formatOf = (notation: 'compact' | 'standard' | 'scientific'): Intl.NumberFormat =>
  new Intl.NumberFormat('en', { notation, maximumSignificantDigits: DIGITS_MAX });

const COMPACT = formatOf('compact');
const STANDARD = formatOf('standard');
const SCIENTIFIC = formatOf('scientific');

const isExtreme = (size: number): boolean => size >= 1e15 || (size > 0 && size < 1e-6);

const hasDigitsMax = (digits: number, value: number): boolean =>
  Number(value.toPrecision(digits)) === Number(value.toPrecision(DIGITS_MAX));

/** The labels of an axis' ticks. They are short, such as 40K, only if that rounds none of them. */
export function markTexts(values: readonly number[]): readonly string[] {
  const plain = values.every((value) => hasDigitsMax(3, value)) ? COMPACT : STANDARD;
  const format = isExtreme(Math.max(...values.map(Math.abs))) ? SCIENTIFIC : plain;
  return values.map((value) => (value === 0 ? '0' : format.format(value)));
}

/** The power of ten in which values of up to this size are drawn, since uPlot finds no ticks for extreme ones. */
export const unitOf = (size: number): number =>
  isExtreme(size) ? Number(`1e${Math.max(-300, Math.floor(Math.log10(size)))}`) : 1;
