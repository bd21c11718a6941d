/** Random vectors, filters and commands for the tests of vector sets. */
import { below, type Prng } from '../../../../src/common/util/prng.ts';
import { type Args, drawFrom } from '../random-commands.ts';

export const blobOf = (numbers: readonly number[]): Buffer => Buffer.from(Float32Array.from(numbers).buffer);

export const argsFrom = (...args: readonly (string | number | Buffer)[]): Args =>
  args.map((arg) => (Buffer.isBuffer(arg) ? arg : Buffer.from(`${arg}`)));

/** Makes vectors that lie in clusters, as embeddings do. */
export function clustered(random: Prng, dimensions: number, clusters: number): () => readonly number[] {
  const noise = (): number[] => Array.from({ length: dimensions }, () => random.next() - random.next());
  const centres = Array.from({ length: clusters }, noise);
  return () => {
    const centre = centres[below(random, clusters)];
    return noise().map((number, index) => centre[index] + number / 2);
  };
}

export const ATTRIBUTES: readonly string[] = [
  '{"a":1,"b":"one","c":[1,"one",null]}',
  ' { "b" : "2" , "skipped" : {"a":[{"}":"\\""}]} , "a" : -2.5e0 , "c" : [] } ',
  '{"a":true,"b":"","c":"someone","a":7}',
  '{"a":null,"b":"o\\ne","c":[[1],2]}',
  '{"a":0,"b":{"c":1},"c":false}',
  '{"a":3,"b":"0x10", broken',
  '{"a":1.2.3,"b":1,"c":1}',
  '["a"]',
];

const OPERANDS = [
  '.a',
  '.a',
  '.b',
  '.c',
  '0',
  '1',
  '-2.5',
  '2',
  '16',
  '"one"',
  "'2'",
  '""',
  '[1, "one"]',
  '[]',
  'null',
];
const OPERATORS = 'or || and && == != in < <= > >= + - * / % **'.split(' ');

/** A valid expression, mostly without parentheses, so that precedence decides. */
export function filterFrom(random: Prng, depth = 3): string {
  const { pick, chance } = drawFrom(random);
  const operand = (): string =>
    depth > 0 && chance(20) ? `( ${filterFrom(random, depth - 1)} )` : pick(OPERANDS);
  const signed = (): string => `${chance(15) ? pick(['! ', 'not ']) : ''}${operand()}`;
  const more = Array.from({ length: below(random, 3) }, () => `${pick(OPERATORS)} ${signed()}`);
  return [signed(), ...more].join(' ');
}

/** Each set is named after the options with which it is usually written. */
const SETS = ['Q8', 'NOQUANT', 'BIN', 'REDUCE'];
const NAMES = ['', 'a', 'ab', 'b', 'c', '\0', 'b2', 'é', 'long'.repeat(300)];
const BAD = ['0', '-1', 'x', '', '4097', '1000001'];
const DIMENSIONS = 7;

/** Makes commands whose replies in Redis do not depend on its graph, apart from the order of a reply to VSIM. */
export function vectorCommands(random: Prng): () => Args {
  const { pick, chance } = drawFrom(random);
  const maybe = <Item>(percent: number, ...items: readonly Item[]): readonly Item[] =>
    chance(percent) ? items : [];
  const key = (): string => (chance(6) ? pick(['string', 'none']) : pick(SETS));
  const name = (): string => pick(NAMES);
  const count = (usual: number): string | number => (chance(8) ? pick(BAD) : usual);
  const bound = (open: string): string =>
    chance(40) ? open : pick(['[', '(', '[', '(', '', '-', '+']) + name();
  const vector = (): readonly (string | number | Buffer)[] => {
    const scale = pick([0, 1e-3, 1, 1, 1, 1, 1, 1e6]);
    const length = chance(6) ? pick([0, 3, 4]) : DIMENSIONS;
    const numbers = Array.from({ length }, () => scale * (random.next() - 0.5));
    return chance(50) ? ['FP32', blobOf(numbers)] : ['VALUES', chance(3) ? pick(BAD) : length, ...numbers];
  };
  const add = (set = key(), kind = chance(90) && SETS.includes(set) ? set : pick(SETS)): Args =>
    argsFrom(
      'VADD',
      set === 'none' ? 'string' : set,
      ...(kind === 'REDUCE' ? ['REDUCE', count(3)] : []),
      ...vector(),
      name(),
      kind === 'REDUCE' ? 'CAS' : kind,
      ...maybe(50, 'SETATTR', pick(ATTRIBUTES)),
      ...maybe(15, pick(['EF', 'M', 'OTHER']), count(16)),
    );
  const similar = (): Args =>
    argsFrom(
      'VSIM',
      key(),
      ...(chance(30) ? ['ELE', name()] : vector()),
      'TRUTH',
      ...maybe(50, 'WITHSCORES'),
      ...maybe(30, 'WITHATTRIBS'),
      ...maybe(15, pick(['COUNT', 'EF', 'FILTER-EF', 'OTHER']), count(50)),
      ...maybe(20, 'EPSILON', count(0.4)),
      ...maybe(
        60,
        'FILTER',
        chance(10) ? pick(['', '(1', '1 ? 2', '.a .b', '[1 2]', '"a']) : filterFrom(random),
      ),
    );
  const makers = [
    add,
    add,
    add,
    similar,
    similar,
    similar,
    () => argsFrom(pick(['VREM', 'VISMEMBER', 'VGETATTR']), key(), name()),
    () => argsFrom('VSETATTR', key(), name(), pick(['', ...ATTRIBUTES])),
    () => argsFrom('VEMB', key(), name(), ...maybe(50, pick(['RAW', 'raw', 'other']))),
    () => argsFrom(pick(['VCARD', 'VDIM', 'VINFO', 'TYPE']), key()),
    () => argsFrom('VRANGE', key(), bound('-'), bound('+'), ...maybe(50, count(2))),
    () => argsFrom('VRANDMEMBER', key(), pick(['0', 'x', '50'])),
    () => argsFrom('VLINKS', pick(['string', 'none']), name(), ...maybe(50, pick(['WITHSCORES', 'other']))),
  ];
  return () => pick(makers)();
}
