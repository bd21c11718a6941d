/** Opens the hash or JSON document that a key holds, for indexing and for results. */
import { searchLimit } from '../errors.ts';
import { shareOfMemory } from '../../../common/memory/limits.ts';
import type { Key } from '../../../common/ids.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { type Entry, isOfType } from '../../keyspace/entry.ts';
import { isTimed } from '../../keyspace/field-times.ts';
import { packedIn } from '../../keyspace/collection-storage.ts';
import type { PackedElements } from '../../keyspace/packed.ts';
import { isLarge } from '../../keyspace/pages/large.ts';
import { type ReadView, WriteSet } from '../../keyspace/write-set.ts';
import { Hash } from '../../datatypes/hash/hash.ts';
import { withTimes } from '../../datatypes/hash/timed-hash.ts';
import { hashType } from '../../datatypes/hash/type.ts';
import { BYTES_A_STEP, jsonMeterOf, stepsFor } from '../../datatypes/json/costs.ts';
import { Document } from '../../datatypes/json/document/document.ts';
import { select } from '../../datatypes/json/path/selection.ts';
import { jsonType } from '../../datatypes/json/type.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import type { HashDocument, JsonDocument, SearchDocument } from '../document.ts';
import { pathOf } from '../paths.ts';

/** The stored entry of a key in database 0, even if the key has expired. */
export const entryAt = (name: Key, view: ReadView): Entry | undefined =>
  view.find(view.databaseMap?.storedKey(name) ?? name);

export const isOfKeyType = (entry: Entry | undefined, { keyType }: IndexSchema): entry is Entry =>
  isOfType(entry, keyType === 'HASH' ? hashType : jsonType);

/** Charges the memory for listing all fields of a hash. @throws CommandError if there is not enough. */
type Reserve = (bytes: number) => void;

/** The heap memory that one field of a hash takes on its way into a reply. */
const FIELD_BYTES = 600;

/** Each document is read through its own `WriteSet`, because a `WriteSet` caches every page that it reads. */
export function documentOf(name: Key, entry: Entry, view: ReadView, reserve?: Reserve): SearchDocument {
  if (!isOfType(entry, hashType)) return jsonOf(name, entry, new WriteSet(view));
  const isPlain = !isLarge(entry.value) && !isTimed(entry);
  return isPlain ? new PlainHash(packedIn(hashType, entry.value)) : hashOf(name, new WriteSet(view), reserve);
}

/** The common case: a hash that is stored in a single record and has no field TTLs. */
class PlainHash implements HashDocument {
  readonly kind = 'HASH';
  readonly record: PackedElements;

  constructor(record: PackedElements) {
    this.record = record;
  }

  get(field: string): Buffer | undefined {
    const place = this.record.placeOf(bytesOfText(field));
    return place < 0 ? undefined : this.record.valueAt(place);
  }

  all(): readonly Buffer[] {
    const { record } = this;
    const texts: Buffer[] = [];
    for (let place = 0; place < record.size; place += 1)
      texts.push(record.textAt(place), record.valueAt(place));
    return texts;
  }
}

function hashOf(name: Key, data: WriteSet, reserve: Reserve | undefined): HashDocument {
  const hash = withTimes(data.open(name, Hash), data);
  return {
    kind: 'HASH',
    get: (field) => hash.get(bytesOfText(field)),
    all() {
      reserve?.(hash.size * FIELD_BYTES);
      return hash.fields.slice().flat();
    },
  };
}

/**
 * The work limit for all JSON paths of one document, which are evaluated without yielding. The limit counts steps
 * rather than time, so that every replica gets the same outcome.
 */
export const STEPS_MAX = 1 << 22;

/** The cost of parsing one byte of a path, expressed in bytes of document read. */
const PARSING_COST = 2 * BYTES_A_STEP;

const TOO_MANY_VALUES = searchLimit(
  'the values that are read from one document may take a quarter of the memory, and at most 1 GiB',
);

function jsonOf(name: Key, entry: Entry, data: WriteSet): JsonDocument {
  const document = new Document(name, entry, data);
  const meter = jsonMeterOf(data, { steps: STEPS_MAX, bytes: shareOfMemory(), tooMuch: TOO_MANY_VALUES });
  return {
    kind: 'JSON',
    meter,
    text: () => document.text(),
    select(text) {
      const path = pathOf(text);
      meter.spend(stepsFor(text.length * PARSING_COST));
      return path === undefined ? [] : select(document.root, path.steps, meter);
    },
  };
}
