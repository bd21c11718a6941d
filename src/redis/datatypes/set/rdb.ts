/** The RDB encodings of sets. */
import { intset } from '../../rdb/packed/intset.ts';
import { listpack } from '../../rdb/packed/listpack.ts';
import { type Encodings, packed, texts } from '../../rdb/values/encoding.ts';
import { TEXTS } from '../../keyspace/record.ts';
import { plainWriter } from '../../rdb/plain.ts';
import type { RdbForm } from '../descriptor.ts';

const readers: Encodings = [
  [2, texts(1)],
  [11, packed(intset)],
  // Used since Redis 7.2.
  [20, packed(listpack)],
];

export const setRdb: RdbForm = {
  readers: { redis: readers, valkey: readers },
  writer: plainWriter(2, TEXTS),
};
