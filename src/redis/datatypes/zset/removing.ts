/** The commands that take members out of sorted sets. */
import { key } from '../../../common/ids.ts';
import { flat } from '../../../common/util/add-to.ts';
import { Failure, NO_LIST, type Reply } from '../../../common/reply.ts';
import { syntaxError } from '../../resp/errors.ts';
import { type EventNamer, type Row, write } from '../row.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { countOf, notPositive } from '../../resp/parse/count.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument } from '../../keyspace/data.ts';
import { replyOf, rowOf, setOf } from './replies.ts';
import { type By, rangeOf } from './ranges.ts';
import { type Scored, SortedSet } from './sorted-set.ts';
import { multiPopOf } from '../../resp/parse/multi-pop.ts';

const ENDS = ['min', 'max'] as const;

const zrem: Write = (args, writeSet) => {
  const set = setOf(args, writeSet);
  return args.slice(2).filter((member) => set.delete(member)).length;
};

const rangeRemover =
  (by: By): Write =>
  (args, writeSet) => {
    const range = rangeOf(by, argument(args, 2), argument(args, 3));
    if (range instanceof Failure) return range;
    const set = setOf(args, writeSet);
    const { from, to } = range(set);
    set.remove(from, to);
    return to - from;
  };

/** Pops the lowest members in ascending order, or with `isMax` the highest in descending order. */
function popped(set: SortedSet, count: number, isMax: boolean): readonly Scored[] {
  const { size } = set;
  return isMax ? set.take(Math.max(0, size - count), size).toReversed() : set.take(0, Math.min(count, size));
}

/** `ZPOPMIN key [count]` */
const popper =
  (isMax: boolean): Write =>
  (args, writeSet) => {
    const [, , count, ...more] = args;
    if (more.length > 0) return syntaxError;
    const wanted = count === undefined ? 1 : countOf(count, 0);
    if (wanted === undefined) return notPositive;
    const members = popped(setOf(args, writeSet), wanted, isMax);
    // Without a count, the member and its score are in one list, also in RESP3.
    return count === undefined ? flat<Reply>(members.map(rowOf)) : replyOf(members, true);
  };

/** `ZMPOP number key … MIN | MAX [COUNT count]`: pops from the first of these keys that has members. */
export const zmpop: Write = (args, writeSet) => {
  const popping = multiPopOf(args, ENDS);
  if (popping instanceof Failure) return popping;
  const { names, end, count } = popping;
  for (const name of names) {
    const set = writeSet.open(key(name), SortedSet);
    if (set.size > 0) return [name, popped(set, count, end === 'max').map(rowOf)];
  }
  return NO_LIST;
};

export const zmpopEvent: EventNamer = (args) =>
  isKeyword(argument(args, 2 + Number(args[1])), 'max') ? 'zpopmax' : 'zpopmin';

export const sortedSetRemoving: readonly Row[] = [
  write('zrem', zrem, 'Remove members of a sorted set', { event: 'zrem' }),
  write('zremrangebyrank', rangeRemover('rank'), 'Remove members whose ranks are in a range', {
    event: 'zremrangebyrank',
  }),
  write('zremrangebyscore', rangeRemover('score'), 'Remove members whose scores are in a range', {
    event: 'zremrangebyscore',
  }),
  write('zremrangebylex', rangeRemover('member'), 'Remove members whose names are in a range', {
    event: 'zremrangebylex',
  }),
  write('zpopmin', popper(false), 'Pop the members with the lowest scores', {
    event: 'zpopmin',
    takes: true,
    shaped: true,
  }),
  write('zpopmax', popper(true), 'Pop the members with the highest scores', {
    event: 'zpopmax',
    takes: true,
    shaped: true,
  }),
  write('zmpop', zmpop, 'Pop members of the first non-empty sorted set', {
    event: zmpopEvent,
    takes: true,
    shaped: true,
  }),
];
