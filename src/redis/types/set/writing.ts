/** The commands that change sets member by member. Those that store a whole set are in `combining.ts`. */
import { key } from '../../../common/ids.ts';
import { Members } from '../../../common/reply.ts';
import { syntaxError } from '../../commands/errors.ts';
import { type Row, write } from '../../commands/row.ts';
import { countOf, notPositive } from '../../commands/parse/count.ts';
import { argument, type Draft, type Write } from '../../keyspace/draft.ts';
import { chosenFrom } from '../random-choice.ts';
import { MemberSet } from './member-set.ts';

const setOf = (args: readonly Buffer[], draft: Draft): MemberSet =>
  draft.open(key(argument(args, 1)), MemberSet);

const sadd: Write = (args, draft) => {
  const set = setOf(args, draft);
  return args.slice(2).filter((member) => set.add(member)).length;
};

const srem: Write = (args, draft) => {
  const set = setOf(args, draft);
  return args.slice(2).filter((member) => set.delete(member)).length;
};

/** `SMOVE source destination member` */
const smove: Write = (args, draft) => {
  const source = setOf(args, draft);
  // Redis looks at the destination only if there is a source.
  if (source.size === 0) return 0;
  const destination = draft.open(key(argument(args, 2)), MemberSet);
  const member = argument(args, 3);
  if (!source.has(member)) return 0;
  if (argument(args, 1).equals(argument(args, 2))) return 1;
  source.delete(member);
  destination.add(member);
  return 1;
};

/** `SPOP key [count]` */
const spop: Write = (args, draft) => {
  const [, , word, ...more] = args;
  if (more.length > 0) return syntaxError;
  const count = word === undefined ? 1 : countOf(word, 0);
  if (count === undefined) return notPositive;
  const set = setOf(args, draft);
  const taken = chosenFrom(set.members, count, draft.random);
  if (taken.length === set.size) set.clear();
  else for (const member of taken) set.delete(member);
  return word === undefined ? taken[0] : new Members(taken);
};

const smoveEvent = (args: readonly Buffer[], name: string): string =>
  name === key(argument(args, 1)) ? 'srem' : 'sadd';

export const setWriting: readonly Row[] = [
  write('sadd', sadd, 'Add members to a set', { event: 'sadd' }),
  write('srem', srem, 'Delete members of a set', { event: 'srem' }),
  write('smove', smove, 'Move a member from a set to another one', { event: smoveEvent }),
  write('spop', spop, 'Take random members out of a set', { event: 'spop', takes: true, shaped: true }),
];
