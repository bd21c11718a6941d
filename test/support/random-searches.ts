/** Seeded documents, and seeded queries on them, for comparing two servers. */
import { below, type Prng } from '../../src/common/util/prng.ts';

export type Command = readonly (string | Buffer)[];

const WORDS = 'run runs running walk walked walking tea teapot teas cup cups the of spoon sugar'.split(' ');
const TAGS = ['red', 'green', 'grey', 'Blue', 'dark blue'];
const SCORERS = 'TFIDF TFIDF.DOCNORM BM25 BM25STD BM25STD.NORM BM25STD.TANH DISMAX DOCSCORE'.split(' ');
const FIELDS = { title: 'TEXT WEIGHT 2', body: 'TEXT', color: 'TAG SORTABLE', n: 'NUMERIC', name: 'TAG' };

/** Patterns such as `w*` match more of the rare words than this. */
export const EXPANSIONS_MAX = 12;

export class RandomSearches {
  readonly #random: Prng;
  readonly #isJson: boolean;
  readonly #index: string;

  constructor(random: Prng, index: string, isJson: boolean) {
    this.#random = random;
    this.#index = index;
    this.#isJson = isJson;
  }

  get definition(): Command {
    const fields = { ...FIELDS, v: 'VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2' };
    const schema = Object.entries(fields).map(
      ([name, kind]) => `${this.#isJson ? `$.${name} AS ` : ''}${name} ${kind}`,
    );
    const on = `ON ${this.#isJson ? 'JSON' : 'HASH'} PREFIX 1 ${this.#index}:`;
    return `FT.CREATE ${this.#index} ${on} SCHEMA ${schema.join(' ')}`.split(' ');
  }

  /** The keys come in byte order. */
  document(number: number): Command {
    const key = this.#keyOf(number);
    const point = [this.#below(100_000) / 7, this.#below(100_000) / 7];
    const all = {
      title: this.#text(3),
      body: this.#text(12),
      color: this.#pick(TAGS),
      n: this.#below(40),
      name: `k${number}`,
    };
    const fields = Object.entries(all).filter(([name]) => name === 'name' || this.#below(8) > 0);
    return this.#isJson
      ? ['JSON.SET', key, '$', JSON.stringify({ ...Object.fromEntries(fields), v: point })]
      : ['HSET', key, ...fields.flat().map(String), 'v', blobOf(point)];
  }

  query(): Command {
    const kinds = [
      this.#search,
      this.#search,
      this.#search,
      this.#aggregate,
      this.#aggregate,
      this.#hybrid,
      this.#other,
    ];
    return this.#pick(kinds).call(this);
  }

  #search(): Command {
    const options = this.#some([
      'WITHSCORES',
      'WITHSORTKEYS',
      'VERBATIM',
      'WITHOUTCOUNT',
      `SCORER ${this.#pick(SCORERS)}`,
      `SORTBY ${this.#pick(['n', 'color', 'title', 'name'])} ${this.#pick(['ASC', 'DESC'])}`,
      this.#limit(),
      this.#pick(['NOCONTENT', 'RETURN 2 n title', 'HIGHLIGHT', 'SUMMARIZE LEN 2']),
      this.#pick(['SLOP 1', 'INFIELDS 1 body', 'INORDER', 'FILTER n 5 30']),
    ]);
    return [
      'FT.SEARCH',
      this.#index,
      this.#matching(),
      ...options,
      ...this.#parameters(this.#pick([2, 2, 3, 4])),
    ];
  }

  #aggregate(): Command {
    const head = this.#some(['WITHCOUNT', 'ADDSCORES', `SCORER ${this.#pick(SCORERS)}`]);
    const loads = this.#pick([
      'LOAD 3 @n @__key @name',
      'LOAD 3 @name @n @title',
      ...(this.#isJson ? [] : ['LOAD *']),
    ]);
    const sort = `SORTBY 4 @${this.#pick(['n', 'color'])} ${this.#pick(['ASC', 'DESC'])} @title ${this.#pick(['ASC', 'DESC'])}`;
    const filter = 'FILTER exists(@n)&&@n%3!=0';
    const groups =
      'GROUPBY 1 @color REDUCE COUNT 0 AS c REDUCE SUM 1 @n AS s REDUCE COUNT_DISTINCT 1 @n AS d SORTBY 2 @color ASC';
    const steps = this.#pick([
      [],
      [this.#limit()],
      [sort],
      [filter, sort, this.#limit()],
      [sort, this.#limit(), filter, 'LOAD 1 @body'],
      [sort, 'APPLY matched_terms() AS terms'],
      [sort, 'APPLY @n*2 AS twice'],
      ['APPLY @n*2 AS twice', sort],
      [groups],
      [filter, groups],
      [sort, 'LIMIT 0 30', groups],
      // Without a sort, the total counts the documents that a filter has dropped, unless WITHCOUNT is given.
      ...(head.includes('WITHCOUNT') ? [[filter, this.#limit()]] : []),
    ]);
    const pipeline = [loads, ...steps].flatMap((step) => step.split(' '));
    return ['FT.AGGREGATE', this.#index, this.#matching(), ...head, ...pipeline, ...this.#parameters(2)];
  }

  #hybrid(): Command {
    const text = [
      'SEARCH',
      this.#clause(2),
      ...this.#some([`SCORER ${this.#pick(SCORERS)}`, 'YIELD_SCORE_AS t']),
    ];
    const vector = `VSIM @v $q KNN 2 K ${1 + this.#below(30)}`.split(' ');
    const tail = this.#some([
      'COMBINE LINEAR 6 ALPHA 0.3 BETA 0.7 WINDOW 7',
      'LOAD 3 @__key @n @__score',
      'LIMIT 2 20',
    ]);
    return ['FT.HYBRID', this.#index, ...text, ...vector, ...tail, ...this.#parameters(2).slice(0, -2)];
  }

  #other(): Command {
    const keys = [this.#below(300), this.#below(9_000)].map((number) => this.#keyOf(number));
    return this.#pick<Command>([
      ['FT.TAGVALS', this.#index, this.#pick(['color', 'name', 'n'])],
      ['FT.MGET', this.#index, ...keys, ...keys],
      ['FT.GET', this.#index, keys[0]],
      ['FT.SEARCH', this.#index, '@n:[1'],
      ['FT.AGGREGATE', this.#index, '*', 'GROUPBY', '1', '@nothing'],
      ['FT.SEARCH', 'nowhere', '*'],
    ]);
  }

  #matching(): string {
    const filter = this.#below(6) === 0 ? '*' : this.#clause(2);
    return this.#below(5) === 0
      ? `${filter === '*' ? filter : `(${filter})`}=>[KNN ${this.#below(25)} @v $q AS far]`
      : filter;
  }

  #clause(depth: number): string {
    const inner = (): string => this.#clause(depth - 1);
    const leaves = [
      () => this.#word(),
      () => this.#word(),
      () => `@${this.#pick(['title', 'body'])}:${this.#pick([this.#word(), 'w1*'])}`,
      () => `"${this.#word()} ${this.#word()}"`,
      () => this.#pick(['te*', 'w1*', 'w2*', '*ing', '%cop%', '%%w123%%']),
      () => `@color:{${this.#pick(['red', 'blue|green', 'gre*', 'none'])}}`,
      () => `@name:{${this.#pick(['k1*', 'k7|k8'])}}`,
      () => `@n:[${this.#below(20)} ${this.#below(50)}]`,
    ];
    const compounds = [
      () => `(${inner()} ${inner()})`,
      () => `(${inner()}|${inner()})`,
      () => `(${inner()} -${inner()})`,
      () => `(${inner()} ~${inner()})`,
    ];
    return this.#pick(depth === 0 || this.#below(3) === 0 ? leaves : compounds)();
  }

  #parameters(dialect: number): Command {
    return ['PARAMS', '2', 'q', blobOf([this.#below(14_000), this.#below(14_000)]), 'DIALECT', `${dialect}`];
  }

  #limit(): string {
    return `LIMIT ${this.#pick([0, 0, 3, 40])} ${this.#pick([0, 1, 5, 30, 1_000])}`;
  }

  #keyOf(number: number): string {
    return `${this.#index}:${String(number).padStart(5, '0')}`;
  }

  /** Most rare words are at only one slave. */
  #word(): string {
    return this.#below(4) === 0 ? `w${this.#below(400)}` : this.#pick(WORDS);
  }

  #text(wordsMax: number): string {
    return Array.from({ length: 1 + this.#below(wordsMax) }, () => this.#word()).join(' ');
  }

  #some(options: readonly string[]): readonly string[] {
    return options.filter(() => this.#below(3) === 0).flatMap((option) => option.split(' '));
  }

  #pick<One>(list: readonly One[]): One {
    return list[this.#below(list.length)];
  }

  #below(limit: number): number {
    return below(this.#random, limit);
  }
}

const blobOf = (numbers: readonly number[]): Buffer => Buffer.from(Float32Array.from(numbers).buffer);
