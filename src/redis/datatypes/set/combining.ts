/** SDIFF, SINTER and SUNION, their STORE variants, and SINTERCARD. */
import { key } from '../../../common/ids.ts';
import { Failure, Members } from '../../../common/reply.ts';
import { storeWhole } from '../../keyspace/whole-values.ts';
import { read, type Row, write } from '../row.ts';
import { countOf, noKeys } from '../../resp/parse/count.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import type { EncodingLimits } from '../../keyspace/encoding-limits.ts';
import { DistinctMembers } from '../distinct.ts';
import { bySize, countInAll, eachIn, eachOfFirst, memberAt, type Operand } from '../operand.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { addedInTurn, type Arranged, mostCompact } from './encoding.ts';
import { MemberSet } from './member-set.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

const tooManyKeys = new Failure("ERR Number of keys can't be greater than number of args");
const negativeLimit = new Failure("ERR LIMIT can't be negative");

/** Combines sets. Returns each member of the result once, in the order in which Redis finds them. */
type Combination = (sets: readonly MemberSet[]) => readonly Buffer[];

/** Gives the members of a result the encoding and order that they would have in Redis. */
type Arrangement = (
  members: readonly Buffer[],
  limits: EncodingLimits,
  sets: readonly MemberSet[],
) => Arranged;

const operandsOf = (sets: readonly MemberSet[]): readonly Operand[] => sets.map((set) => set.listedOperand);

function gathered(operands: readonly Operand[], inOthers: 'all' | 'none'): readonly Buffer[] {
  const found: Buffer[] = [];
  const budget = new ResultBudget();
  eachOfFirst(operands, inOthers, (source, page, place) => {
    const member = memberAt(source, page, place);
    budget.add(member.length, 1);
    found.push(member);
    return true;
  });
  return found;
}

const difference: Combination = (sets) => gathered(operandsOf(sets), 'none');

const intersection: Combination = (sets) => gathered(bySize(operandsOf(sets)), 'all');

const union: Combination = (sets) => {
  const operands = operandsOf(sets);
  const distinct = new DistinctMembers(operands);
  for (const operand of operands)
    eachIn(operand, (source, page, place) => distinct.add(source, page, place) >= 0);
  return distinct.members;
};

/**
 * Arranges the result of SDIFFSTORE. When it is cheaper, Redis copies the first set and removes the members of the
 * others, so the result has the encoding of that copy.
 */
const leftOfFirst: Arrangement = (members, limits, sets) => {
  const [first] = sets;
  const existing = sets.filter(({ size }) => size > 0);
  const work = existing.reduce((sum, { size }) => sum + size, 0);
  if (first === undefined || Math.floor((first.size * existing.length) / 2) <= work)
    return addedInTurn(members, limits);
  if (first.size > Math.max(limits.intsetEntries, limits.set.entries))
    return { encoding: 'hashtable', members };
  const copy = addedInTurn(first.listed.slice(), limits);
  const others = existing.slice(1);
  return { ...copy, members: copy.members.filter((member) => !others.some((set) => set.has(member))) };
};

const setsOf = (names: readonly Buffer[], data: Data): readonly MemberSet[] =>
  names.map((name) => data.open(key(name), MemberSet));

const reading =
  (combine: Combination): Read =>
  ([, ...names], data) =>
    new Members(combine(setsOf(names, data)));

/** Redis builds the union of intsets as an intset, so that union is returned in numeric order. */
const sunion: Read = ([, ...names], data) => {
  const sets = setsOf(names, data);
  const members = union(sets);
  const areIntsets = sets.every(({ encoding }) => encoding === 'intset');
  return new Members(areIntsets ? addedInTurn(members, data.encodingLimits).members : members);
};

/** Builds a STORE command, which overwrites the destination key, whatever its type. */
const storing =
  (combine: Combination, arrange: Arrangement): Write =>
  (args, writeSet) => {
    const sets = setsOf(args.slice(2), writeSet);
    const { encoding, members } = arrange(combine(sets), writeSet.encodingLimits, sets);
    storeWhole(writeSet, key(argument(args, 1)), {
      type: MemberSet.type,
      isOutgrown: encoding !== 'intset',
      isTable: encoding === 'hashtable',
      texts: members,
      scores: [],
    });
    return members.length;
  };

/** `SINTERCARD number key … [LIMIT limit]` */
const sintercard: Read = (args, data) => {
  const keys = countOf(argument(args, 1), 1);
  if (keys === undefined) return noKeys;
  if (keys > args.length - 2) return tooManyKeys;
  const limit = limitOf(args.slice(2 + keys));
  if (limit instanceof Failure) return limit;
  const operands = setsOf(args.slice(2, 2 + keys), data).map(({ operand }) => operand);
  return countInAll(operands, limit);
};

/** Parses LIMIT. As in Redis, the option may be repeated. */
function limitOf(args: readonly Buffer[]): number | Failure {
  const parser = new ArgumentParser(args);
  let limit = 0;
  while (parser.take('limit', 1)) limit = parser.atLeast(0, negativeLimit);
  return parser.finish(limit === 0 ? Infinity : limit);
}

export const setCombining: readonly Row[] = [
  read('sdiff', reading(difference), 'The difference of sets', { shaped: true }),
  read('sinter', reading(intersection), 'The intersection of sets', { shaped: true }),
  read('sunion', sunion, 'The union of sets', { shaped: true }),
  read('sintercard', sintercard, 'The size of the intersection of sets'),
  write('sdiffstore', storing(difference, leftOfFirst), 'Store what SDIFF answers', { event: 'sdiffstore' }),
  write('sinterstore', storing(intersection, mostCompact), 'Store what SINTER answers', {
    event: 'sinterstore',
  }),
  write('sunionstore', storing(union, addedInTurn), 'Store what SUNION answers', { event: 'sunionstore' }),
];
