/** The Gregorian calendar in UTC, with the names and forms of C's default locale. */

export interface Time {
  /** Whole seconds since 1970. */
  readonly timestamp: number;
  readonly year: number;
  /** January is 0. */
  readonly month: number;
  /** The first of a month is 1. */
  readonly day: number;
  /** The first of January is 0. */
  readonly dayOfYear: number;
  /** Sunday is 0. */
  readonly weekday: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
}

export const DAY_SECONDS = 86_400;

export const WEEKDAYS: readonly string[] = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(
  ' ',
);

export const MONTHS: readonly string[] =
  'January February March April May June July August September October November December'.split(' ');

/** The `strftime` specifiers that are shorthand for another format string. */
export const COMPOSITES: Readonly<Record<string, string>> = {
  c: '%a %b %e %H:%M:%S %Y',
  D: '%m/%d/%y',
  F: '%Y-%m-%d',
  h: '%b',
  n: '\n',
  r: '%I:%M:%S %p',
  R: '%H:%M',
  t: '\t',
  T: '%H:%M:%S',
  x: '%m/%d/%y',
  X: '%H:%M:%S',
};

/** The number of days from 1 March of year 0 to 1 January 1970. */
const EPOCH_DAYS = 719_468;

export const modulo = (value: number, divisor: number): number => ((value % divisor) + divisor) % divisor;

export const weekdayOf = (days: number): number => modulo(days + 4, 7);

/** The days since 1970. Years are counted from March here, so that a leap day is the last of its year. */
export function daysOf(year: number, month: number, day: number): number {
  const years = month < 2 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return years * 365 + leapDays + Math.floor((153 * ((month + 10) % 12) + 2) / 5) + day - 1 - EPOCH_DAYS;
}

export function timeOf(seconds: number): Time | undefined {
  const timestamp = Math.trunc(seconds);
  if (!Number.isSafeInteger(timestamp)) return undefined;
  const clock = modulo(timestamp, DAY_SECONDS);
  const days = Math.round((timestamp - clock) / DAY_SECONDS);
  let year = 1971 + Math.floor(days / 365.2425);
  while (daysOf(year, 0, 1) > days) year -= 1;
  const dayOfYear = days - daysOf(year, 0, 1);
  let month = Math.min(11, Math.floor(dayOfYear / 29));
  while (daysOf(year, month, 1) > days) month -= 1;
  return {
    timestamp,
    year,
    month,
    day: days - daysOf(year, month, 0),
    dayOfYear,
    weekday: weekdayOf(days),
    hour: Math.floor(clock / 3600),
    minute: Math.floor(clock / 60) % 60,
    second: clock % 60,
  };
}
