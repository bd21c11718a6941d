/** An index of hashes without a keyspace, whose docs a test adds and hides. */
import type { IndexSchema } from '../../../../src/redis/search/schema/index-schema.ts';
import { parseSchema } from '../../../../src/redis/search/schema/parser.ts';
import type { SearchDocument } from '../../../../src/redis/search/document.ts';
import { DocumentReader } from '../../../../src/redis/search/fields/document-reader.ts';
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
  readonly schema: IndexSchema;
  readonly fields: FieldIndexes;
  readonly #hashes: Hash[] = [];

  /** Takes the words of FT.CREATE behind the index's name. */
  constructor(words: string, hashes: readonly Hash[] = []) {
    this.schema = parseSchema(`FT.CREATE i ${words}`.split(' ').map((word) => Buffer.from(word)));
    this.fields = new FieldIndexes(this.schema, this.memory);
    for (const hash of hashes) this.add(hash);
  }

  add(hash: Hash): void {
    const docId = this.#hashes.push(hash) - 1;
    const values = new DocumentReader(this.schema).read(documentOf(hash));
    if (!('message' in values)) finished(this.fields.add(docId, values));
  }

  snapshot(isShown = (_docId: number): boolean => true): Snapshot {
    const { schema, fields } = this;
    const end = this.#hashes.length;
    const docIds = [...this.#hashes.keys()].filter(isShown);
    const visible = new Uint32Array(Math.ceil(end / 32));
    for (const docId of docIds) visible[docId >>> 5] = (visible[docId >>> 5] ?? 0) | (1 << docId);
    return {
      schema,
      fields,
      visible,
      end,
      settings: SEARCH_SETTINGS_PRESET,
      memory: accountOf(),
      count: docIds.length,
      totalLength: docIds.reduce((sum, docId) => sum + fields.lengthOf(docId), 0),
      keyOf: (docId) => Buffer.from(String(docId)),
      docIdOf: (key) => docIds.find((docId) => String(docId) === key),
      documentOf: (docId) => documentOf(this.#hashes[docId] ?? {}),
    };
  }

  match(text: string, options: Options = {}, snapshot = this.snapshot()): Work<Matches> {
    const params = options.params ?? new Map<string, Buffer>();
    const query = parseQuery(latin1Of(text), {
      schema: this.schema,
      dialect: 2,
      params,
      hasStopwords: true,
    });
    return match(query, { ...PRESET, ...options }, snapshot);
  }

  docIds(text: string, options: Options = {}): number[] {
    return [...finished(this.match(text, options)).docIds];
  }

  scores(text: string, options: Options = {}): number[] {
    return [...finished(finished(this.match(text, options)).scores())];
  }
}
