/** ZRANGE and its relatives, which read members in their order, and ZRANGESTORE. */
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { read, type Row, write } from '../row.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { shapeOf, store } from './replies.ts';
import { listed } from '../../keyspace/reply-part.ts';
import { listing } from '../listing.ts';
import { type By, rangeOf, type Stretch } from './ranges.ts';
import { SortedSet } from './sorted-set.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

const limitOfRanks = new Failure(
  'ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX',
);
const scoresOfMembers = new Failure('ERR syntax error, WITHSCORES not supported in combination with BYLEX');

/** The options that a command's name implies. If `by` or `isReversed` is undefined, the arguments may set it. */
interface Form {
  readonly by?: By;
  readonly isReversed?: boolean;
  readonly isStored?: boolean;
}

interface Options {
  by: By | undefined;
  isReversed: boolean | undefined;
  hasScores: boolean;
  offset: number;
  /** The count of LIMIT; -1 means all. */
  count: number;
}

interface Selection extends Stretch {
  readonly hasScores: boolean;
}

/** `key first last [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES]` */
function select(args: readonly Buffer[], data: Data, form: Form): Selection | Failure {
  const options = optionsOf(args.slice(3), form);
  if (options instanceof Failure) return options;
  const { by = 'rank', isReversed, hasScores } = options;
  if (options.count !== -1 && by === 'rank') return limitOfRanks;
  if (hasScores && by === 'member') return scoresOfMembers;
  const range = rangeOf(by, argument(args, 1), argument(args, 2), isReversed);
  if (range instanceof Failure) return range;
  const found = range(data.open(key(argument(args, 0)), SortedSet));
  return { hasScores, ...(by === 'rank' ? found : limited(found, options)) };
}

function optionsOf(args: readonly Buffer[], { by, isReversed, isStored }: Form): Options | Failure {
  const options: Options = { by, isReversed, hasScores: false, offset: 0, count: -1 };
  const parser = new ArgumentParser(args);
  while (parser.hasMore) {
    if (isStored !== true && parser.take('withscores')) options.hasScores = true;
    else if (parser.take('limit', 2)) [options.offset, options.count] = [parser.integer(), parser.integer()];
    // The kind of range is given once: by the command's name, or by an option.
    else if (options.isReversed === undefined && parser.take('rev')) options.isReversed = true;
    else if (options.by === undefined && parser.take('bylex')) options.by = 'member';
    else if (options.by === undefined && parser.take('byscore')) options.by = 'score';
    else parser.fail();
  }
  return parser.finish(options);
}

/** Applies LIMIT. A negative offset selects nothing, and a negative count everything from the offset on. */
function limited(found: Stretch, { offset, count }: Options): Stretch {
  const from = offset < 0 ? found.to : Math.min(found.to, found.from + offset);
  return { ...found, from, to: count < 0 ? found.to : Math.min(found.to, from + count) };
}

const reader =
  (form: Form): Read =>
  (args, data) => {
    const found = select(args.slice(1), data, form);
    return found instanceof Failure
      ? found
      : listing(found.items, data.replyPart, shapeOf(found.hasScores), found);
  };

const zrangestore: Write = (args, writeSet) => {
  const found = select(args.slice(2), writeSet, { isStored: true });
  if (found instanceof Failure) return found;
  const members = listed(found.items, undefined, found);
  return store(key(argument(args, 1)), found.isReversed ? members.toReversed() : members, writeSet);
};

const forwards = { isReversed: false };
const backwards = { isReversed: true };
const lists = { lists: true };
const shaped = { shaped: true, ...lists };

export const sortedSetSelecting: readonly Row[] = [
  read('zrange', reader({}), 'A part of a sorted set, by ranks, scores or names', shaped),
  read('zrevrange', reader({ ...backwards, by: 'rank' }), 'A part of a sorted set, from its end', shaped),
  read('zrangebyscore', reader({ ...forwards, by: 'score' }), 'Members whose scores are in a range', shaped),
  read(
    'zrevrangebyscore',
    reader({ ...backwards, by: 'score' }),
    'Members whose scores are in a range, the highest first',
    shaped,
  ),
  read('zrangebylex', reader({ ...forwards, by: 'member' }), 'Members whose names are in a range', lists),
  read(
    'zrevrangebylex',
    reader({ ...backwards, by: 'member' }),
    'Members whose names are in a range, the last first',
    lists,
  ),
  write('zrangestore', zrangestore, 'Copy a part of a sorted set to another key', {
    event: 'zrangestore',
  }),
];
