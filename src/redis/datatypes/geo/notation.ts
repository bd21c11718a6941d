/** How points, lengths and units are written in commands and in replies. */
import { Double, Failure, type Reply } from '../../../common/reply.ts';
import { notAFloat } from '../../resp/errors.ts';
import type { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { fixed, infinite } from '../../../common/libc/numbers.ts';
import { isOnMap, type Point } from './geohash.ts';

const badUnit = new Failure('ERR unsupported unit provided. please use M, KM, FT, MI');

const METRES: ReadonlyMap<string, number> = new Map([
  ['m', 1],
  ['km', 1_000],
  ['ft', 0.3048],
  ['mi', 1_609.34],
]);

export const nextDouble = (parser: ArgumentParser, invalid = notAFloat): number =>
  parser.check(doubleOf(parser.bytes()) ?? invalid) ?? 0;

/** Parses a unit, and returns its length in metres. */
export const nextUnit = (parser: ArgumentParser): number =>
  parser.check(METRES.get(parser.text().toLowerCase()) ?? badUnit) ?? 1;

const shown = (degrees: number): string => (Number.isFinite(degrees) ? fixed(degrees, 6) : infinite(degrees));

export function nextPoint(parser: ArgumentParser): Point {
  const longitude = nextDouble(parser);
  const latitude = nextDouble(parser);
  const point = { longitude, latitude };
  if (!isOnMap(point))
    parser.fail(new Failure(`ERR invalid longitude,latitude pair ${shown(longitude)},${shown(latitude)}`));
  return point;
}

/** Formats a coordinate as Valkey does: 17 decimals, without trailing zeros. */
const coordinateOf = (degrees: number): Double =>
  new Double(degrees, fixed(degrees, 17).replace(/\.?0+$/, ''));

export const pointReply = ({ longitude, latitude }: Point): Reply => [
  coordinateOf(longitude),
  coordinateOf(latitude),
];

export const distanceReply = (distance: number): Reply => Buffer.from(distance.toFixed(4));
