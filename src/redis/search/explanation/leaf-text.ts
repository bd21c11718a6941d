/** The texts of FT.EXPLAIN for the nodes of a query that take a single line. */
import { fixed, general, infinite } from '../../../common/libc/numbers.ts';
import type { GeoRadius, Nearest, NumericRange, Query, VectorRange } from '../query/query.ts';

export function leafTextOf(node: Query): string {
  if ('text' in node) return PATTERNS[node.kind](node.text);
  if ('vector' in node) return `VECTOR {${vectorTextOf(node)}}`;
  if (node.kind === 'numeric') return numericTextOf(node);
  if (node.kind === 'geo') return geoTextOf(node);
  if (node.kind === 'missing') return `ISMISSING{${node.field.name}}`;
  // RediSearch lists its internal numbers of the documents here.
  if (node.kind === 'keys') return 'IDS {}';
  return node.kind === 'all' ? '<WILDCARD>' : '<empty>';
}

const PATTERNS = {
  term: (text: string) => text,
  prefix: (text: string) => `PREFIX{${text}*}`,
  suffix: (text: string) => `SUFFIX{*${text}}`,
  infix: (text: string) => `INFIX{*${text}*}`,
  wildcard: (text: string) => `WILDCARD{${text.replace(/\\(.)/gs, '$1')}}`,
  fuzzy: (text: string) => `FUZZY{${text}}`,
};

const decimalOf = (value: number): string => (Number.isFinite(value) ? fixed(value, 6) : infinite(value));

function numericTextOf({ field, min, max, includesMin, includesMax }: NumericRange): string {
  const [above, below] = [includesMin, includesMax].map((isIncluded) => (isIncluded ? '<=' : '<'));
  return `NUMERIC {${decimalOf(min)} ${above} @${field.name} ${below} ${decimalOf(max)}}`;
}

const geoTextOf = ({ field, longitude, latitude, radius, unit }: GeoRadius): string =>
  `GEO ${field.name}:{${decimalOf(longitude)},${decimalOf(latitude)} --> ${decimalOf(radius)} ${unit.toLowerCase()}}`;

export function vectorTextOf(node: Nearest | VectorRange): string {
  const { field, distanceName, written } = node;
  const extent =
    node.kind === 'nearest'
      ? `K=${node.count} nearest vectors to`
      : `Vectors that are within ${general(node.radius, 6)} distance radius from`;
  return [
    `${extent} \`$${written?.parameter ?? ''}\` in vector index associated with field @${field.name}`,
    ...(written?.options ?? []).map(({ name, value }) => `${name} = ${value}`),
    ...(distanceName === undefined ? [] : [`yields distance as \`${distanceName}\``]),
  ].join(', ');
}
