/** The commands that read one set. Those that compare several are in `combining.ts`. */
import { key } from '../../../common/ids.ts';
import { Failure, Members } from '../../../common/reply.ts';
import { syntaxError } from '../../commands/errors.ts';
import { read, type Row } from '../../commands/row.ts';
import { argument, type Data, type Read } from '../../keyspace/draft.ts';
import { scanOf } from '../element-scan.ts';
import { listed } from '../answer-part.ts';
import { chosenFrom, oneOf, wantedOf } from '../random-choice.ts';
import { MemberSet } from './member-set.ts';

const setOf = (args: readonly Buffer[], data: Data): MemberSet =>
  data.open(key(argument(args, 1)), MemberSet);

const smembers: Read = (args, data) => new Members(listed(setOf(args, data).members, data.answerPart));

const scard: Read = (args, data) => setOf(args, data).size;

const sismember: Read = (args, data) => (setOf(args, data).has(argument(args, 2)) ? 1 : 0);

const smismember: Read = (args, data) => {
  const set = setOf(args, data);
  return args.slice(2).map((member) => (set.has(member) ? 1 : 0));
};

const sscan: Read = (args, data) =>
  scanOf(
    args,
    () => setOf(args, data),
    (member) => [member],
  );

/** `SRANDMEMBER key [count]` */
const srandmember: Read = (args, data) => {
  const [, , count, ...more] = args;
  if (more.length > 0) return syntaxError;
  if (count === undefined) {
    const { members } = setOf(args, data);
    return members.length === 0 ? undefined : oneOf(members, data.random);
  }
  const wanted = wantedOf(count);
  return wanted instanceof Failure ? wanted : chosenFrom(setOf(args, data).members, wanted, data.random);
};

export const setReading: readonly Row[] = [
  read('smembers', smembers, 'All members of a set', { shaped: true, lists: true }),
  read('scard', scard, 'How many members a set has'),
  read('sismember', sismember, 'Whether a set has a member'),
  read('smismember', smismember, 'Which of these members a set has'),
  read('srandmember', srandmember, 'Random members of a set'),
  read('sscan', sscan, 'The members of a set that match'),
];
