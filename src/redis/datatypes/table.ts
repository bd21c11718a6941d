/** The table of collection types. Everything that differs between them is in their descriptors (`descriptor.ts`). */
import { invariant } from '../../common/invariant.ts';
import { hasTimes } from '../keyspace/record.ts';
import type { TypeDescriptor } from './descriptor.ts';
import { hashType, timedHashType } from './hash/type.ts';
import { jsonType } from './json/type.ts';
import { listType } from './list/type.ts';
import { setType } from './set/type.ts';
import { streamType } from './stream/type.ts';
import { pagedStringType } from './string/paged-type.ts';
import { sortedSetType } from './zset/type.ts';

export const COLLECTION_TYPES = [hashType, listType, setType, sortedSetType, streamType, jsonType] as const;

export type CollectionType = (typeof COLLECTION_TYPES)[number]['name'];

/** The names that TYPE returns for existing keys. */
export const TYPE_NAMES: readonly string[] = ['string', ...COLLECTION_TYPES.map(({ name }) => name)];

type Descriptor = TypeDescriptor<CollectionType>;

const byName = new Map<unknown, Descriptor>(COLLECTION_TYPES.map((type) => [type.name, type]));

/** All stored types. A long string in pages is stored like a collection, although clients see an ordinary string. */
const STORED_TYPES = [...COLLECTION_TYPES, pagedStringType];

const byCode = Array.from({ length: 256 }, (_, code) => STORED_TYPES.find((type) => type.code === code));

invariant(
  STORED_TYPES.every((type) => byCode[type.code] === type) && byName.size === COLLECTION_TYPES.length,
  'no two types share a name or a code',
);

export const isCollectionType = (word: unknown): word is CollectionType => byName.has(word);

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
