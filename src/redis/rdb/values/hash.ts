/** Hashes in a dump: fields and values in turn. */
import { listpack } from '../packed/listpack.ts';
import { ziplist } from '../packed/ziplist.ts';
import { zipmap } from '../packed/zipmap.ts';
import { type Encodings, packed, texts } from './encoding.ts';

export const hashes: Encodings = [
  [4, texts(2)],
  [9, packed(zipmap)],
  [13, packed(ziplist)],
  // From Redis 7.0.
  [16, packed(listpack)],
];
