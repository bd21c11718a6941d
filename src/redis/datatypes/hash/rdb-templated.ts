/**
 * Reads hashes of Redis 8.10 whose field names are stored apart from the values: in a template of the dump file, or
 * before the values in a DUMP payload.
 */
import type { DumpInput, Reading } from '../../rdb/dump-input.ts';
import { damaged } from '../../rdb/dump-error.ts';
import { listpack } from '../../rdb/packed/listpack.ts';
import { nonsense, readLength, readString } from '../../rdb/strings.ts';
import { checkFields, NAMES_BYTES_MAX, Templates } from '../../rdb/templates.ts';
import { type Encodings, packed, text } from '../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../rdb/values/items.ts';

const NAMES_IN_LISTPACK = 0;
const NAMES_COUNTED = 1;

function* ownNames(bytes: DumpInput): Reading<readonly Buffer[]> {
  const form = yield* readLength(bytes);
  if (form === NAMES_COUNTED) return yield* new Templates().names(bytes);
  const string = form === NAMES_IN_LISTPACK ? yield* readString(bytes, NAMES_BYTES_MAX) : undefined;
  const names: Buffer[] = [];
  if (Buffer.isBuffer(string) && listpack(string, (name) => checkFields(names.push(Buffer.from(name)))))
    return names;
  throw nonsense(bytes);
}

function* plainValues(bytes: DumpInput, items: ItemCollector, names: readonly Buffer[]): Reading<void> {
  for (const name of names) {
    items.add(name);
    yield* text(bytes, items);
  }
}

/** Reads the values from a listpack whose first element is the id of the template. */
function* packedValues(
  bytes: DumpInput,
  items: ItemCollector,
  namesOf: (id: number) => readonly Buffer[],
): Reading<void> {
  const found: Buffer[] = [];
  yield* packed(listpack, () => (item) => checkFields(found.push(item) - 1))(bytes, items);
  if (items.isOver) return;
  const [id, ...values] = found;
  const names = namesOf(Number(id?.toString()));
  if (names.length !== values.length)
    throw damaged(`is damaged: the hash that ends at byte ${bytes.place} does not fit its template`);
  for (const item of names.flatMap((name, at) => [name, ...values.slice(at, at + 1)])) items.add(item);
}

export const templatedReaders: Encodings = [
  [
    29,
    function* readOwnPacked(bytes, items) {
      const names = yield* ownNames(bytes);
      yield* packedValues(bytes, items, () => names);
    },
  ],
  [30, (bytes, items) => packedValues(bytes, items, (id) => items.templates.namesOf(id))],
  [
    31,
    function* readOwn(bytes, items) {
      yield* plainValues(bytes, items, yield* ownNames(bytes));
    },
  ],
  [
    32,
    function* readShared(bytes, items) {
      yield* plainValues(bytes, items, items.templates.namesOf(yield* readLength(bytes)));
    },
  ],
];
