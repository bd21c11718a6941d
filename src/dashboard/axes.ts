/** The tick marks of chart axes. */

/** Rounds up to 1, 2, 4, 6, 8 or 10 times a power of ten, so that half of the result is a round number, too. */
export function topOf(highest: number): number {
  const power = 10 ** Math.floor(Math.log10(highest));
  return Number((([1, 2, 4, 6, 8].find((step) => step * power >= highest) ?? 10) * power).toPrecision(1));
}

const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

/** A tick label, such as 0.5, 250 or 40K. */
export const markText = (value: number): string => compact.format(value);

const TIME_STEPS_MS = [30_000, 60_000, 180_000];
const TIME_MARKS_MAX = 5;

/** The ticks of a time axis, at round times of day. */
export function timesIn(from: number, to: number): readonly number[] {
  const step = TIME_STEPS_MS.find((ms) => (to - from) / ms <= TIME_MARKS_MAX) ?? to - from;
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, index) => (first + index) * step);
}
