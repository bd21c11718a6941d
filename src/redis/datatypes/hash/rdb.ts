/** The RDB encodings of hashes, in which fields and values alternate. */
import { listpack } from '../../rdb/packed/listpack.ts';
import { ziplist } from '../../rdb/packed/ziplist.ts';
import { zipmap } from '../../rdb/packed/zipmap.ts';
import { type Encodings, packed, texts } from '../../rdb/values/encoding.ts';
import type { RdbForm } from '../descriptor.ts';
import { hashWriters } from './rdb-expiring.ts';
import { templatedReaders } from './rdb-templated.ts';

const readers: Encodings = [
  [4, texts(2)],
  [9, packed(zipmap)],
  [13, packed(ziplist)],
  // Used since Redis 7.0.
  [16, packed(listpack)],
];

export const hashRdb: RdbForm = {
  readers: { redis: [...readers, ...templatedReaders], valkey: readers },
  ...hashWriters,
};
