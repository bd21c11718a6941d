/** Reads a value of any type from a dump. Types that Piazza lacks are skipped, and reported by name. */
import { COLLECTION_TYPES, type CollectionType } from '../datatypes/table.ts';
import type { DumpInput, Reading } from '../rdb/dump-input.ts';
import { damaged } from '../rdb/dump-error.ts';
import type { Family } from '../rdb/header.ts';
import { nonsense, readExactLength, readString } from '../rdb/strings.ts';
import type { Templates } from '../rdb/templates.ts';
import { arrays } from '../rdb/values/array.ts';
import type { Encodings, Read, Skip } from '../rdb/values/encoding.ts';
import { timedHashType } from '../datatypes/hash/type.ts';
import type { EncodingLimits } from '../keyspace/encoding-limits.ts';
import { withoutExpired } from '../keyspace/field-times.ts';
import { stamp } from '../../common/time.ts';
import { FLAWS, ItemCollector } from '../rdb/values/items.ts';
import { MODULE_VALUE, skipParts } from '../rdb/values/module.ts';
import type { TypeDescriptor } from '../datatypes/descriptor.ts';
import { partsOfString } from '../datatypes/string/paged-type.ts';

const LACKING = ['module value', 'array', 'value of a later format', ...FLAWS] as const;

/** The kinds of values that Piazza cannot store. */
export type LackingType = (typeof LACKING)[number];

export const isLacking = (type: string): type is LackingType => LACKING.some((one) => one === type);

export interface DumpValue {
  readonly type: 'string' | CollectionType | LackingType;
  /**
   * A string, or the record of a collection (`keyspace/record.ts`). Undefined for a value that was skipped, or is too
   * large for Piazza.
   */
  readonly value: Buffer | undefined;
  readonly isCollection: boolean;
}

const STRING = 0;

/** Maps each type number of a dump to its type and reader. */
const byNumber = <Type, Way>(
  ...types: readonly (readonly [Type, Encodings<Way>])[]
): ReadonlyMap<number, readonly [Type, Way]> =>
  new Map(types.flatMap(([type, readers]) => readers.map(([number, way]) => [number, [type, way]] as const)));

type Descriptor = TypeDescriptor<CollectionType>;

const collectionsOf = (family: Family): ReadonlyMap<number, readonly [Descriptor, Read]> =>
  byNumber<Descriptor, Read>(
    ...[...COLLECTION_TYPES, timedHashType].map((type) => [type, type.rdb.readers[family]] as const),
  );

const collections = { redis: collectionsOf('redis'), valkey: collectionsOf('valkey') };

const ofModules: ReadonlyMap<bigint, readonly [Descriptor, Read]> = new Map(
  COLLECTION_TYPES.flatMap((type: Descriptor) =>
    Array.from(type.rdb.moduleReaders ?? [], ([id, read]) => [id, [type, read]] as const),
  ),
);

const others = {
  redis: byNumber<LackingType, Skip>(['array', arrays]),
  valkey: byNumber<LackingType, Skip>(),
};

export const isType = (number: number, family: Family): boolean =>
  number === STRING ||
  number === MODULE_VALUE ||
  collections[family].has(number) ||
  others[family].has(number);

export interface Limits {
  readonly family: Family;
  readonly templates?: Templates;
  /** The maximum size of a string or a record. */
  readonly bytesMax: number;
  /** The maximum size of one element, field or value in a collection. Defaults to `bytesMax`. */
  readonly textBytesMax?: number;
  /** The maximum size of a string value. A string above `bytesMax` is delivered in parts, like a collection. */
  readonly stringBytesMax?: number;
  /**
   * The maximum number of strings in a record. A larger collection is passed to `take` in parts. Without `take`, it is
   * rejected as too large.
   */
  readonly textsMax?: number;
  readonly take?: (part: DumpValue) => void;
  readonly encodingLimits?: EncodingLimits;
}

/**
 * Reads a value whose type number is `number`. Returns undefined for an empty collection. Some versions of Redis wrote
 * empty collections to dumps, and all versions skip them when loading.
 */
export function* readValue(number: number, bytes: DumpInput, limits: Limits): Reading<DumpValue | undefined> {
  const collection = collections[limits.family].get(number);
  if (collection !== undefined) return yield* readCollection(collection, bytes, limits);
  if (number === MODULE_VALUE) return yield* readModuleValue(bytes, limits);
  const other = others[limits.family].get(number);
  if (other !== undefined) {
    const [type, read] = other;
    yield* read(bytes);
    return { type, value: undefined, isCollection: false };
  }
  if (number !== STRING) throw nonsense(bytes);
  const string = yield* readString(bytes, limits.stringBytesMax ?? limits.bytesMax);
  if (!Buffer.isBuffer(string)) return { type: 'string', value: undefined, isCollection: false };
  if (string.length <= limits.bytesMax) return { type: 'string', value: string, isCollection: false };
  const parts = partsOfString(string).map(
    (value) => ({ type: 'string', value, isCollection: true }) as const,
  );
  for (const part of parts.slice(0, -1)) limits.take?.(part);
  return parts.at(-1);
}

function* readModuleValue(bytes: DumpInput, limits: Limits): Reading<DumpValue | undefined> {
  const collection = ofModules.get(yield* readExactLength(bytes));
  if (collection !== undefined) return yield* readCollection(collection, bytes, limits);
  yield* skipParts(bytes);
  return { type: 'module value', value: undefined, isCollection: false };
}

function* readCollection(
  [descriptor, read]: readonly [Descriptor, Read],
  bytes: DumpInput,
  { bytesMax, textBytesMax = bytesMax, textsMax = Infinity, take, templates, encodingLimits }: Limits,
): Reading<DumpValue | undefined> {
  const type = descriptor.name;
  const valueOf = (record: Buffer | string): DumpValue => {
    // Normalize hashes: Redis keeps using the encoding with expiry times even when no field has one any more.
    if (typeof record !== 'string')
      return { type, value: withoutExpired(record, stamp(0)), isCollection: true };
    throw damaged(`is damaged: the ${type} that ends at byte ${bytes.place} has ${record}`);
  };
  const parts = take && { textsMax, take: (record: Buffer | string) => take(valueOf(record)) };
  const items = new ItemCollector(descriptor, bytesMax, parts);
  items.textBytesMax = textBytesMax;
  items.countMax = textsMax;
  items.templates = templates ?? items.templates;
  items.encodingLimits = encodingLimits ?? items.encodingLimits;
  yield* read(bytes, items);
  if (items.isOver) return givenUp(type, items);
  return items.count === 0 && !descriptor.keepsEmpty ? undefined : valueOf(items.toRecord());
}

const givenUp = (type: CollectionType, { flaw }: ItemCollector): DumpValue => ({
  type: flaw ?? type,
  value: undefined,
  isCollection: flaw === undefined,
});
