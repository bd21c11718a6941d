/**
 * C's `strptime`, followed by `timegm`. As in C, a time zone is parsed but not applied, and trailing text is allowed.
 */
import { noteWork } from '../../memory/drawing.ts';
import { COMPOSITES, DAY_SECONDS, daysOf, modulo, MONTHS, timeOf, weekdayOf, WEEKDAYS } from './calendar.ts';

/** The values parsed so far, keyed by specifier letter. Months count from 1, and `p` is 1 for PM. */
type Parts = Partial<
  Record<
    'C' | 'd' | 'g' | 'H' | 'I' | 'j' | 'm' | 'M' | 'p' | 'S' | 'U' | 'V' | 'w' | 'W' | 'y' | 'Y',
    number
  >
>;

interface Reading {
  rest: string;
  parts: Parts;
}

/** Parses the input for one specifier, and returns whether the input matched. */
type Conversion = (reading: Reading) => boolean;

const SPACES = /^[ \t-\r]*/;

function take(reading: Reading, pattern: RegExp): string | undefined {
  const found = pattern.exec(reading.rest)?.[0];
  reading.rest = reading.rest.slice(found?.length);
  return found;
}

const skipped =
  (pattern: RegExp): Conversion =>
  (reading) =>
    take(reading, pattern) !== undefined;

/** A number ends where one more digit would make it too large. */
const number =
  (part: keyof Parts, min: number, max: number): Conversion =>
  (reading) => {
    take(reading, SPACES);
    let digits = '';
    while (digits.length < String(max).length && Number(digits) * 10 <= max) {
      const digit = take(reading, /^\d/);
      if (digit === undefined) break;
      digits += digit;
    }
    const value = Number(digits);
    reading.parts[part] = value;
    return digits !== '' && value >= min && value <= max;
  };

/** The first three letters of a name are enough. */
function named(part: keyof Parts, names: readonly string[], first: number): Conversion {
  const patterns = names.map((name) => new RegExp(`^(?:${name}|${name.slice(0, 3)})`, 'i'));
  return (reading) => {
    const at = patterns.findIndex((pattern) => take(reading, pattern) !== undefined);
    reading.parts[part] = first + at;
    return at >= 0;
  };
}

function timestamp(reading: Reading): boolean {
  const time = timeOf(Number(take(reading, /^\d+/)));
  if (time === undefined) return false;
  reading.parts = {
    Y: time.year,
    m: time.month + 1,
    d: time.day,
    H: time.hour,
    M: time.minute,
    S: time.second,
  };
  return true;
}

const CONVERSIONS: Readonly<Record<string, Conversion>> = {
  a: named('w', WEEKDAYS, 0),
  A: named('w', WEEKDAYS, 0),
  b: named('m', MONTHS, 1),
  B: named('m', MONTHS, 1),
  C: number('C', 0, 99),
  d: number('d', 1, 31),
  e: number('d', 1, 31),
  g: number('g', 0, 99),
  G: skipped(/^\d+/),
  H: number('H', 0, 23),
  I: number('I', 1, 12),
  j: number('j', 1, 366),
  k: number('H', 0, 23),
  l: number('I', 1, 12),
  m: number('m', 1, 12),
  M: number('M', 0, 59),
  p: named('p', ['AM', 'PM'], 0),
  s: timestamp,
  S: number('S', 0, 61),
  u: number('w', 1, 7),
  U: number('U', 0, 53),
  V: number('V', 0, 53),
  w: number('w', 0, 6),
  W: number('W', 0, 53),
  y: number('y', 0, 99),
  Y: number('Y', 0, 9999),
  z: skipped(/^[ \t-\r]*(?:Z|[-+]\d\d(?::?[0-5]\d|(?!:?\d)))/),
  Z: skipped(/^[ \t-\r]*[^ \t-\r]*/),
  '%': skipped(/^%/),
};

export function parseTime(text: string, format: string): number | undefined {
  const reading: Reading = { rest: text, parts: {} };
  if (!read(reading, format)) return undefined;
  const { H = 0, I, p = 0, M = 0, S = 0 } = reading.parts;
  const hour = I === undefined ? H : (I % 12) + 12 * p;
  return daysIn(reading.parts, yearIn(reading.parts)) * DAY_SECONDS + hour * 3600 + M * 60 + S;
}

function read(reading: Reading, format: string): boolean {
  for (const [whole, letter] of format.matchAll(/%[-_^#\d]*[EO]?(.?)|./gs)) {
    noteWork();
    if (!(letter === undefined ? readLiteral(reading, whole) : readConversion(reading, letter))) return false;
  }
  return true;
}

const readLiteral = (reading: Reading, character: string): boolean =>
  /[ \t-\r]/.test(character) ? take(reading, SPACES) !== undefined : take(reading, /^./s) === character;

function readConversion(reading: Reading, letter: string): boolean {
  const composite = COMPOSITES[letter];
  return composite === undefined ? CONVERSIONS[letter]?.(reading) === true : read(reading, composite);
}

function yearIn({ C, y, Y = 1900 }: Parts): number {
  if (C !== undefined) return C * 100 + (y ?? 0);
  return y === undefined ? Y : y + (y < 69 ? 2000 : 1900);
}

/** The parsed date as days since 1970. A missing day of the month counts as 0, the last day of the previous month. */
function daysIn({ m = 1, d, j, U, W, w }: Parts, year: number): number {
  if (d !== undefined) return daysOf(year, m - 1, d);
  if (j !== undefined) return daysOf(year, 0, j);
  const week = U ?? W;
  if (week === undefined || w === undefined) return daysOf(year, m - 1, 0);
  const firstWeekday = U === undefined ? 1 : 0;
  const newYear = daysOf(year, 0, 1);
  return (
    newYear + modulo(firstWeekday - weekdayOf(newYear), 7) + (week - 1) * 7 + modulo(w - firstWeekday, 7)
  );
}
