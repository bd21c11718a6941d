/** Sets in a dump. */
import { intset } from '../../rdb/packed/intset.ts';
import { listpack } from '../../rdb/packed/listpack.ts';
import { type Encodings, packed, texts } from '../../rdb/values/encoding.ts';

export const sets: Encodings = [
  [2, texts(1)],
  [11, packed(intset)],
  // From Redis 7.2.
  [20, packed(listpack)],
];
