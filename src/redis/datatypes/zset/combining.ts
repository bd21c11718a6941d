/**
 * The commands that combine several sorted sets. Ordinary sets may be among them: each of their members has the score 1.
 */
import { key, type Key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { notAnInteger, syntaxError } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { read, type Row, write } from '../row.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { isOfType } from '../../keyspace/entry.ts';
import { countInAll, type Operand } from '../operand.ts';
import { MemberSet } from '../set/member-set.ts';
import { replyOf, store } from './replies.ts';
import { type Combine, difference, intersection, type WeightedSet, union } from './combination.ts';
import { type CombinationOptions, combinationOptionsOf, type OptionName } from './combination-options.ts';
import { SortedSet } from './sorted-set.ts';

interface Form {
  /** The command's name. */
  readonly name: string;
  readonly combine: Combine;
  readonly accepted: readonly OptionName[];
}

interface Asked extends CombinationOptions {
  readonly sources: readonly WeightedSet[];
}

/** `number key … [option …]` */
function askedIn(
  args: readonly Buffer[],
  data: Data,
  { name, accepted }: Omit<Form, 'combine'>,
): Asked | Failure {
  const number = integerOf(argument(args, 0));
  if (number === undefined) return notAnInteger;
  if (number < 1) return new Failure(`ERR at least 1 input key is needed for '${name}' command`);
  if (number >= args.length) return syntaxError;
  const behind = 1 + Number(number);
  // Redis looks at the keys before it reads the options.
  const sets = args.slice(1, behind).map((arg) => operandAt(key(arg), data));
  const options = combinationOptionsOf(args.slice(behind), accepted, sets.length);
  if (options instanceof Failure) return options;
  const sources = sets.map((set, index) => ({
    set: options.isCounting ? withoutScores(set) : set,
    weight: options.weights[index] ?? 1,
  }));
  return { sources, ...options };
}

/** @throws CommandError if the key holds neither a set nor a sorted set. */
const operandAt = (name: Key, data: Data): Operand =>
  (isOfType(data.entry(name), MemberSet.type) ? data.open(name, MemberSet) : data.open(name, SortedSet))
    .operand;

const withoutScores = (set: Operand): Operand => ({
  ...set,
  scoreAt: () => 1,
  scoreOf: (member) => (set.scoreOf(member) === undefined ? undefined : 1),
});

const reader =
  (form: Form): Read =>
  (args, data) => {
    const asked = askedIn(args.slice(1), data, form);
    if (asked instanceof Failure) return asked;
    return replyOf(form.combine(asked.sources, asked.aggregate), asked.hasScores);
  };

const storer =
  (form: Form): Write =>
  (args, writeSet) => {
    const asked = askedIn(args.slice(2), writeSet, form);
    if (asked instanceof Failure) return asked;
    return store(key(argument(args, 1)), form.combine(asked.sources, asked.aggregate), writeSet);
  };

const zintercard: Read = (args, data) => {
  const asked = askedIn(args.slice(1), data, { name: 'zintercard', accepted: ['limit'] });
  if (asked instanceof Failure) return asked;
  const sets = asked.sources.map(({ set }) => set);
  return countInAll(sets, asked.limit === 0 ? Infinity : asked.limit);
};

const WEIGHED = ['weights', 'aggregate'] as const;

/** The command table rows for a command such as ZUNION, and for its STORE variant. */
function pair(name: string, form: Omit<Form, 'name'>, summary: string): readonly Row[] {
  const stored = `${name}store`;
  const reading: Form = { ...form, name, accepted: [...form.accepted, 'withscores'] };
  return [
    read(name, reader(reading), summary, { shaped: true }),
    write(stored, storer({ name: stored, ...form }), `${summary}, stored`, { event: stored }),
  ];
}

export const sortedSetCombining: readonly Row[] = [
  ...pair('zunion', { combine: union, accepted: WEIGHED }, 'The union of sorted sets'),
  ...pair('zinter', { combine: intersection, accepted: WEIGHED }, 'The intersection of sorted sets'),
  ...pair('zdiff', { combine: difference, accepted: [] }, 'The difference of sorted sets'),
  read('zintercard', zintercard, 'The size of the intersection of sorted sets'),
];
