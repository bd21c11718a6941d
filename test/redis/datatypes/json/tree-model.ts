/** JSON documents as plain trees that are changed in place, with random values and paths: what the commands on text must equal. */
import { below, type Prng } from '../../../../src/common/util/prng.ts';

/** A scalar is its compact text. A box keeps its identity when its value is replaced. */
export interface Box {
  value: string | Box[] | Map<string, Box>;
}

export const pick = <Item>(random: Prng, items: readonly Item[]): Item => items[below(random, items.length)];

export const NAMES = ['a', 'b', 'c', 'long name with a "quote"', 'é'];
const SCALARS = ['0', '7', '-12', '1.0', '2.5', '9007199254740993', 'true', 'false', 'null', '""', '"x"'];
const STRINGS = ['"a,b]}"', '"\\"\\\\"', '"\\n\\u0001é"', `"${'long '.repeat(12)}"`];

export function randomBox(random: Prng, depth: number): Box {
  const kind = below(random, depth === 0 ? 3 : 7);
  if (kind < 3) return { value: pick(random, kind === 0 ? STRINGS : SCALARS) };
  const children = Array.from({ length: below(random, 6) }, () => randomBox(random, depth - 1));
  return { value: kind < 5 ? children : new Map(children.map((child) => [pick(random, NAMES), child])) };
}

export function print({ value }: Box): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return `[${value.map(print).join(',')}]`;
  return `{${Array.from(value, ([name, child]) => `${JSON.stringify(name)}:${print(child)}`).join(',')}}`;
}

export function copy({ value }: Box): Box {
  if (typeof value === 'string') return { value };
  if (Array.isArray(value)) return { value: value.map(copy) };
  return { value: new Map(Array.from(value, ([name, child]) => [name, copy(child)])) };
}

export const childrenOf = ({ value }: Box): readonly Box[] =>
  typeof value === 'string' ? [] : [...value.values()];

export const withDescendants = (box: Box): readonly Box[] => [
  box,
  ...childrenOf(box).flatMap(withDescendants),
];

export const elementsOf = ({ value }: Box): Box[] | undefined => (Array.isArray(value) ? value : undefined);

export const membersOf = ({ value }: Box): Map<string, Box> | undefined =>
  value instanceof Map ? value : undefined;

export interface Step {
  readonly text: string;
  readonly from: (box: Box) => readonly (Box | undefined)[];
  /** If it names one member. */
  readonly name?: string;
  readonly isStatic?: true;
}

function nameStep(name: string): Step {
  const text = name.length === 1 ? `.${name}` : `[${JSON.stringify(name)}]`;
  return { text, name, isStatic: true, from: (box) => [membersOf(box)?.get(name)] };
}

const at = (box: Box, index: number): Box | undefined => {
  const elements = elementsOf(box);
  return elements?.[index < 0 ? Math.max(0, elements.length + index) : index];
};

const isPositive = ({ value }: Box): boolean => typeof value === 'string' && Number(value) > 0;

function randomStep(random: Prng): Step {
  const one = below(random, 7) - 2;
  const other = below(random, 7) - 2;
  const step = pick(random, [
    nameStep(pick(random, NAMES)),
    nameStep(pick(random, NAMES)),
    { text: `[${one}]`, isStatic: true, from: (box) => [at(box, one)] },
    { text: `[${one},${other}]`, from: (box) => [at(box, one), at(box, other)] },
    { text: `[${one}:${other}]`, from: (box) => elementsOf(box)?.slice(one, other) ?? [] },
    { text: '[::2]', from: (box) => elementsOf(box)?.filter((_, index) => index % 2 === 0) ?? [] },
    { text: '.*', from: childrenOf },
    { text: '[?(@>0)]', from: (box) => childrenOf(box).filter(isPositive) },
    { text: '[?(@.a)]', from: (box) => childrenOf(box).filter((child) => membersOf(child)?.has('a')) },
  ] satisfies Step[]);
  if (below(random, 4) > 0) return step;
  return {
    text: `..${step.text.replace(/^\./, '')}`,
    from: (box) => withDescendants(box).flatMap(step.from),
  };
}

export const randomSteps = (random: Prng): readonly Step[] =>
  Array.from({ length: pick(random, [0, 1, 1, 1, 1, 2, 2, 2, 3]) }, () => randomStep(random));

export const matchesOf = (root: Box, steps: readonly Step[]): readonly Box[] =>
  steps.reduce<readonly Box[]>(
    (boxes, step) => boxes.flatMap(step.from).filter((box) => box !== undefined),
    [root],
  );

/** RFC 7396. */
export function merge(target: Box, patch: Box): void {
  const changes = membersOf(patch);
  if (changes === undefined) return void (target.value = copy(patch).value);
  const members = (target.value = membersOf(target) ?? new Map<string, Box>());
  for (const [name, change] of changes) {
    const member = members.get(name) ?? { value: 'null' };
    if (change.value === 'null') members.delete(name);
    else merge(members.set(name, member).get(name) ?? member, change);
  }
}
