/** The numeric and geographic functions of expressions. */
import type { Point } from '../../../datatypes/geo/geohash.ts';
import { distanceOf } from '../../../datatypes/geo/shapes.ts';
import { EvaluationError } from '../evaluation-error.ts';
import { numberOf, type Value } from '../value.ts';
import { type Builtin, checkCount, onlyArgument } from './arguments.ts';

const PLACE_BYTES_MAX = 128;

const math =
  (name: string, compute: (value: number) => number): Builtin =>
  (args) => {
    if (args.length !== 1) throw new EvaluationError(`Invalid number of arguments for ${name}`);
    return compute(numberOf(args[0]) ?? NaN);
  };

export const NUMBER_FUNCTIONS: Readonly<Record<string, Builtin>> = {
  abs: math('fabs', Math.abs),
  ceil: math('ceil', Math.ceil),
  exp: math('exp', Math.exp),
  floor: math('floor', Math.floor),
  log: math('log', Math.log),
  log2: math('log2', Math.log2),
  sqrt: math('sqrt', Math.sqrt),
  to_number: toNumber,
  geodistance,
};

function toNumber(args: readonly Value[]): number {
  const value = onlyArgument('to_number', args);
  const number = numberOf(value);
  if (number !== undefined) return number;
  throw new EvaluationError(
    `to_number: cannot convert string '${typeof value === 'string' ? value : '(null)'}'`,
  );
}

/** The distance is in meters, with two decimals. */
function geodistance(args: readonly Value[]): number {
  checkCount('geodistance', args, 2, 4);
  const rest = [...args];
  const from = takePoint(rest);
  const to = from && takePoint(rest);
  return from && to ? Math.round(distanceOf(from, to) * 100) / 100 : NaN;
}

/** Removes a point from the front of `args`: either two numbers, or one "longitude,latitude" string. */
function takePoint(args: Value[]): Point | undefined {
  const first = args.shift();
  if (numberOf(first) !== undefined) return pointAt(first, args.shift());
  if (typeof first !== 'string') return undefined;
  if (first.length > PLACE_BYTES_MAX)
    throw new EvaluationError(`Geo string cannot be longer than ${PLACE_BYTES_MAX} bytes`);
  const at = first.search(/[ ,]/);
  const point = at < 0 ? undefined : pointAt(first.slice(0, at), first.slice(at + 1));
  if (point === undefined) throw new EvaluationError('Invalid geo string');
  return point;
}

function pointAt(east: Value | undefined, north: Value | undefined): Point | undefined {
  const longitude = numberOf(east);
  const latitude = numberOf(north);
  return longitude === undefined || latitude === undefined ? undefined : { longitude, latitude };
}
