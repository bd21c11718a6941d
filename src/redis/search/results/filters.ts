/**
 * FILTER and GEOFILTER, the legacy syntax for numeric ranges and geo radius queries. A filter on a field of the wrong
 * type matches nothing.
 */
import { type IndexSchema, fieldNamed } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import type { Query } from '../query/query.ts';
import { METERS } from '../query/ranges.ts';
import { type Arguments, finiteIn } from './arguments.ts';

const INFINITE = { lower: /^-inf$/i, upper: /^\+?inf$/i };

export function readNumericFilter(args: Arguments, schema: IndexSchema): Query {
  if (args.remaining < 3) throw searchError('FILTER requires 3 arguments');
  const field = fieldNamed(schema, args.text('FILTER'));
  const [min, includesMin] = boundOf(args.text('FILTER'), 'lower');
  const [max, includesMax] = boundOf(args.text('FILTER'), 'upper');
  return field?.kind === 'NUMERIC'
    ? { kind: 'numeric', field, min, max, includesMin, includesMax }
    : { kind: 'none' };
}

function boundOf(arg: string, end: 'lower' | 'upper'): [value: number, isIncluded: boolean] {
  const isIncluded = !arg.startsWith('(');
  const text = isIncluded ? arg : arg.slice(1);
  if (INFINITE[end].test(text)) return [end === 'lower' ? -Infinity : Infinity, isIncluded];
  const value = finiteIn(Buffer.from(text, 'latin1'));
  if (value === undefined) throw searchError(`Bad ${end} range: ${text}`);
  return [value, isIncluded];
}

export function readGeoFilter(args: Arguments, schema: IndexSchema): Query {
  if (args.remaining < 5) throw searchError('GEOFILTER requires 5 arguments');
  const field = fieldNamed(schema, args.text('GEOFILTER'));
  const longitude = args.double('<lon>');
  const latitude = args.double('<lat>');
  const radius = args.double('<radius>');
  const unit = args.text('GEOFILTER');
  const unitMeters = METERS.get(unit.toLowerCase());
  if (unitMeters === undefined) throw searchError(`Unknown distance unit ${unit}`);
  if (Math.abs(longitude) > 180 || Math.abs(latitude) > 90) throw searchError('Invalid GeoFilter lat/lon');
  if (radius <= 0) throw searchError('Invalid GeoFilter radius');
  return field?.kind === 'GEO'
    ? { kind: 'geo', field, longitude, latitude, meters: radius * unitMeters, radius, unit }
    : { kind: 'none' };
}
