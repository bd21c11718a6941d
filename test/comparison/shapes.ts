/**
 * What members, keys and scores look like, and how many there are.
 *
 * A text has one character for each byte. Elements are numbered, and a shape gives each number its text.
 */
import type { Dice } from './dice.ts';

export interface Shape {
  readonly name: string;
  /** Of a text, on average and at most, among the first `count`. */
  readonly bytes: (count: number) => number;
  readonly text: (number: number) => string;
  readonly hasZeroBytes?: boolean;
}

/** Around what a listpack takes, half a page, a page, a key of LMDB, a record, and lengths of 14 bits; and far above. */
const LENGTHS = [
  20, 63, 64, 65, 127, 128, 250, 340, 400, 500, 512, 600, 1_010, 1_024, 1_100, 1_978, 4_090, 4_097, 16_384,
];
const LONG_VALUES = [65_536, 100_000, 1 << 20];
export const KEY_BYTES_MAX = 65_536;

const DIGITS = 7;
const digitsOf = (number: number): string => `${number}`.padStart(DIGITS, '0');
const fillerOf = (length: number): string =>
  'https://example.org/a/'.padEnd(length, 'path/').slice(0, length);

const short: Shape = { name: 'short', bytes: () => 8, text: (number) => (number === 0 ? '' : `m${number}`) };

const binary: Shape = {
  name: 'binary',
  bytes: () => 8,
  hasZeroBytes: true,
  text: (number) => [...number.toString(5)].map((digit) => '\0\xff\r\n\x80'[Number(digit)]).join(''),
};

/** Redis keeps them in 16, 32 or 64 bits. */
const integers = (step: bigint): Shape => ({
  name: `integers, ${step} apart`,
  bytes: () => `${step}`.length + DIGITS,
  text: (number) => `${BigInt(number % 2 === 0 ? number : -number) * step}`,
});

function alike(length: number, where: 'beginning' | 'end'): Shape {
  const filler = fillerOf(length - DIGITS);
  return {
    name: `${length} bytes with the same ${where}`,
    bytes: () => length,
    text: (number) => (where === 'beginning' ? filler + digitsOf(number) : digitsOf(number) + filler),
  };
}

/** They differ first in the middle, and then again at the end. */
function inGroups(length: number): Shape {
  const half = fillerOf(Math.floor((length - DIGITS - 1) / 2));
  return {
    name: `${length} bytes in groups`,
    bytes: () => length,
    text: (number) => `${half}${number % 7}${half}${digitsOf(number)}`,
  };
}

function nested(length: number): Shape {
  const filler = fillerOf(Math.min(length, 20_000) - DIGITS);
  return {
    name: `each the beginning of the next, from ${filler.length} bytes`,
    bytes: (count) => filler.length + count,
    text: (number) => filler + 'a'.repeat(number),
  };
}

/** One in `every` is of the rare shape. That is not among the first few, which commands name more often. */
const mixed = (usual: Shape, rare: Shape, every: number): Shape => ({
  name: `${usual.name}, but one in ${every} ${rare.name}`,
  bytes: (count) => usual.bytes(count) + Math.ceil(rare.bytes(count) / Math.min(count, every)),
  text: (number) => (number % every === 5 % every ? rare : usual).text(number),
});

function shapeOf(dice: Dice, lengths: readonly number[]): Shape {
  const length = dice.pick(lengths);
  const step = dice.pick([1n, 1n, 70_001n, 1_000_000_000_003n]);
  return dice.pick([
    short,
    short,
    binary,
    integers(step),
    alike(length, 'beginning'),
    alike(length, 'beginning'),
    alike(length, 'end'),
    inGroups(length),
    nested(length),
    mixed(dice.pick([short, integers(step)]), alike(length, 'beginning'), dice.pick([2, 10, 500])),
  ]);
}

export const textShapeOf = (dice: Dice): Shape => shapeOf(dice, [...LENGTHS, ...LONG_VALUES]);
export const keyShapeOf = (dice: Dice): Shape => shapeOf(dice, [...LENGTHS, 1_023, 1_025, KEY_BYTES_MAX]);

export interface Scoring {
  readonly name: string;
  /** Sums of them are exact, in whatever order. */
  readonly score: (number: number) => string;
}

/** Ranges by name mean something only among equal scores. These stay equal when they are added up. */
export const ALL_ZERO: Scoring = { name: 'all 0', score: () => '0' };

export const scoringOf = (dice: Dice): Scoring =>
  dice.pick<Scoring>([
    ALL_ZERO,
    ALL_ZERO,
    { name: 'all equal', score: () => '1700000000' },
    { name: 'rising', score: (number) => `${number}` },
    { name: 'falling, a hundred equal', score: (number) => `${-Math.floor(number / 100)}` },
    { name: 'scattered', score: (number) => `${((number * 7_919) % 10_007) / 4 - 1_000}` },
    { name: 'few, and infinite', score: (number) => ['-inf', '-1.5', '0', '2', 'inf'][number % 5] ?? '' },
  ]);

/** A number of elements: next to one at which Redis or Piazza keeps or answers them otherwise, or anywhere. */
export function sizeOf(dice: Dice, elementBytes: number): number {
  const near = (...edges: readonly number[]): number =>
    Math.max(1, Math.round(dice.pick(edges)) + dice.below(5) - 2);
  if (dice.oneIn(25)) return near(32_768, 65_536, 65_536, 131_072, 131_072, 140_000, 300_000);
  if (dice.oneIn(4)) return dice.upTo(20_000);
  const filling = [1_024, 4_096, 65_536].map((bytes) => Math.min(bytes / elementBytes, 4_096));
  return near(3, 64, 128, 256, 512, 1_024, 2_048, 4_096, ...filling);
}
