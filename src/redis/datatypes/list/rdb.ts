/** The RDB encodings of lists. */
import type { DumpInput, Reading } from '../../rdb/dump-input.ts';
import { listpack } from '../../rdb/packed/listpack.ts';
import { ziplist } from '../../rdb/packed/ziplist.ts';
import { nonsense, readLength } from '../../rdb/strings.ts';
import { type Encodings, many, packed, text, texts } from '../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../rdb/values/items.ts';
import { TEXTS } from '../../keyspace/record.ts';
import { plainWriter } from '../../rdb/plain.ts';
import type { RdbForm } from '../descriptor.ts';

/** The quicklist nodes of Redis 7.0 and later: a single large element, or a listpack. */
const nodes = new Map([
  [1, text],
  [2, packed(listpack)],
]);

function* readNode(bytes: DumpInput, items: ItemCollector): Reading<void> {
  const read = nodes.get(yield* readLength(bytes));
  if (read === undefined) throw nonsense(bytes);
  yield* read(bytes, items);
}

const readers: Encodings = [
  [1, texts(1)],
  [10, packed(ziplist)],
  [14, many(packed(ziplist))],
  [18, many(readNode)],
];

export const listRdb: RdbForm = {
  readers: { redis: readers, valkey: readers },
  writer: plainWriter(1, TEXTS),
};
