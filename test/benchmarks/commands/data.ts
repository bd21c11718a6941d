/**
 * The values that the works use, made from a seed. A *large* type has one key, and a *small* one has a key for each command of
 * a pass. In a work, `@list` is the key of that type, and `@new` and `@new2` are absent. `Data#wordsAt` has the words with `$`.
 */
import { createHash } from 'node:crypto';

import { Dice, times } from '../../comparison/dice.ts';
import type { Args } from '../../support/clients/bulk-client.ts';
import type { Step } from './works.ts';

/** The most times that a work is repeated between its `before` and its `after`. */
export const PASS_MAX = 512;

export const SIZES = {
  small: { keys: PASS_MAX, elements: 16, vectors: 16, bytes: 64, textBytes: 32 },
  large: { keys: 1, elements: 50_000, vectors: 10_000, bytes: 1_000_000, textBytes: 1_000 },
};

export type Size = keyof typeof SIZES;

const DIMENSIONS = 128;
const CLUSTERS = 50;
const ADDED_AT_ONCE = 1_000;
const SCRIPT = "return redis.call('HGET', KEYS[1], ARGV[1])";
const SHA = createHash('sha1').update(SCRIPT).digest('hex');
const LIBRARY = `#!lua name=bench
redis.register_function{function_name='field', flags={'no-writes'}, callback=function(KEYS, ARGV) ${SCRIPT} end}`;
const SCHEMA = `text TEXT tag TAG vector VECTOR HNSW 6 TYPE FLOAT32 DIM ${DIMENSIONS} DISTANCE_METRIC L2`;

type Words = Record<string, string | number | Buffer>;

/** Whether the work differs between the sizes. */
export const isSized = (steps: readonly Step[]): boolean =>
  /@(?!new)|\$(value|text|size|index|dump)/.test(steps.join(' '));

export class Data {
  readonly size: Size;
  readonly #shape: (typeof SIZES)[Size];
  readonly #dice: Dice;
  /** The first `elements` of them are in each collection. Those with a 2 begin halfway. */
  readonly #members: readonly string[];
  readonly #values: readonly Buffer[];
  readonly #vectors: readonly Buffer[];

  constructor(size: Size, seed: number) {
    const [shape, dice] = [SIZES[size], new Dice(seed)];
    [this.size, this.#shape, this.#dice] = [size, shape, dice];
    this.#members = times(2 * shape.elements, (at) => `user:${dice.below(1e6)}:${at}`);
    this.#values = times(3, () => Buffer.from(times(shape.bytes, () => dice.below(256))));
    const centres = times(CLUSTERS, () => times(DIMENSIONS, () => dice.below(2_000) - 1_000));
    this.#vectors = times(shape.vectors + PASS_MAX, () =>
      Buffer.from(
        Float32Array.from(dice.pick(centres), (at) => (at + dice.below(2_000) - 1_000) / 2_000).buffer,
      ),
    );
  }

  /** By the word that needs them, the commands that write the values. */
  writes(): Readonly<Record<string, readonly Args[]>> {
    const types = Object.entries(this.#types()).map(([type, write]) => [
      `@${type}`,
      times(this.#shape.keys, (at) => write(`${this.size}:${type}:${at}`)).flat(),
    ]);
    const index = `${this.size}:index`;
    const documents = times(this.#shape.vectors, (at) => {
      const text = times(20, () => `word${this.#dice.upTo(1_000)}`).join(' ');
      return ['HSET', `${index}:${at}`, 'text', text, 'tag', `t${at % 20}`, 'vector', this.#vectors[at]];
    });
    return {
      ...Object.fromEntries(types),
      $index: [`FT.CREATE ${index} PREFIX 1 ${index}: SCHEMA ${SCHEMA}`.split(' '), ...documents],
      $sha: [['SCRIPT', 'LOAD', SCRIPT]],
      field: [['FUNCTION', 'LOAD', 'REPLACE', LIBRARY]],
    };
  }

  #types(): Record<string, (key: string) => readonly Args[]> {
    const { elements, vectors } = this.#shape;
    const [dice, members] = [this.#dice, this.#members];
    type Element = (member: string, at: number) => Args;
    const each = (count: number, make: Element): readonly Args[] =>
      times(count, (at) => make(members[at], at));
    const adding = (head: (count: number) => Args, element: Element, from = 0): readonly Args[] =>
      times(Math.ceil(elements / ADDED_AT_ONCE), (part) => {
        const first = part * ADDED_AT_ONCE;
        const count = Math.min(ADDED_AT_ONCE, elements - first);
        return [
          ...head(count),
          ...times(count, (at) => element(members[from + first + at], first + at)).flat(),
        ];
      });
    const by =
      (name: string, element: Element = (member) => [member], from = 0) =>
      (key: string) =>
        adding(() => [name, key], element, from);
    const scored: Element = (member) => [`${dice.below(100 * elements) / 100}`, member];
    const degrees = (least: number): string => `${least + dice.below(1e6) / 1e6}`;
    const entries = (key: string) => each(elements, (member, at) => ['XADD', key, `${at}-1`, 'user', member]);
    return {
      string: (key) => [['SET', key, this.#values[0]]],
      bits: (key) => [['SET', key, this.#values[1]]],
      ones: (key) => [['SET', key, Buffer.alloc(this.#shape.bytes, 0xff)]],
      counter: (key) => [['SET', key, '1']],
      hll: by('PFADD'),
      hll2: by('PFADD', undefined, elements / 2),
      list: by('RPUSH'),
      hash: by('HSET', (member, at) => [member, `${at}`]),
      timed: (key) =>
        adding(
          (count) => ['HSETEX', key, 'EX', '100000', 'FIELDS', `${count}`],
          (member) => [member, '1'],
        ),
      set: by('SADD'),
      set2: by('SADD', undefined, elements / 2),
      pool: by('SADD'),
      zset: by('ZADD', scored),
      zset2: by('ZADD', scored, elements / 2),
      lex: by('ZADD', (member) => ['0', member]),
      geo: by('GEOADD', (member) => [degrees(10), degrees(50), member]),
      stream: (key) => [
        ...entries(key),
        ['XGROUP', 'CREATE', key, 'g', '0'],
        ['XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', key, '>'],
      ],
      log: (key) => [...entries(key), ['XGROUP', 'CREATE', key, 'g', '$']],
      vectors: (key) => each(vectors, (member, at) => ['VADD', key, 'FP32', this.#vectors[at], member]),
      json: (key) => {
        const items = times(elements, (count) => ({ name: members[count], count, isOn: true }));
        return [['JSON.SET', key, '$', JSON.stringify({ items, numbers: times(elements, Number) })]];
      },
      bloom: (key) => [['BF.RESERVE', key, '0.01', `${200 * elements}`], ...by('BF.MADD')(key)],
      series: (key) => [
        ['TS.CREATE', key, 'LABELS', 'key', key],
        ...adding(
          () => ['TS.MADD'],
          (_, at) => [key, `${at + 1}`, `${dice.below(1_000) / 10}`],
        ),
      ],
      suggestions: (key) => each(elements, (member) => ['FT.SUGADD', key, member, '1']),
    };
  }

  /** The words for a pass's command at `place`. `unique` rises from one command to the next, also between passes. */
  wordsAt(place: number, unique: number): Words {
    const { elements, vectors, bytes, textBytes } = this.#shape;
    const dice = this.#dice;
    const [n, v] = [dice.below(elements), dice.below(vectors)];
    return {
      i: place,
      u: unique,
      new: `user:${dice.below(1e6)}:${unique}`,
      // An element of the collections, and its place.
      m: this.#members[n],
      n,
      first: this.#members[0],
      size: elements,
      // An element of the vector set, and a vector that is not in it.
      v: this.#members[v],
      vector: this.#vectors[vectors + dice.below(PASS_MAX)],
      value: dice.pick(this.#values),
      text: this.#values[0].toString('hex', 0, textBytes / 2),
      bit: dice.below(8 * bytes - 16),
      coin: dice.below(2),
      digit: 1 + dice.below(9),
      index: `${this.size}:index`,
      document: `${this.size}:index:${v}`,
      script: SCRIPT,
      sha: SHA,
    };
  }

  commandsOf(step: Step, words: Words): readonly Args[] {
    const keyOf = (type: string): string | undefined => {
      if (type === 'tag' || type === 'vector') return undefined;
      const place = Number(words['i']);
      return type.startsWith('new') ? `${type}:${place}` : `${this.size}:${type}:${place % this.#shape.keys}`;
    };
    const argOf = (word: string): string | Buffer => {
      const whole = word.startsWith('$') ? words[word.slice(1)] : undefined;
      if (whole instanceof Buffer) return whole;
      return word.replaceAll(/([@$])([a-z]+2?)/g, (all, sign, name) =>
        String((sign === '@' ? keyOf(name) : words[name]) ?? all),
      );
    };
    return step.map((command) => command.map(argOf));
  }
}
