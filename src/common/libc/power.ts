/**
 * C's `pow`. The result is correctly rounded, and so matches glibc except in rare cases that are very close to a tie.
 *
 * JavaScript's `**` is less exact, and differs between versions of Node: `10 ** -4` is not always 0.0001. This file
 * uses only basic arithmetic, on pairs of doubles that together have about 100 bits of precision (Dekker, 1971).
 */
import { noteProgress } from '../progress.ts';

/** A double-double number: the nearest double, and the remaining error. */
type Wide = readonly [high: number, low: number];

const ONE: Wide = [1, 0];
const LN2: Wide = [Math.LN2, 2.3190468138462996e-17];

const factorialOf = (count: number): number => (count === 0 ? 1 : count * factorialOf(count - 1));

/** The coefficients of the series for ln and exp, the highest term first. The omitted terms are less than 2^-100. */
const LOG_FACTORS = Array.from({ length: 20 }, (_, term) => quotient([2, 0], [2 * term + 1, 0])).reverse();
const EXP_FACTORS = Array.from({ length: 23 }, (_, term) => quotient(ONE, [factorialOf(term), 0])).reverse();

/** A power whose natural logarithm exceeds this in magnitude overflows to infinity, or underflows to 0. */
const LOG_MAX = 750;

/**
 * Integer exponents up to this use repeated multiplication, which is exact even if the power lies midway between two
 * doubles.
 */
const FACTORS_MAX = 64;

/** The range of bases for repeated multiplication. `FACTORS_MAX` such factors stay far from overflow and underflow. */
const FACTOR_MIN = 1 / 4_096;
const FACTOR_MAX = 4_096;

const EXPONENT_MIN = -1_022;

export function power(base: number, exponent: number): number {
  if (base === 1 || exponent === 0 || (base === -1 && Math.abs(exponent) === Infinity)) return 1;
  // In these cases the result is 0, infinite or NaN, and JavaScript agrees with C.
  if (base === 0 || !Number.isFinite(base) || !Number.isFinite(exponent)) return base ** exponent;
  if (base > 0) return positivePower(base, exponent);
  if (!Number.isInteger(exponent)) return NaN;
  return (exponent % 2 === 0 ? 1 : -1) * power(-base, exponent);
}

function positivePower(base: number, exponent: number): number {
  noteProgress();
  if (base === 2 && Number.isInteger(exponent) && Math.abs(exponent) <= -EXPONENT_MIN) return twoTo(exponent);
  if (exponent === 2) return base * base;
  if (exponent === 0.5) return Math.sqrt(base);
  if (isMultipliedOut(base, exponent)) {
    const whole = multipliedOut(base, Math.abs(exponent));
    return exponent > 0 ? whole[0] : quotient(ONE, whole)[0];
  }
  const logarithm = logarithmOf(base);
  const roughly = logarithm[0] * exponent;
  if (Math.abs(roughly) > LOG_MAX) return roughly > 0 ? Infinity : 0;
  return exponentialOf(product(logarithm, [exponent, 0]));
}

const isMultipliedOut = (base: number, exponent: number): boolean =>
  Number.isInteger(exponent) && Math.abs(exponent) <= FACTORS_MAX && base >= FACTOR_MIN && base <= FACTOR_MAX;

function multipliedOut(base: number, count: number): Wide {
  let result = ONE;
  for (let bit = 1 << (31 - Math.clz32(count)); bit > 0; bit >>= 1) {
    result = product(result, result);
    if ((count & bit) !== 0) result = product(result, [base, 0]);
  }
  return result;
}

/** ln(m · 2^n) = n · ln 2 + 2 (s + s³/3 + s⁵/5 + …), with s = (m - 1) / (m + 1). */
function logarithmOf(value: number): Wide {
  const twos = Math.round(Math.log2(value));
  const near = scaled(value, -twos);
  const ratio = quotient([near - 1, 0], exactSum(near, 1));
  const square = product(ratio, ratio);
  let series: Wide = [0, 0];
  for (const factor of LOG_FACTORS) series = sum(product(series, square), factor);
  return sum(product(LN2, [twos, 0]), product(series, ratio));
}

/** e^(n · ln 2 + r) = 2^n (1 + r + r²/2 + …) */
function exponentialOf(value: Wide): number {
  const twos = Math.round(value[0] / Math.LN2);
  const rest = sum(value, product(LN2, [-twos, 0]));
  let series: Wide = [0, 0];
  for (const factor of EXP_FACTORS) series = sum(product(series, rest), factor);
  // Subnormal results have fewer bits. Adding and subtracting the smallest normal number rounds to those bits, without
  // double rounding.
  const first = twos > EXPONENT_MIN ? 0 : scaled(1, EXPONENT_MIN - twos);
  return scaled(series[0] < first ? sum(series, [first, 0])[0] - first : series[0], twos);
}

const bits = new DataView(new ArrayBuffer(8));

function twoTo(exponent: number): number {
  bits.setUint32(0, (exponent + 1_023) << 20);
  return bits.getFloat64(0);
}

/** Multiplies by 2^twos in two steps, since 2^twos itself may not fit in a double. */
const scaled = (value: number, twos: number): number => value * twoTo(twos >> 1) * twoTo(twos - (twos >> 1));

function exactSum(a: number, b: number): Wide {
  const high = a + b;
  const ofB = high - a;
  return [high, a - (high - ofB) + (b - ofB)];
}

function sum(a: Wide, b: Wide): Wide {
  const both = exactSum(a[0], b[0]);
  return exactSum(both[0], both[1] + a[1] + b[1]);
}

/** The upper 26 bits: the product of two such halves is exact. */
function upperHalfOf(value: number): number {
  const spread = 134_217_729 * value;
  return spread - (spread - value);
}

function product(a: Wide, b: Wide): Wide {
  const high = a[0] * b[0];
  const upperA = upperHalfOf(a[0]);
  const upperB = upperHalfOf(b[0]);
  const lowerA = a[0] - upperA;
  const lowerB = b[0] - upperB;
  const lost = upperA * upperB - high + upperA * lowerB + lowerA * upperB + lowerA * lowerB;
  return exactSum(high, lost + (a[0] * b[1] + a[1] * b[0]));
}

function quotient(a: Wide, b: Wide): Wide {
  const high = a[0] / b[0];
  return exactSum(high, sum(a, product(b, [-high, 0]))[0] / b[0]);
}
