/** `string.format`, with the conversions of C's `printf`. */
import { numberAt, textAt, wrong } from './arguments.ts';
import { exponential, fixed, general, infinite } from '../../../common/libc/numbers.ts';
import { type LuaString, StringBuilder } from '../lua-string.ts';
import { fail, type Run, type Value } from '../values.ts';

interface Conversion {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
  readonly letter: string;
}

const PIECE = /%([-+ #0]*)(\d{0,2})(?:\.(\d{0,2}))?([^])?/g;

export function format(run: Run, ...args: readonly Value[]): LuaString {
  const form = textAt(run, args, 1);
  const output = new StringBuilder(run);
  let at = 0;
  let place = 1;
  for (const found of form.matchAll(PIECE)) {
    const [piece, flags = '', width = '', precision, letter = ''] = found;
    output.add(form.slice(at, found.index));
    at = found.index + piece.length;
    run.meter.spend(1);
    if (piece === '%%') output.add('%');
    else {
      if (flags.length > 5) fail(run, 'invalid format (repeated flags)');
      place += 1;
      if (place > args.length) wrong(run, place, 'no value');
      const digits = precision === undefined ? undefined : Number(precision);
      if (letter === 'q') addQuoted(output, textAt(run, args, place));
      else
        output.add(converted(run, { flags, width: Number(width), precision: digits, letter }, args, place));
    }
  }
  output.add(form.slice(at));
  return output.end();
}

const ESCAPED: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\n': '\\\n',
  '\r': '\\r',
  '\0': '\\000',
};

function addQuoted(output: StringBuilder, text: string): void {
  output.add('"');
  output.addChanged(text, (slice) => slice.replace(/["\\\n\r\0]/g, (char) => ESCAPED[char] ?? char));
  output.add('"');
}

function converted(run: Run, conversion: Conversion, args: readonly Value[], place: number): string {
  const { letter, precision } = conversion;
  if (/\d/.test(letter)) fail(run, 'invalid format (width or precision too long)');
  if (!'cdiouxXeEfgGs'.includes(letter) || letter === '')
    fail(run, `invalid option '%${letter}' to 'format'`);
  if (letter === 's') {
    const text = textAt(run, args, place);
    const isWhole = precision === undefined && text.length >= WHOLE_BYTES_MIN;
    return padded(isWhole ? text : upToZero(text.slice(0, precision)), conversion, false);
  }
  const value = numberAt(run, args, place);
  // Lua treats the output as a C string, which ends at a zero byte.
  if (letter === 'c') return upToZero(padded(charOf(value), conversion, false));
  if ('diouxX'.includes(letter)) return whole(value, conversion);
  return padded(signed(real(value, conversion), conversion), conversion, Number.isFinite(value));
}

/**
 * Truncates a string at its first zero byte, as C's `%s` does. Lua skips `sprintf`, and so this truncation, for strings
 * of at least `WHOLE_BYTES_MIN` bytes that are formatted without a precision.
 */
const upToZero = (text: string): string => text.replace(/\0[^]*/, '');
const WHOLE_BYTES_MIN = 100;

const charOf = (value: number): string => String.fromCharCode(Number(BigInt.asUintN(8, wholeOf(value))));

/** Truncates to a signed 64-bit integer like a C cast: a value out of range becomes the lowest integer. */
const wholeOf = (value: number): bigint =>
  Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : -(2n ** 63n);

/** Converts to an unsigned 64-bit integer. A value that is too large becomes 0. */
function unsignedOf(value: number): bigint {
  if (value >= 2 ** 64) return 0n;
  return value >= 2 ** 63 ? BigInt(value) : BigInt.asUintN(64, wholeOf(value));
}

const RADIX: Readonly<Record<string, number>> = { o: 8, x: 16, X: 16 };
const PREFIX: Readonly<Record<string, string>> = { o: '0', x: '0x', X: '0X' };

function digitsOf(number: bigint, { letter, precision = 1 }: Conversion): string {
  if (number === 0n && precision === 0) return '';
  const digits = (number < 0n ? -number : number).toString(RADIX[letter] ?? 10).padStart(precision, '0');
  return letter === 'X' ? digits.toUpperCase() : digits;
}

function whole(value: number, conversion: Conversion): string {
  const { flags, precision, letter } = conversion;
  const isSigned = letter === 'd' || letter === 'i';
  const number = isSigned ? wholeOf(value) : unsignedOf(value);
  const prefix = flags.includes('#') && number !== 0n ? PREFIX[letter] : undefined;
  const text = `${number < 0n ? '-' : (prefix ?? '')}${digitsOf(number, conversion)}`;
  return padded(isSigned ? signed(text, conversion) : text, conversion, precision === undefined);
}

function real(value: number, { flags, precision = 6, letter }: Conversion): string {
  const isCapital = letter < 'a';
  const write = (): string => {
    if (!Number.isFinite(value)) return infinite(value);
    if (letter === 'f') return fixed(value, precision);
    if (letter === 'e' || letter === 'E') return exponential(value, precision);
    return general(value, Math.max(1, precision), flags.includes('#'));
  };
  return isCapital ? write().toUpperCase() : write();
}

function signed(text: string, { flags }: Conversion): string {
  if (text.startsWith('-')) return text;
  if (flags.includes('+')) return `+${text}`;
  return flags.includes(' ') ? ` ${text}` : text;
}

function padded(text: string, { flags, width }: Conversion, mayHaveZeros: boolean): string {
  if (flags.includes('-')) return text.padEnd(width);
  if (!mayHaveZeros || !flags.includes('0')) return text.padStart(width);
  const [, sign = '', rest = ''] = /^([-+ ]?(?:0[xX])?)([^]*)$/.exec(text) ?? [];
  return sign + rest.padStart(width - sign.length, '0');
}
