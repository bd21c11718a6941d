/** Formats and parses numbers like the C functions that Lua relies on: `%.14g`, `%.2f`, `strtod`. */

/**
 * Formats a number, rounding ties to even as C does (JavaScript rounds them up). `write(n)` must format the number with
 * n extra digits.
 */
function toEven(write: (more: number) => string): string {
  const shown = write(0);
  const digits = shown.replace(/e.*/, '').length;
  if (!/5(?:e|$)/.test(write(1))) return shown;
  const exact = write(40);
  const rest = exact.slice(digits).replace(/e.*/, '');
  const last = shown.slice(0, digits).search(/\d(?=\D*$)/);
  const isHalf = /^\.?50*$/.test(rest) && (shown.charCodeAt(last) & 1) === 1;
  return isHalf ? exact.slice(0, digits) + shown.slice(digits) : shown;
}

const withoutZeros = (text: string): string => (text.includes('.') ? text.replace(/\.?0+$/, '') : text);

const DIGITS_MAX = 100;

export function infinite(value: number): string {
  if (Number.isNaN(value)) return 'nan';
  return value > 0 ? 'inf' : '-inf';
}

/** `%.{digits}e` */
export function exponential(value: number, digits: number): string {
  const written = toEven((more) => value.toExponential(Math.min(DIGITS_MAX, digits + more)));
  const signed = Object.is(value, -0) ? `-${written}` : written;
  return signed.replace(/e([-+])(\d)$/, 'e$10$2');
}

/** `%.{digits}f` */
export function fixed(value: number, digits: number): string {
  if (Math.abs(value) >= 1e21) return BigInt(value).toString() + (digits > 0 ? `.${'0'.repeat(digits)}` : '');
  const written = toEven((more) => value.toFixed(Math.min(DIGITS_MAX, digits + more)));
  return Object.is(value, -0) ? `-${written}` : written;
}

/** Whether a value is an integer that `%.14g` prints as plain digits. */
const isShort = (value: number): boolean =>
  Number.isInteger(value) && Math.abs(value) < 1e14 && !Object.is(value, -0);

/** Every decimal number of up to this many digits survives the conversion to a double and back. */
const EXACT_DIGITS_MAX = 15;

/** Whether `%.{digits}g` prints a value as JavaScript does: without rounding, and without an exponent. */
const isPlain = (value: number, digits: number): boolean =>
  (digits >= 14 && isShort(value)) ||
  (digits <= EXACT_DIGITS_MAX &&
    Math.abs(value) >= 1e-4 &&
    Math.abs(value) < 1e14 &&
    String(value).length <= digits);

/** `%.{digits}g`. Lua's default is 14 digits. `isWhole` keeps trailing zeros, as `%#g` does. */
export function general(value: number, digits: number, isWhole = false): string {
  if (!Number.isFinite(value)) return infinite(value);
  if (!isWhole && isPlain(value, digits)) return String(value);
  const trimmed = isWhole ? String : withoutZeros;
  const [mantissa = '', exponent] = exponential(value, digits - 1).split('e');
  const power = Number(exponent);
  if (power >= -4 && power < digits) return trimmed(fixed(value, digits - 1 - power));
  return `${trimmed(mantissa)}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`;
}

/** The largest integer that Redis always prints in full, without an exponent. */
const WHOLE_MAX = 2 ** 62;

/**
 * Formats a double with the fewest digits that read back as the same value, as Redis does for scores and for numbers
 * that scripts pass to commands. An exponent is used for more than seven trailing zeros, and for more than six decimals
 * outside 0.001 to 10,000.
 */
export function doubleText(value: number): string {
  if (Number.isSafeInteger(value)) return Object.is(value, -0) ? '-0' : String(value);
  if (!Number.isFinite(value)) return infinite(value);
  if (Number.isInteger(value) && Math.abs(value) <= WHOLE_MAX) return BigInt(value).toString();
  const scientific = value.toExponential();
  const [mantissa = '', exponent] = scientific.split('e');
  const digits = mantissa.replace('.', '');
  const power = Number(exponent);
  const decimals = digits.length - (value < 0 ? 2 : 1) - power;
  if (decimals <= 0) return decimals >= -7 ? digits + '0'.repeat(-decimals) : scientific;
  return decimals <= 6 || Math.abs(power) < 4 ? String(value) : scientific;
}

const NUMERAL =
  /^[ \t-\r]*([-+]?)(?:0[xX]([0-9a-fA-F]*)(?:\.([0-9a-fA-F]*))?(?:[pP]([-+]?\d+))?|((?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?)|(inf(?:inity)?)|nan)[ \t-\r]*(?:\0|$)/i;

/**
 * The maximum length of a numeral. No number needs more, and a longer text would only keep the regular expression busy.
 */
const NUMERAL_BYTES_MAX = 1_100;

/** The value of a text that consists of a few decimal digits. Returns undefined for any other text. */
function naturalIn(text: string): number | undefined {
  if (text.length === 0 || text.length > EXACT_DIGITS_MAX) return undefined;
  let value = 0;
  for (let at = 0; at < text.length; at += 1) {
    const digit = text.charCodeAt(at) - 0x30;
    if (digit < 0 || digit > 9) return undefined;
    value = value * 10 + digit;
  }
  return value;
}

/** Parses a string as a Lua number. Returns undefined if it is not a number. */
export function numberIn(text: string): number | undefined {
  const natural = naturalIn(text);
  if (natural !== undefined) return natural;
  if (text.length > NUMERAL_BYTES_MAX) return undefined;
  const found = NUMERAL.exec(text);
  if (found === null) return undefined;
  const size = sizeOf(found);
  return size === undefined || found[1] !== '-' ? size : -size;
}

function sizeOf([, , whole, part = '', power = '0', decimal, endless]: RegExpExecArray): number | undefined {
  if (decimal !== undefined) return Number(decimal);
  if (whole === undefined) return endless === undefined ? NaN : Infinity;
  if (whole + part === '') return undefined;
  return (Number(`0x${whole}${part}`) / 16 ** part.length) * 2 ** Number(power);
}
