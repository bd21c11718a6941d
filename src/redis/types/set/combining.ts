/** Differences, intersections and unions of sets, to read or to store them. */
import { key } from '../../../common/ids.ts';
import { Failure, Members } from '../../../common/reply.ts';
import { read, type Row, write } from '../../commands/row.ts';
import { countOf, noKeys } from '../../commands/parse/count.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { Distinct } from '../distinct.ts';
import { Gathering } from '../gathering.ts';
import { collectionOfMembers, MemberSet } from './member-set.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

const tooManyKeys = new Failure("ERR Number of keys can't be greater than number of args");
const negativeLimit = new Failure("ERR LIMIT can't be negative");

/** Each member of the result comes once. */
type Combination = (sets: readonly MemberSet[]) => readonly Buffer[];

/** Shows the members of a result, until `goesOn` returns false. It goes through one set, and asks the others. */
type Search = (sets: readonly MemberSet[], goesOn: (member: Buffer) => boolean) => void;

const eachOnlyInFirst: Search = ([first, ...others], goesOn) =>
  first?.members.every((member) => others.some((set) => set.has(member)) || goesOn(member));

const eachInAll: Search = (sets, goesOn) => {
  const [smallest, ...others] = sets.toSorted((one, other) => one.size - other.size);
  smallest?.members.every((member) => !others.every((set) => set.has(member)) || goesOn(member));
};

const gathering =
  (search: Search): Combination =>
  (sets) => {
    const found: Buffer[] = [];
    const gathered = new Gathering();
    search(sets, (member) => {
      gathered.add(member.length, 1);
      found.push(member);
      return true;
    });
    return found;
  };

const difference = gathering(eachOnlyInFirst);

const intersection = gathering(eachInAll);

const union: Combination = (sets) => {
  const distinct = new Distinct(sets);
  for (const { members } of sets) members.every((member) => distinct.add(member) >= 0);
  return distinct.members;
};

const setsOf = (names: readonly Buffer[], data: Data): readonly MemberSet[] =>
  names.map((name) => data.open(key(name), MemberSet));

const reading =
  (combine: Combination): Read =>
  ([, ...names], data) =>
    new Members(combine(setsOf(names, data)));

/** Whatever was at the destination is replaced. */
const storing =
  (combine: Combination): Write =>
  (args, writeSet) => {
    const members = combine(setsOf(args.slice(2), writeSet));
    writeSet.store(key(argument(args, 1)), collectionOfMembers(members));
    return members.length;
  };

/** `SINTERCARD number key … [LIMIT limit]` */
const sintercard: Read = (args, data) => {
  const keys = countOf(argument(args, 1), 1);
  if (keys === undefined) return noKeys;
  if (keys > args.length - 2) return tooManyKeys;
  const limit = limitOf(args.slice(2 + keys));
  if (limit instanceof Failure) return limit;
  let count = 0;
  eachInAll(setsOf(args.slice(2, 2 + keys), data), () => (count += 1) < limit);
  return count;
};

/** Redis takes the word more than once. */
function limitOf(words: readonly Buffer[]): number | Failure {
  const parser = new ArgumentParser(words);
  let limit = 0;
  while (parser.take('limit', 1)) limit = parser.atLeast(0, negativeLimit);
  return parser.finish(limit === 0 ? Infinity : limit);
}

export const setCombining: readonly Row[] = [
  read('sdiff', reading(difference), 'The difference of sets', { shaped: true }),
  read('sinter', reading(intersection), 'The intersection of sets', { shaped: true }),
  read('sunion', reading(union), 'The union of sets', { shaped: true }),
  read('sintercard', sintercard, 'The size of the intersection of sets'),
  write('sdiffstore', storing(difference), 'Store what SDIFF answers', { event: 'sdiffstore' }),
  write('sinterstore', storing(intersection), 'Store what SINTER answers', { event: 'sinterstore' }),
  write('sunionstore', storing(union), 'Store what SUNION answers', { event: 'sunionstore' }),
];
