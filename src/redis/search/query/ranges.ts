/**
 * Parses numeric ranges, comparisons and geo radius clauses. A clause on an unknown field, or on a field of the wrong
 * type, matches nothing unless the reader refuses it.
 */
import type { Field } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import { floatOf, numberOf, type Operand, readOperand } from './numbers.ts';
import type { Query } from './query.ts';
import type { QueryReader } from './reader.ts';
import type { Token } from './lexer.ts';

interface Bound {
  readonly value: number;
  readonly isIncluded: boolean;
}

const LOWEST: Bound = { value: -Infinity, isIncluded: true };
const HIGHEST: Bound = { value: Infinity, isIncluded: true };

export const METERS: ReadonlyMap<string, number> = new Map([
  ['m', 1],
  ['km', 1000],
  ['ft', 0.3048],
  ['mi', 1609.34],
]);

export function readComparison(reader: QueryReader, name: Token, operator: string): Query {
  const field = reader.fieldAt(name, 'NUMERIC');
  const bound = { value: numberOf(reader, readOperand(reader)), isIncluded: operator.endsWith('=') };
  const range = rangeOf(
    field,
    operator.startsWith('<') ? LOWEST : bound,
    operator.startsWith('>') ? HIGHEST : bound,
  );
  return operator === '!=' ? { kind: 'not', child: range } : range;
}

/** Reads what follows the opening bracket. */
export function readRange(reader: QueryReader, name: Token): Query {
  const first = readOperand(reader, true);
  if (!reader.isLegacy && !first.isExclusive && reader.skip(']')) {
    const bound = { value: numberOf(reader, first), isIncluded: true };
    return rangeOf(reader.fieldAt(name, 'NUMERIC'), bound, bound);
  }
  const second = readOperand(reader, true);
  if (reader.skip(']'))
    return rangeOf(
      reader.fieldAt(name, 'NUMERIC'),
      boundOf(reader, first, 'lower'),
      boundOf(reader, second, 'upper'),
    );
  if (!reader.isLegacy && (first.isExclusive || second.isExclusive)) throw reader.syntaxError();
  return readCircle(reader, reader.fieldAt(name, 'GEO'), [first, second, readOperand(reader)]);
}

function rangeOf(field: Field | undefined, min: Bound, max: Bound): Query {
  if (field?.kind !== 'NUMERIC') return { kind: 'none' };
  return {
    kind: 'numeric',
    field,
    min: min.value,
    max: max.value,
    includesMin: min.isIncluded,
    includesMax: max.isIncluded,
  };
}

function boundOf(reader: QueryReader, operand: Operand, side: 'lower' | 'upper'): Bound {
  const { token, sign, isExclusive } = operand;
  if (!token.isParameter) return { value: numberOf(reader, operand), isIncluded: !isExclusive };
  // As in RediSearch, a `(` in a parameter's value is ignored. Only a `(` in the query text makes the bound exclusive.
  const text = reader.textOf(token).replace(/^\(/, '');
  const value = floatOf(text);
  if (value === undefined || sign * value === (side === 'lower' ? Infinity : -Infinity))
    throw searchError(`Bad ${side} range: ${text}`);
  return { value: sign * value, isIncluded: !isExclusive };
}

function readCircle(
  reader: QueryReader,
  field: Field | undefined,
  [east, north, size]: readonly [Operand, Operand, Operand],
): Query {
  const unit = reader.isLegacy ? reader.expect('word') : reader.expectTerm();
  reader.expect(']');
  const longitude = numberOf(reader, east);
  const latitude = numberOf(reader, north);
  const radius = numberOf(reader, size);
  const unitName = reader.textOf(unit);
  const unitMeters = METERS.get(unitName.toLowerCase());
  if (unitMeters === undefined) throw searchError('Invalid GeoFilter unit');
  if (Math.abs(longitude) > 180 || Math.abs(latitude) > 90) throw searchError('Invalid GeoFilter lat/lon');
  if (radius <= 0) throw searchError('Invalid GeoFilter radius');
  if (field?.kind !== 'GEO') return { kind: 'none' };
  return { kind: 'geo', field, longitude, latitude, meters: radius * unitMeters, radius, unit: unitName };
}
