/**
 * Lists, sets and sorted sets. Cells have the elements of a list in order, all others sorted, and behind each member of a
 * sorted set its score.
 *
 * Who waited in vain (`BLPOP`) is told nothing about the keys: somebody else may have been served first all the while.
 */
import type { Cell } from './cells.ts';
import { integerOf } from './counters.ts';
import type { Answer } from './history.ts';
import {
  absentBefore,
  type Effect,
  exactly,
  type Given,
  type Holding,
  listed,
  look,
  one,
  type Table,
  type Told,
} from './meaning.ts';

type Elements = readonly string[];

const elementsOf = ({ elements }: Cell): Elements => elements ?? [];

/** What the elements become, and the reply. */
type Change = (elements: Elements) => readonly [reply: Effect['reply'], left: Elements];

const changed =
  (given: Given, change: Change): Told['parts'][number]['run'] =>
  (before) => {
    const [reply, left] = change(elementsOf(before));
    return { reply, after: given.cells.holding(left, before) };
  };

const push =
  (end: string | undefined, items: Elements): Change =>
  (elements) => [
    elements.length + items.length,
    end === 'LEFT' ? [...items.toReversed(), ...elements] : [...elements, ...items],
  ];

const pop =
  (end: string | undefined): Change =>
  (elements) =>
    end === 'LEFT'
      ? [elements[0] ?? null, elements.slice(1)]
      : [elements.at(-1) ?? null, elements.slice(0, -1)];

function pushed(given: Given, end: string): Told {
  const [key = '', ...items] = given.args;
  return { ...one(given, changed(given, push(end, items))), yields: items.map((item) => [key, item]) };
}

/** What is taken must have been there, and may have been the last. */
const taking = (given: Given, item: Answer | undefined): Pick<Told, 'isSilent' | 'demands' | 'yields'> => ({
  isSilent: item === null,
  demands: exactly(given, item),
  yields: absentBefore({ args: given.args.slice(0, 1) }),
});

const popped = (given: Given, end: string): Told | undefined =>
  given.args.length > 1
    ? undefined
    : { ...one(given, changed(given, pop(end))), ...taking(given, given.operation.reply) };

const inVain = (given: Given): Told => ({ ...look(given, () => null), isSilent: true });

/** Of one key. The reply names it as it is called in its database. */
function waited(given: Given, end: string): Told | undefined {
  if (given.args.length > 2) return undefined;
  if (given.operation.reply === null) return inVain(given);
  const run: Change = (elements) => {
    const [item, left] = pop(end)(elements);
    return [item === null ? null : [listed(given, 0) ?? null, item as string], left];
  };
  return { ...one(given, changed(given, run)), ...taking(given, listed(given, 1)) };
}

function moved(given: Given): Told {
  const [source = '', destination = '', from, to] = given.args;
  const { reply } = given.operation;
  const taken = taking(given, reply);
  return {
    parts: [
      { key: source, run: changed(given, pop(from)) },
      {
        key: destination,
        run: (before, item) =>
          typeof item === 'string'
            ? changed(given, push(to, [item]))(before)
            : { reply: null, after: before },
      },
    ],
    joined: 'one',
    ...taken,
    isWild: reply === undefined,
    yields: [...(taken.yields ?? []), ...(typeof reply === 'string' ? [[destination, reply] as const] : [])],
  };
}

/** It changes nothing if it answers 0. */
const counted = (given: Given, run: Change): Told => ({
  ...one(given, changed(given, run)),
  isWild: true,
  isSilent: given.operation.reply === 0,
});

const added =
  (members: Elements): Change =>
  (elements) => {
    const all = [...new Set([...elements, ...members])].sort();
    return [all.length - elements.length, all];
  };

const removed =
  (members: Elements): Change =>
  (elements) => {
    const left = elements.filter((one) => !members.includes(one));
    return [elements.length - left.length, left];
  };

/** In whatever order they are told. */
function membersIn(given: Given, before: Cell): Effect['reply'] {
  const { reply } = given.operation;
  const members = elementsOf(before);
  const isSame = Array.isArray(reply) && JSON.stringify(reply.toSorted()) === JSON.stringify(members);
  return isSame ? (reply as Elements) : members;
}

type Scores = Map<string, number>;

const scoresOf = (elements: Elements): Scores =>
  new Map(
    elements.flatMap((member, index) =>
      index % 2 === 0 ? [[member, Number(elements[index + 1])] as const] : [],
    ),
  );

const inTurn = (scores: Iterable<readonly [string, number]>): Elements =>
  [...scores].flatMap(([member, score]) => [member, `${score}`]);

/** By names, which the order of scores leaves as it is where they are the same. */
const byName = (scores: Scores): readonly (readonly [string, number])[] =>
  [...scores].sort(([one], [other]) => (one < other ? -1 : 1));

function scored(given: Given): Told | undefined {
  const [, step, member = ''] = given.args;
  const by = integerOf(step);
  if (by === undefined) return undefined;
  const run: Change = (elements) => {
    const scores = scoresOf(elements);
    const score = (scores.get(member) ?? 0) + by;
    return [`${score}`, inTurn(byName(scores.set(member, score)))];
  };
  return { ...one(given, changed(given, run)), isWild: true };
}

/** All that a list has shown. */
function shown({ args: [key = ''], operation: { reply } }: Given): readonly Holding[] {
  if (!Array.isArray(reply)) return [];
  return reply.length === 0 ? [[key, undefined]] : (reply as Elements).map((item) => [key, item]);
}

const isWhole = ({ args: [, first, last] }: Given): boolean => first === '0' && last === '-1';

export const collections: Table = {
  RPUSH: (given) => pushed(given, 'RIGHT'),
  LPUSH: (given) => pushed(given, 'LEFT'),
  LPOP: (given) => popped(given, 'LEFT'),
  RPOP: (given) => popped(given, 'RIGHT'),
  BLPOP: (given) => waited(given, 'LEFT'),
  BRPOP: (given) => waited(given, 'RIGHT'),
  LMOVE: moved,
  BLMOVE: (given) => (given.operation.reply === null ? inVain(given) : moved(given)),
  LRANGE: (given) => (isWhole(given) ? { ...look(given, elementsOf), demands: shown(given) } : undefined),
  SADD: (given) => counted(given, added(given.args.slice(1))),
  SREM: (given) => counted(given, removed(given.args.slice(1))),
  SMEMBERS: (given) => look(given, (before) => membersIn(given, before)),
  ZINCRBY: scored,
  ZRANGE: (given) =>
    isWhole(given) && given.args[3] === 'WITHSCORES'
      ? look(given, (before) =>
          inTurn(byName(scoresOf(elementsOf(before))).toSorted(([, one], [, other]) => one - other)),
        )
      : undefined,
};
