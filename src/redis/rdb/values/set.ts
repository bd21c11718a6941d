/** Sets in a dump. */
import { intset } from '../packed/intset.ts';
import { listpack } from '../packed/listpack.ts';
import { type Encodings, packed, texts } from './encoding.ts';

export const sets: Encodings = [
  [2, texts(1)],
  [11, packed(intset)],
  // From Redis 7.2.
  [20, packed(listpack)],
];
