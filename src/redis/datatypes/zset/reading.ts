/** The commands that look at members of a sorted set, or count them. */
import { Failure, NO_LIST } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { doubleText } from '../../../common/libc/numbers.ts';
import { syntaxError, wrongArity } from '../../resp/errors.ts';
import { read, type Row } from '../row.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { scanOf } from '../element-scan.ts';
import { chosenFrom, fitsTwice, oneOf, outOfRange, wantedOf } from '../random-choice.ts';
import { replyOf, scoreReply, setOf } from './replies.ts';
import { type By, rangeOf } from './ranges.ts';

const zcard: Read = (args, data) => setOf(args, data).size;

const zscore: Read = (args, data) => scoreReply(setOf(args, data).scoreOf(argument(args, 2)));

const zmscore: Read = (args, data) => {
  const set = setOf(args, data);
  return args.slice(2).map((member) => scoreReply(set.scoreOf(member)));
};

/** `ZRANK key member [WITHSCORE]` */
const ranker =
  (name: 'zrank' | 'zrevrank'): Read =>
  (args, data) => {
    const [, , member = EMPTY, arg, more] = args;
    if (more !== undefined) return wrongArity(name);
    if (arg !== undefined && !isKeyword(arg, 'withscore')) return syntaxError;
    const set = setOf(args, data);
    const fromLowest = set.rankOf(member);
    if (fromLowest === undefined) return arg && NO_LIST;
    const rank = name === 'zrank' ? fromLowest : set.size - 1 - fromLowest;
    return arg === undefined ? rank : [rank, scoreReply(set.scoreOf(member))];
  };

const counter =
  (by: By): Read =>
  (args, data) => {
    const range = rangeOf(by, argument(args, 2), argument(args, 3));
    if (range instanceof Failure) return range;
    const { from, to } = range(setOf(args, data));
    return to - from;
  };

/** `ZRANDMEMBER key [count [WITHSCORES]]` */
const zrandmember: Read = (args, data) => {
  const [, , count, arg, ...more] = args;
  if (count === undefined) {
    const { members } = setOf(args, data);
    return members.length === 0 ? undefined : oneOf(members, data.random).member;
  }
  const wanted = wantedOf(count);
  if (wanted instanceof Failure) return wanted;
  if (more.length > 0 || (arg !== undefined && !isKeyword(arg, 'withscores'))) return syntaxError;
  if (arg !== undefined && !fitsTwice(wanted)) return outOfRange;
  const { members } = setOf(args, data);
  const chosen = chosenFrom(members, wanted, data.random);
  // When all members are asked for, Redis returns them by descending score.
  return replyOf(wanted >= members.length ? chosen.toReversed() : chosen, arg !== undefined);
};

/** ZSCAN returns scores as strings, even in RESP3. */
const zscan: Read = (args, data) =>
  scanOf(
    args,
    () => setOf(args, data),
    ({ member, score }) => [member, Buffer.from(doubleText(score))],
  );

const shaped = { shaped: true };

export const sortedSetReading: readonly Row[] = [
  read('zcard', zcard, 'How many members a sorted set has'),
  read('zscore', zscore, 'The score of a member', shaped),
  read('zmscore', zmscore, 'The scores of several members', shaped),
  read('zrank', ranker('zrank'), 'The rank of a member, from the lowest score', shaped),
  read('zrevrank', ranker('zrevrank'), 'The rank of a member, from the highest score', shaped),
  read('zcount', counter('score'), 'How many members have a score in a range'),
  read('zlexcount', counter('member'), 'How many members have a name in a range'),
  read('zrandmember', zrandmember, 'Random members of a sorted set', shaped),
  read('zscan', zscan, 'Iterate over the members of a sorted set with a cursor'),
];
