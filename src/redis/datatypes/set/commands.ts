/** The commands on sets. Unions, intersections and differences are in `combining.ts`. */
import { key } from '../../../common/ids.ts';
import { Failure, Members } from '../../../common/reply.ts';
import { syntaxError } from '../../resp/errors.ts';
import { read, type Row, write } from '../row.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { scanOf } from '../element-scan.ts';
import { listing, type Shape, writeName } from '../listing.ts';
import { chosenFrom, oneOf, wantedOf } from '../random-choice.ts';
import { MemberSet } from './member-set.ts';
import { countOf, notPositive } from '../../resp/parse/count.ts';
import { setCombining } from './combining.ts';

const setOf = (args: readonly Buffer[], data: Data): MemberSet =>
  data.open(key(argument(args, 1)), MemberSet);

const asSet: Shape<Buffer> = {
  replyOf: (members) => new Members(members),
  writeHeader: ({ writer, protocol }, count) => writer.writeHeader(protocol === 3 ? '~' : '*', count),
  writeElement: writeName,
};

const smembers: Read = (args, data) => listing(setOf(args, data).listed, data.replyPart, asSet);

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
  return wanted instanceof Failure ? wanted : chosenFrom(setOf(args, data).listed, wanted, data.random);
};

const sadd: Write = (args, writeSet) => {
  const set = setOf(args, writeSet);
  set.expect(args.length - 2, argument(args, 2));
  return args.slice(2).filter((member) => set.add(member)).length;
};

const srem: Write = (args, writeSet) => {
  const set = setOf(args, writeSet);
  return args.slice(2).filter((member) => set.delete(member)).length;
};

/** `SMOVE source destination member` */
const smove: Write = (args, writeSet) => {
  const source = setOf(args, writeSet);
  // Redis checks the destination's type only if the source exists.
  if (source.size === 0) return 0;
  const destination = writeSet.open(key(argument(args, 2)), MemberSet);
  const member = argument(args, 3);
  if (!source.has(member)) return 0;
  if (argument(args, 1).equals(argument(args, 2))) return 1;
  source.delete(member);
  if (destination.size === 0) destination.expect(1, member);
  destination.add(member);
  return 1;
};

/** `SPOP key [count]` */
const spop: Write = (args, writeSet) => {
  const [, , arg, ...more] = args;
  if (more.length > 0) return syntaxError;
  const count = arg === undefined ? 1 : countOf(arg, 0);
  if (count === undefined) return notPositive;
  const set = setOf(args, writeSet);
  const taken = chosenFrom(count === 1 ? set.members : set.listed, count, writeSet.random);
  if (taken.length === set.size) set.clear();
  else for (const member of taken) set.delete(member);
  return arg === undefined ? taken[0] : new Members(taken);
};

const smoveEvent = (args: readonly Buffer[], name: string): string =>
  name === key(argument(args, 1)) ? 'srem' : 'sadd';

export const setCommands: readonly Row[] = [
  write('sadd', sadd, 'Add members to a set', { event: 'sadd' }),
  write('srem', srem, 'Delete members of a set', { event: 'srem' }),
  write('smove', smove, 'Move a member from a set to another one', { event: smoveEvent }),
  write('spop', spop, 'Pop random members of a set', { event: 'spop', takes: true, shaped: true }),
  read('smembers', smembers, 'All members of a set', { shaped: true, lists: true }),
  read('scard', scard, 'How many members a set has'),
  read('sismember', sismember, 'Whether a set has a member'),
  read('smismember', smismember, 'Which of these members a set has'),
  read('srandmember', srandmember, 'Random members of a set'),
  read('sscan', sscan, 'Iterate over the members of a set with a cursor'),
  ...setCombining,
];
