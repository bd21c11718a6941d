/** An index of hashes without a keyspace, whose rows a test adds and hides. */
import type { Definition } from '../../../../src/redis/search/definition/definition.ts';
import { parseDefinition } from '../../../../src/redis/search/definition/parser.ts';
import type { SearchDocument } from '../../../../src/redis/search/document.ts';
import { FieldIndexes } from '../../../../src/redis/search/fields/field-indexes.ts';
import type { Snapshot } from '../../../../src/redis/search/index/snapshot.ts';
import { match, type Matches, type MatchOptions } from '../../../../src/redis/search/matching/matches.ts';
import { parseQuery } from '../../../../src/redis/search/query/parser.ts';
import { SEARCH_SETTINGS_PRESET } from '../../../../src/redis/search/settings.ts';
import type { Work } from '../../../../src/redis/search/work.ts';
import { accountOf, finished } from '../structures/scopes.ts';

export type Hash = Readonly<Record<string, string | Buffer>>;
type Options = Partial<MatchOptions> & { readonly params?: ReadonlyMap<string, Buffer> };

const PRESET: MatchOptions = {
  language: 'english',
  isVerbatim: false,
  slop: undefined,
  isInOrder: false,
  textFields: undefined,
  scorer: 'TFIDF',
  payload: undefined,
};

export const latin1Of = (text: string): string => Buffer.from(text).toString('latin1');

const documentOf = (hash: Hash): SearchDocument => ({
  kind: 'HASH',
  get: (field) => (hash[field] === undefined ? undefined : Buffer.from(hash[field])),
  all: () => [],
});

export class Corpus {
  readonly memory = accountOf();
  readonly definition: Definition;
  readonly fields: FieldIndexes;
  readonly #hashes: Hash[] = [];

  /** Takes the words of FT.CREATE behind the index's name. */
  constructor(words: string, hashes: readonly Hash[] = []) {
    this.definition = parseDefinition(`FT.CREATE i ${words}`.split(' ').map((word) => Buffer.from(word)));
    this.fields = new FieldIndexes(this.definition, this.memory);
    for (const hash of hashes) this.add(hash);
  }

  add(hash: Hash): void {
    this.fields.add(this.#hashes.push(hash) - 1, documentOf(hash));
  }

  snapshot(isShown = (_row: number): boolean => true): Snapshot {
    const { definition, fields } = this;
    const end = this.#hashes.length;
    const rows = [...this.#hashes.keys()].filter(isShown);
    const visible = new Uint32Array(Math.ceil(end / 32));
    for (const row of rows) visible[row >>> 5] = (visible[row >>> 5] ?? 0) | (1 << row);
    return {
      definition,
      fields,
      visible,
      end,
      settings: SEARCH_SETTINGS_PRESET,
      memory: accountOf(),
      count: rows.length,
      totalLength: rows.reduce((sum, row) => sum + fields.lengthOf(row), 0),
      keyOf: (row) => Buffer.from(String(row)),
      rowOf: (key) => rows.find((row) => String(row) === key),
      documentOf: (row) => documentOf(this.#hashes[row] ?? {}),
    };
  }

  match(text: string, options: Options = {}, snapshot = this.snapshot()): Work<Matches> {
    const params = options.params ?? new Map<string, Buffer>();
    const query = parseQuery(latin1Of(text), {
      definition: this.definition,
      dialect: 2,
      params,
      hasStopwords: true,
    });
    return match(query, { ...PRESET, ...options }, snapshot);
  }

  rows(text: string, options: Options = {}): number[] {
    return [...finished(this.match(text, options)).rows];
  }

  scores(text: string, options: Options = {}): number[] {
    return [...finished(finished(this.match(text, options)).scores())];
  }
}
