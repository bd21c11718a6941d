/** C's `strftime`, with the flags and widths of glibc. */
import { COMPOSITES, DAY_SECONDS, modulo, MONTHS, type Time, timeOf, WEEKDAYS } from './calendar.ts';

/** The maximum output length, as in RediSearch. */
const TEXT_BYTES_MAX = 1023;

const daysSinceMonday = ({ weekday }: Time): number => (weekday + 6) % 7;

/** In ISO 8601, a week belongs to the year of its Thursday. */
const thursdayOf = (time: Time): Time =>
  timeOf(time.timestamp + (3 - daysSinceMonday(time)) * DAY_SECONDS) ?? time;

type Numeric = readonly [digits: number, padding: string, read: (time: Time) => number];

const NUMBERS: Readonly<Record<string, Numeric>> = {
  C: [1, '0', ({ year }) => Math.floor(year / 100)],
  d: [2, '0', ({ day }) => day],
  e: [2, ' ', ({ day }) => day],
  g: [2, '0', (time) => modulo(thursdayOf(time).year, 100)],
  G: [1, '0', (time) => thursdayOf(time).year],
  H: [2, '0', ({ hour }) => hour],
  I: [2, '0', ({ hour }) => hour % 12 || 12],
  j: [3, '0', ({ dayOfYear }) => dayOfYear + 1],
  k: [2, ' ', ({ hour }) => hour],
  l: [2, ' ', ({ hour }) => hour % 12 || 12],
  m: [2, '0', ({ month }) => month + 1],
  M: [2, '0', ({ minute }) => minute],
  s: [1, ' ', ({ timestamp }) => timestamp],
  S: [2, '0', ({ second }) => second],
  u: [1, '0', ({ weekday }) => weekday || 7],
  U: [2, '0', ({ dayOfYear, weekday }) => Math.floor((dayOfYear + 7 - weekday) / 7)],
  V: [2, '0', (time) => Math.floor(thursdayOf(time).dayOfYear / 7) + 1],
  w: [1, '0', ({ weekday }) => weekday],
  W: [2, '0', (time) => Math.floor((time.dayOfYear + 7 - daysSinceMonday(time)) / 7)],
  y: [2, '0', ({ year }) => modulo(year, 100)],
  Y: [1, '0', ({ year }) => year],
};

const WORDS: Readonly<Record<string, (time: Time) => string | undefined>> = {
  a: ({ weekday }) => WEEKDAYS[weekday]?.slice(0, 3),
  A: ({ weekday }) => WEEKDAYS[weekday],
  b: ({ month }) => MONTHS[month]?.slice(0, 3),
  B: ({ month }) => MONTHS[month],
  p: ({ hour }) => (hour < 12 ? 'AM' : 'PM'),
  P: ({ hour }) => (hour < 12 ? 'am' : 'pm'),
  z: () => '+0000',
  Z: () => 'GMT',
  '%': () => '%',
};

const PADDINGS: Readonly<Record<string, string>> = { '0': '0', _: ' ', '-': ' ' };

/** Returns undefined if the output is empty or too long. An unknown specifier is copied unchanged. */
export function formatTime(time: Time, format: string): string | undefined {
  if (format.length > TEXT_BYTES_MAX) return undefined;
  const text = format.replace(
    /%([-_0^#]*)(\d*)[EO]?(.?)/gs,
    (whole, flags: string, digits: string, letter: string) => {
      const width = Math.min(Number(digits), TEXT_BYTES_MAX + 1);
      const flag = flags.replace(/[#^]/g, '').slice(-1);
      const numeric = NUMBERS[letter];
      if (numeric === undefined)
        return (wordOf(time, letter, flags) ?? whole).padStart(width, PADDINGS[flag]);
      const [least, padding, read] = numeric;
      return String(read(time)).padStart(
        Math.max(width, flag === '-' ? 0 : least),
        PADDINGS[flag] ?? padding,
      );
    },
  );
  return text === '' || text.length > TEXT_BYTES_MAX ? undefined : text;
}

function wordOf(time: Time, letter: string, flags: string): string | undefined {
  const word = WORDS[letter]?.(time) ?? formatTime(time, COMPOSITES[letter] ?? '');
  if (word === undefined || letter === 'P') return word;
  const swapsCase = flags.includes('#');
  if (swapsCase && 'pZ'.includes(letter)) return word.toLowerCase();
  return flags.includes('^') || (swapsCase && letter !== 'c') ? word.toUpperCase() : word;
}
