/**
 * Builds the query plan nodes for single terms, patterns and tags. The methods return undefined if none of
 * the terms occurs in a document that the query can see.
 */
import type { TextField } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Pattern, Query, Tags } from '../query/query.ts';
import { NO_DOC_IDS } from '../structures/doc-id-lists.ts';
import { expand, type Expansion } from '../structures/expansion.ts';
import { lowerCaseOf } from '../text/case.ts';
import { expandFuzzy } from '../text/fuzzy.ts';
import type { ByField } from '../text/occurrences.ts';
import type { TextIndex } from '../text/text-index.ts';
import type { Work } from '../work.ts';
import { type LocalLookup, plainTermsOf, type PlannedTerm } from './corpus.ts';
import type { MatchOptions } from './options.ts';
import { NODE_BYTES, nodeOf, type Operator, type Plan, unionNodeOf } from './plan.ts';

/** The options for words that a query node sets or inherits from its ancestors. */
export interface Scope {
  readonly textFields: readonly TextField[] | undefined;
  readonly isVerbatim: boolean;
  readonly isPhonetic?: boolean | undefined;
}

/** The longest tag whose document frequency is cached. Limited because the cache keys are on the heap. */
const KEY_LENGTH_MAX = 256;

const NOWHERE: Operator = { kind: 'tag', docIds: NO_DOC_IDS, key: undefined };

export const isAmong = (field: TextField, fields: readonly TextField[] | undefined): boolean =>
  fields?.some(({ place }) => place === field.place) ?? true;

const hasSuffixTrie = ({ flags }: TextField): boolean => flags.has('WITHSUFFIXTRIE');

export class TermPlanner {
  /** Whether any pattern matched more terms than MAXPREFIXEXPANSIONS allows. */
  isCut = false;
  readonly #options: MatchOptions;
  readonly #snapshot: Snapshot;
  readonly #index: TextIndex;

  constructor(options: MatchOptions, snapshot: Snapshot) {
    this.#options = options;
    this.#snapshot = snapshot;
    this.#index = snapshot.fields.text;
  }

  maskOf(named: Scope['textFields']): ByField<boolean> {
    const { fields } = this.#index;
    this.#snapshot.memory.take(fields.length * Float64Array.BYTES_PER_ELEMENT);
    const isAny = this.#snapshot.schema.options.has('NOFIELDS');
    return fields.map(
      (field) => isAny || (isAmong(field, named) && isAmong(field, this.#options.textFields)),
    );
  }

  *lookUp(text: string, fields: ByField<boolean>, weight = 1): Work<Plan | undefined> {
    const id = this.#index.vocabulary.dictionary.idOf(text);
    const missed: number[] = [];
    const ids = id !== undefined && this.#occurs(id, fields, missed) ? [id] : [];
    const [term] = yield* this.#words({ ids, isCut: false }, missed);
    return term && this.#wordNodeOf(term, fields, weight);
  }

  *pattern(query: Extract<Query, { text: string }>, { textFields }: Scope): Work<Plan | undefined> {
    const fields = this.maskOf(textFields);
    const missed: number[] = [];
    const occurs = (term: number): boolean =>
      !this.#index.isSound(term) && this.#occurs(term, fields, missed);
    const expansion = yield* this.#expand(query, textFields, occurs);
    const children: Plan[] = [];
    for (const term of yield* this.#words(expansion, missed)) {
      children.push(this.#wordNodeOf(term, fields));
      yield;
    }
    return unionNodeOf('expansion', children, query.weight);
  }

  /** With several patterns, RediSearch applies the weight to each and to their union. */
  *tags(query: Query & Tags): Work<Plan | undefined> {
    const children: Plan[] = [];
    for (const pattern of query.patterns) {
      const child = yield* this.#tag(query, pattern);
      if (child !== undefined) children.push(child);
    }
    return query.patterns.length === 1 ? children[0] : unionNodeOf('union', children, query.weight);
  }

  *#tag({ field, weight }: Query & Tags, pattern: Pattern): Work<Plan | undefined> {
    const snapshot = this.#snapshot;
    const index = snapshot.fields.tags(field);
    const isExact = pattern.kind === 'term';
    const tag = field.flags.has('CASESENSITIVE') ? pattern.text : lowerCaseOf(pattern.text);
    const key = isExact && tag.length <= KEY_LENGTH_MAX ? `${field.place} ${tag}` : undefined;
    const terms = yield* this.#planned({
      dictionary: index.dictionary,
      missed: [],
      documentsOf: (id) => this.#index.documentFrequencies.of(index.docIdsOf(id), key, snapshot),
      ...(yield* index.expand(pattern, snapshot)),
    });
    snapshot.memory.take(terms.length * NODE_BYTES);
    const children = terms.map(({ id, documents }) => {
      const docIds = id === undefined ? NO_DOC_IDS : index.docIdsOf(id);
      const node = nodeOf({ kind: 'tag', docIds, key }, docIds.length, isExact ? weight : 1);
      node.documents = documents;
      return node;
    });
    yield;
    return children.length === 1 ? children[0] : unionNodeOf('expansion', children, weight);
  }

  /**
   * Expands a pattern into the terms that match it. These include stems, except where RediSearch would use its suffix
   * trie, which contains no stems.
   */
  #expand(
    query: Extract<Query, { text: string }>,
    named: Scope['textFields'],
    occurs: (term: number) => boolean,
  ): Work<Expansion> {
    const { settings } = this.#snapshot;
    const { vocabulary } = this.#index;
    const { dictionary } = vocabulary;
    if (query.kind === 'fuzzy') return expandFuzzy(dictionary, query, settings.maxPrefixExpansions, occurs);
    const readsTrie = query.kind !== 'prefix' && this.#index.fields.some(hasSuffixTrie);
    if (readsTrie && named?.every(hasSuffixTrie) === false)
      throw searchError('Contains query on fields without WITHSUFFIXTRIE support');
    const empty = dictionary.idOf('');
    return expand(
      dictionary,
      query,
      settings,
      (term) => term !== empty && !(readsTrie && vocabulary.isStem(term)) && occurs(term),
    );
  }

  /** In a ring, a term that does not occur in these fields is added to `missed`: it may at another slave. */
  #occurs(term: number, fields: ByField<boolean>, missed: number[]): boolean {
    const { visible, lexicon, memory } = this.#snapshot;
    if (this.#index.occursIn(term, fields, visible)) return true;
    if (lexicon === undefined) return false;
    memory.take(Float64Array.BYTES_PER_ELEMENT);
    missed.push(term);
    return false;
  }

  #words({ ids, isCut }: Expansion, missed: readonly number[]): Work<readonly PlannedTerm[]> {
    const index = this.#index;
    return this.#planned({
      ids,
      isCut,
      missed,
      dictionary: index.vocabulary.dictionary,
      documentsOf: (id) => index.documentFrequencies.of(index.docIdsOf(id), id, this.#snapshot),
    });
  }

  *#planned(local: LocalLookup): Work<readonly PlannedTerm[]> {
    const { lexicon } = this.#snapshot;
    const { terms, isCut } = lexicon === undefined ? plainTermsOf(local) : yield* lexicon.termsOf(local);
    this.isCut ||= isCut;
    return terms;
  }

  /** A word that only other slaves know matches nothing here, and only keeps its place in the plan. */
  #wordNodeOf({ id: term, documents }: PlannedTerm, wanted: ByField<boolean>, weight = 1): Plan {
    this.#snapshot.memory.take(NODE_BYTES);
    const node = term === undefined ? nodeOf(NOWHERE, 0, weight) : this.#nodeOfKnown(term, wanted, weight);
    node.documents = documents;
    return node;
  }

  #nodeOfKnown(term: number, wanted: ByField<boolean>, weight: number): Plan {
    const docIds = this.#index.docIdsOf(term);
    const fields = this.#index.mayOccurOutside(term, wanted) ? wanted : undefined;
    return nodeOf({ kind: 'word', term, docIds, fields }, docIds.length, weight);
  }
}
