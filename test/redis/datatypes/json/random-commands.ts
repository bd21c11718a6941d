/** Random JSON commands, each with what it does to a tree (`tree-model.ts`) and what it answers in RESP2. */
import { below, type Prng } from '../../../../src/common/util/prng.ts';
import * as tree from './tree-model.ts';
import type { Box, Step } from './tree-model.ts';

/** Stands for any error. The tree is then put back. */
export const ERROR = Symbol('error');

export interface Case {
  readonly random: Prng;
  readonly root: Box;
  readonly steps: readonly Step[];
  readonly matches: readonly Box[];
}

/** The name, the arguments behind the path, and the reply. */
type Command = (given: Case) => readonly [name: string, words: readonly string[], reply: unknown];

/** The index of each box's first occurrence is that of the order in the text. */
const inTextOrder = ({ root, matches }: Case): readonly Box[] =>
  tree.withDescendants(root).filter((box) => matches.includes(box));

const outermost = (given: Case): readonly Box[] =>
  inTextOrder(given).filter(
    (box) => !given.matches.some((outer) => outer !== box && tree.withDescendants(outer).includes(box)),
  );

/** Inner matches are changed first. */
function changeEach(given: Case, change: (box: Box) => unknown): readonly unknown[] {
  const results: unknown[] = given.matches.map(() => undefined);
  for (const box of inTextOrder(given).toReversed())
    for (const [index, match] of given.matches.entries()) if (match === box) results[index] = change(box);
  return results;
}

function changeArrays(given: Case, change: (elements: Box[]) => unknown): unknown {
  const results = changeEach(given, ({ value }) => (Array.isArray(value) ? change(value) : undefined));
  return results.includes(ERROR) ? ERROR : results;
}

function addMember({ root, steps }: Case, value: Box): unknown {
  const name = steps.at(-1)?.name;
  if (name === undefined || !steps.every(({ isStatic }) => isStatic)) return ERROR;
  const members = tree.matchesOf(root, steps.slice(0, -1)).map(tree.membersOf)[0];
  return members?.set(name, value) && 'OK';
}

const set: Command = (given) => {
  const value = tree.randomBox(given.random, given.steps.length === 0 ? 4 : 2);
  for (const box of outermost(given)) box.value = tree.copy(value).value;
  return ['SET', [tree.print(value)], given.matches.length > 0 ? 'OK' : addMember(given, value)];
};

/** Only where no match lies within another: there a box may have been replaced by one at the same location. */
const merge: Command = (given) => {
  if (outermost(given).length < inTextOrder(given).length) return set(given);
  const patch = tree.randomBox(given.random, 3);
  for (const box of given.matches) tree.merge(box, patch);
  return ['MERGE', [tree.print(patch)], given.matches.length > 0 ? 'OK' : addMember(given, patch)];
};

const del: Command = (given) => {
  if (given.steps.length === 0) return set(given);
  const removed = outermost(given);
  for (const box of tree.withDescendants(given.root)) {
    const { value } = box;
    if (Array.isArray(value)) box.value = value.filter((child) => !removed.includes(child));
    else if (value instanceof Map)
      box.value = new Map([...value].filter(([, child]) => !removed.includes(child)));
  }
  return ['DEL', [], removed.length];
};

const isNumber = (value: Box['value']): value is string => typeof value === 'string' && /^[-\d]/.test(value);

const clear: Command = (given) => {
  const full = outermost(given).filter((box) =>
    isNumber(box.value) ? Number(box.value) !== 0 : tree.childrenOf(box).length > 0,
  );
  for (const box of full) box.value = isNumber(box.value) ? '0' : Array.isArray(box.value) ? [] : new Map();
  return ['CLEAR', [], full.length];
};

const numIncrBy: Command = (given) => {
  const results = changeEach(given, (box) => {
    if (!isNumber(box.value)) return 'null';
    box.value = box.value.includes('.') ? (Number(box.value) + 3).toFixed(1) : String(BigInt(box.value) + 3n);
    return box.value;
  });
  return ['NUMINCRBY', ['3'], `[${results.join(',')}]`];
};

const toggle: Command = (given) => {
  const flip = (box: Box): unknown => {
    if (box.value !== 'true' && box.value !== 'false') return undefined;
    box.value = String(box.value === 'false');
    return Number(box.value === 'true');
  };
  return ['TOGGLE', [], changeEach(given, flip)];
};

const strAppend: Command = (given) => {
  const append = (box: Box): unknown => {
    if (typeof box.value !== 'string' || !box.value.startsWith('"')) return undefined;
    box.value = `${box.value.slice(0, -1)}ü\\t"`;
    return Buffer.byteLength(JSON.parse(box.value) as string);
  };
  return ['STRAPPEND', ['"\\u00fc\\t"'], changeEach(given, append)];
};

const arrAppend: Command = (given) => {
  const values = [tree.randomBox(given.random, 2), tree.randomBox(given.random, 0)];
  const append = (elements: Box[]): number => elements.push(tree.copy(values[0]), tree.copy(values[1]));
  return ['ARRAPPEND', values.map(tree.print), changeArrays(given, append)];
};

const arrInsert: Command = (given) => {
  const index = below(given.random, 5) - 2;
  const value = tree.randomBox(given.random, 2);
  const insert = (elements: Box[]): unknown => {
    if (Math.abs(index) > elements.length) return ERROR;
    elements.splice(index, 0, tree.copy(value));
    return elements.length;
  };
  return ['ARRINSERT', [`${index}`, tree.print(value)], changeArrays(given, insert)];
};

const arrPop: Command = (given) => {
  const index = below(given.random, 9) - 4;
  const pop = (elements: Box[]): unknown =>
    elements.splice(Math.min(index, elements.length - 1), 1).map(tree.print)[0];
  return ['ARRPOP', [`${index}`], changeArrays(given, pop)];
};

const arrTrim: Command = (given) => {
  const start = below(given.random, 5) - 2;
  const stop = below(given.random, 12) - 3;
  const trim = (elements: Box[]): number => {
    const end = 1 + (stop < 0 ? Math.max(0, elements.length + stop) : stop);
    const kept = elements.slice(start, end);
    elements.splice(0, Infinity, ...kept);
    return kept.length;
  };
  return ['ARRTRIM', [`${start}`, `${stop}`], changeArrays(given, trim)];
};

const reads: readonly Command[] = [
  ({ matches }) => ['GET', [], `[${matches.map(tree.print).join(',')}]`],
  ({ matches }) => ['ARRLEN', [], matches.map((box) => tree.elementsOf(box)?.length)],
  ({ matches }) => ['OBJLEN', [], matches.map((box) => tree.membersOf(box)?.size)],
  ({ matches }) => [
    'OBJKEYS',
    [],
    matches.map(tree.membersOf).map((members) => members && [...members.keys()]),
  ],
  ({ matches }) => [
    'ARRINDEX',
    ['7'],
    matches.map((box) => tree.elementsOf(box)?.findIndex(({ value }) => value === '7')),
  ],
];

export const GROWING: readonly Command[] = [set, merge, arrAppend, arrAppend, arrInsert, strAppend];
export const OTHERS: readonly Command[] = [del, clear, numIncrBy, toggle, arrPop, arrTrim, ...reads];
