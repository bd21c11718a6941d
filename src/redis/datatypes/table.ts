/** The table of data types (`data-type.ts`), and the lookup of their descriptors by name or by record. */
import { invariant } from '../../common/invariant.ts';
import { hasTimes } from '../keyspace/record.ts';
import { bloomFilters } from './bloom/registration.ts';
import type { Module } from './data-type.ts';
import type { TypeDescriptor } from './descriptor.ts';
import { geoIndexes } from './geo/registration.ts';
import { hashes } from './hash/registration.ts';
import { hashType, timedHashType } from './hash/type.ts';
import { hyperLogLogs } from './hyperloglog/registration.ts';
import { jsonDocuments } from './json/registration.ts';
import { lists } from './list/registration.ts';
import { sets } from './set/registration.ts';
import { streams } from './stream/registration.ts';
import { pagedStringType } from './string/paged-type.ts';
import { strings } from './string/registration.ts';
import { suggestions } from './suggestions/registration.ts';
import { timeSeries } from './time-series/registration.ts';
import { vectorSets } from './vector-set/registration.ts';
import { sortedSets } from './zset/registration.ts';

/** A new type needs only its entry here. COMMAND and the manual list the commands in this order. */
export const DATA_TYPES = [
  strings,
  hashes,
  lists,
  sets,
  sortedSets,
  streams,
  geoIndexes,
  hyperLogLogs,
  jsonDocuments,
  bloomFilters,
  timeSeries,
  vectorSets,
  suggestions,
] as const;

export type CollectionType = NonNullable<(typeof DATA_TYPES)[number]['descriptor']>['name'];

type Descriptor = TypeDescriptor<CollectionType>;

export const COLLECTION_TYPES: readonly Descriptor[] = DATA_TYPES.flatMap(
  ({ descriptor }) => descriptor ?? [],
);

/** The Redis modules whose types are built in. */
export const TYPE_MODULES: readonly Module[] = DATA_TYPES.flatMap(({ module }) => module ?? []);

/** The names that TYPE returns for existing keys. */
export const TYPE_NAMES: readonly string[] = ['string', ...COLLECTION_TYPES.map(({ name }) => name)];

const byName = new Map<unknown, Descriptor>(COLLECTION_TYPES.map((type) => [type.name, type]));

/** All stored types. A long string in pages is stored like a collection, although clients see an ordinary string. */
const STORED_TYPES = [...COLLECTION_TYPES, pagedStringType];

const byCode = Array.from({ length: 256 }, (_, code) => STORED_TYPES.find((type) => type.code === code));

invariant(
  STORED_TYPES.every((type) => byCode[type.code] === type) && byName.size === COLLECTION_TYPES.length,
  'no two types share a name or a code',
);

export const isCollectionType = (arg: unknown): arg is CollectionType => byName.has(arg);

export const typeNamed = (name: CollectionType): Descriptor => byName.get(name) as Descriptor; // All names are mapped.

/** The descriptor of a record's type, or undefined for a type from a later version of Piazza. */
export function typeOfRecord(record: Buffer): Descriptor | typeof pagedStringType | undefined {
  const type = byCode[record[0] ?? 0];
  if (!hasTimes(record)) return type;
  return type === hashType ? timedHashType : undefined;
}

/** The descriptor for a collection with these scores. In a hash, the scores are the expiry times of its fields. */
export const typeWith = (name: CollectionType, scores: readonly number[]): Descriptor =>
  name === hashType.name && scores.length > 0 ? timedHashType : typeNamed(name);
