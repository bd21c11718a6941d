/**
 * The 80-bit floats with which Redis computes INCRBYFLOAT, so that 0.1 + 0.2 is 0.3 here, too.
 *
 *     "10.50" ──longDoubleOf──► mantissa × 2^exponent ──addLongDoubles──► … ──formatLongDouble──► "10.6"
 *                               (64 bits, rounded half to even)                    (%.17Lf, zeros cut)
 *
 * Doubles would give 0.30000000000000004. Redis prints 17 digits after the point, for which long doubles are precise
 * enough and doubles are not. So each of the three steps is computed exactly with bigints and then rounded once, as on
 * x86-64. (Redis on ARM has wider long doubles, and can give other results.)
 *
 * Invariant: the mantissa of a finite value has at most 64 bits, and its exponent is never below EXPONENT_MIN.
 */
export type LongDouble =
  | { readonly kind: 'finite'; readonly mantissa: bigint; readonly exponent: number }
  | { readonly kind: 'infinite'; readonly negative: boolean };

type Finite = Extract<LongDouble, { kind: 'finite' }>;

export const ZERO: Finite = { kind: 'finite', mantissa: 0n, exponent: 0 };

const MANTISSA_BITS = 64;
/** The binary exponent of the smallest subnormal value. */
const EXPONENT_MIN = -16_445;
/** The largest number of bits before the point. */
const EXPONENT_MAX = 16_384;
export const LARGEST: Finite = {
  kind: 'finite',
  mantissa: 2n ** BigInt(MANTISSA_BITS) - 1n,
  exponent: EXPONENT_MAX - MANTISSA_BITS,
};
/** The longest text that Redis accepts as a number. */
const TEXT_BYTES_MAX = 5 * 1024 - 1;
/** Numbers of a magnitude outside these limits certainly overflow or become zero. */
const DECIMAL_MAGNITUDE_MAX = 4_940;
const DECIMAL_MAGNITUDE_MIN = -4_960;
/** The number of digits that Redis prints after the point. */
const FRACTION_DIGITS = 17;
const FRACTION_SCALE = 10n ** BigInt(FRACTION_DIGITS);

const DECIMAL = /^([+-]?)(?:(\d+)\.?(\d*)|\.(\d+))(?:[eE]([+-]?\d+))?$/;
const HEXADECIMAL = /^([+-]?)0[xX](?:([0-9a-fA-F]+)\.?([0-9a-fA-F]*)|\.([0-9a-fA-F]+))(?:[pP]([+-]?\d+))?$/;
const INFINITE = /^([+-]?)inf(?:inity)?$/i;

/** Reads what C's `strtold` reads. Undefined if any text is left over, and if the number overflows or becomes zero. */
export function longDoubleOf(bytes: Buffer): LongDouble | undefined {
  if (bytes.length === 0 || bytes.length > TEXT_BYTES_MAX) return undefined;
  const text = bytes.toString('latin1');
  const infinite = INFINITE.exec(text);
  if (infinite !== null) return { kind: 'infinite', negative: infinite[1] === '-' };
  const decimal = DECIMAL.exec(text);
  if (decimal !== null) return decimalOf(partsOf(decimal));
  const hexadecimal = HEXADECIMAL.exec(text);
  return hexadecimal === null ? undefined : hexadecimalOf(partsOf(hexadecimal));
}

interface Parts {
  readonly negative: boolean;
  /** All digits, before and after the point. */
  readonly digits: string;
  readonly fractionDigits: number;
  readonly exponent: number;
}

function partsOf([, sign, whole, fraction, bareFraction, exponent]: RegExpExecArray): Parts {
  const behind = fraction ?? bareFraction ?? '';
  return {
    negative: sign === '-',
    // Leading zeros would make a small number look large when its magnitude is checked.
    digits: `${whole ?? ''}${behind}`.replace(/^0+/, ''),
    fractionDigits: behind.length,
    exponent: Number(exponent ?? 0),
  };
}

function decimalOf({ negative, digits, fractionDigits, exponent }: Parts): LongDouble | undefined {
  if (digits === '') return ZERO;
  const scale = exponent - fractionDigits;
  const magnitude = digits.length + scale;
  if (magnitude > DECIMAL_MAGNITUDE_MAX || magnitude < DECIMAL_MAGNITUDE_MIN) return undefined;
  const whole = BigInt(digits);
  const rounded =
    scale >= 0 ? round(whole * 10n ** BigInt(scale), 1n, 0) : round(whole, 10n ** BigInt(-scale), 0);
  return readable(rounded, negative);
}

function hexadecimalOf({ negative, digits, fractionDigits, exponent }: Parts): LongDouble | undefined {
  if (digits === '') return ZERO;
  const scale = exponent - 4 * fractionDigits;
  const magnitude = 4 * digits.length + scale;
  if (magnitude > 2 * EXPONENT_MAX || magnitude < 2 * EXPONENT_MIN) return undefined;
  return readable(round(BigInt(`0x${digits}`), 1n, scale), negative);
}

/** Like `strtold`, refuses a number that is not zero but is rounded to zero or infinity. */
function readable(rounded: Finite | undefined, negative: boolean): Finite | undefined {
  if (rounded === undefined || rounded.mantissa === 0n) return undefined;
  return negative ? { ...rounded, mantissa: -rounded.mantissa } : rounded;
}

/** The sum; undefined if it is infinite or not a number. */
export function addLongDoubles(a: LongDouble, b: LongDouble): Finite | undefined {
  if (a.kind === 'infinite' || b.kind === 'infinite') return undefined;
  const exponent = Math.min(a.exponent, b.exponent);
  const sum = (a.mantissa << BigInt(a.exponent - exponent)) + (b.mantissa << BigInt(b.exponent - exponent));
  const rounded = round(sum < 0n ? -sum : sum, 1n, exponent);
  return rounded && sum < 0n ? { ...rounded, mantissa: -rounded.mantissa } : rounded;
}

/** The sum, which may be infinite. At most one operand may be infinite. */
export function sumOfLongDoubles(a: LongDouble, b: LongDouble): LongDouble {
  return addLongDoubles(a, b) ?? { kind: 'infinite', negative: isNegative(b.kind === 'infinite' ? b : a) };
}

export const isNegative = (value: LongDouble): boolean =>
  value.kind === 'finite' ? value.mantissa < 0n : value.negative;

export const negated = (value: LongDouble): LongDouble =>
  value.kind === 'finite' ? { ...value, mantissa: -value.mantissa } : { ...value, negative: !value.negative };

/** The value nearest to numerator / denominator × 2^exponent, which is not negative. Undefined if it is infinite. */
function round(numerator: bigint, denominator: bigint, exponent: number): Finite | undefined {
  if (numerator === 0n) return ZERO;
  // The guess may be one bit too small. The quotient then has 65 bits instead of 64, and is computed again.
  const guess = bitsOf(numerator) - bitsOf(denominator) - MANTISSA_BITS;
  let shift = Math.max(guess, EXPONENT_MIN - exponent);
  let mantissa = divideHalfEven(numerator, denominator, shift);
  if (bitsOf(mantissa) > MANTISSA_BITS) {
    shift += 1;
    mantissa = divideHalfEven(numerator, denominator, shift);
  }
  const infinite = mantissa !== 0n && bitsOf(mantissa) + shift + exponent > EXPONENT_MAX;
  return infinite ? undefined : { kind: 'finite', mantissa, exponent: shift + exponent };
}

/**
 * numerator / (denominator × 2^shift), rounded to the nearest whole number, and to the even one if two are equally
 * near.
 */
function divideHalfEven(numerator: bigint, denominator: bigint, shift: number): bigint {
  const top = shift < 0 ? numerator << BigInt(-shift) : numerator;
  const bottom = shift > 0 ? denominator << BigInt(shift) : denominator;
  const quotient = top / bottom;
  const twiceRest = 2n * (top % bottom);
  const up = twiceRest > bottom || (twiceRest === bottom && quotient % 2n === 1n);
  return up ? quotient + 1n : quotient;
}

function bitsOf(value: bigint): number {
  const hex = value.toString(16);
  return 4 * (hex.length - 1) + (32 - Math.clz32(Number.parseInt(hex.charAt(0), 16)));
}

/** Formats like C's `%.17Lf`, without zeros at the end, and without the point if no digit follows it. */
export function formatLongDouble({ mantissa, exponent }: Finite): string {
  const size = mantissa < 0n ? -mantissa : mantissa;
  const scaled = divideHalfEven(size * FRACTION_SCALE, 1n, -exponent);
  const digits = scaled.toString().padStart(FRACTION_DIGITS + 1, '0');
  const fraction = digits.slice(-FRACTION_DIGITS).replace(/0+$/, '');
  const whole = digits.slice(0, -FRACTION_DIGITS);
  const text = fraction === '' ? whole : `${whole}.${fraction}`;
  return mantissa < 0n && text !== '0' ? `-${text}` : text;
}
