/**
 * How a sorted set is stored: as a single record while it is small, and in B+ tree pages once it is large.
 *
 *     record   f64 score, member …                    sorted by score, then by member
 *     pages    checksum and member, u64 score …
 *     index    u64 score and member …                 sort keys (`ranks.ts`), in the same order as a record
 */
import { exceeds } from '../../keyspace/encoding-limits.ts';
import type { Element, PackedElements } from '../../keyspace/packed.ts';
import { byName } from '../../keyspace/pages/names.ts';
import { SCORED_TEXTS } from '../../keyspace/record.ts';
import { doubleText } from '../../../common/libc/numbers.ts';
import type { TypeDescriptor } from '../descriptor.ts';
import { batchesOf, inStoredOrder } from '../restore-commands.ts';
import { rankOf, SCORE_BYTES, scoreAt, scoreIn } from './ranks.ts';
import { sortedSetRdb } from './rdb.ts';
import { inOrder } from './record-order.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';

function* ranksIn(record: PackedElements): Iterable<Element> {
  for (let place = 0; place < record.size; place += 1)
    yield [rankOf(scoreAt(record, place), record.textAt(place))];
}

/**
 * Formats a score. Only zero and the infinities need `doubleText`; for the rest, `String` is as exact, shorter and much
 * faster.
 */
const scoreText = (score: number): string =>
  Number.isFinite(score) && score !== 0 ? String(score) : doubleText(score);

export const sortedSetType: TypeDescriptor<'zset'> = {
  code: RECORD_CODES.zset,
  layout: SCORED_TEXTS,
  isUnique: true,
  outgrows: (size, member, { zset }) => exceeds(zset, size, member),
  inOrder,
  name: 'zset',
  keepsEmpty: false,
  encodings: ['listpack', 'skiplist'],
  pages: {
    elements: {
      width: 2,
      isSorted: true,
      elementsOf: (record) => byName(record, (place) => rankOf(scoreAt(record, place))),
    },
    index: { width: 1, isSorted: true, elementsOf: ranksIn },
    isListedByIndex: true,
    copies: 2,
    decode(page, place, texts, scores) {
      texts.push(page.textAt(place, SCORE_BYTES));
      scores.push(scoreIn(page.bytes, page.textStartAt(place)));
    },
  },
  rdb: sortedSetRdb,
  restore: {
    count: 'ZCARD',
    commands(key, { texts, scores }) {
      const elements = inStoredOrder(texts, (member, index) => [scoreText(scores[index] ?? 0), member]);
      return batchesOf('ZADD', key, elements);
    },
  },
};
