/**
 * Builds the query plan node for a word, which also matches its synonyms, the words with its sound, and those with its
 * stem. The lookups depend only on the query and the schema, so all slaves of a ring make the same ones (protocol, Q23).
 */
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { searchError, searchLimit } from '../errors.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Pattern, Query } from '../query/query.ts';
import { isPhonetic } from '../schema/index-schema.ts';
import { CHINESE } from '../schema/languages.ts';
import { isAscii } from '../text/case.ts';
import { ChineseTokenizer } from '../text/chinese.ts';
import type { ByField } from '../text/occurrences.ts';
import { soundOf } from '../text/sounds.ts';
import { STEM_PREFIX } from '../text/vocabulary.ts';
import type { Work } from '../work.ts';
import { expandsBy, type MatchOptions } from './options.ts';
import { NODE_BYTES, nodeOf, type Plan, unionNodeOf } from './plan.ts';
import { corpusOf } from './statistics.ts';
import type { Scope, TermPlanner } from './term-planner.ts';

/** The limit on the synonyms and Chinese words that a query's words become. It equals the limit on its own words. */
const ADDED_WORDS_MAX = 250_000;

const TOO_MANY_WORDS = searchLimit(`a query has at most ${ADDED_WORDS_MAX} synonyms and Chinese words`);
const NOT_PHONETIC = searchError('field does not support phonetics');

type Found = Plan | undefined;

export class WordPlanner {
  readonly #terms: TermPlanner;
  readonly #options: MatchOptions;
  readonly #snapshot: Snapshot;
  #addedWords = 0;

  constructor(terms: TermPlanner, options: MatchOptions, snapshot: Snapshot) {
    this.#terms = terms;
    this.#options = options;
    this.#snapshot = snapshot;
  }

  /** The weight applies only to the exact word. As in RediSearch, a word for NOSTEM fields alone is not expanded. */
  *plan(word: Query & Pattern, scope: Scope): Work<Found> {
    const { text, weight } = word;
    const fields = this.#terms.maskOf(scope.textFields);
    const exact = yield* this.#literal(text, fields, { weight, isPhrase: word.isVerbatim === true });
    const stemmed = scope.textFields?.filter(({ flags }) => !flags.has('NOSTEM'));
    if (scope.isVerbatim || text === '' || stemmed?.length === 0) return exact;
    const sound = this.#soundOf(word, scope);
    const children = [
      exact,
      ...(expandsBy(this.#options, 'SYNONYM') ? yield* this.#synonyms(text, fields) : []),
      sound === undefined ? undefined : yield* this.#terms.lookUp(sound, fields),
      ...(expandsBy(this.#options, 'SBSTEM') ? yield* this.#stems(text, this.#terms.maskOf(stemmed)) : []),
    ].filter((child) => child !== undefined);
    return children.length === 1 ? children[0] : unionNodeOf('union', children);
  }

  /**
   * The children of a node, without the Chinese words that consist of punctuation and stop words. Those of a phrase are
   * divided, so that it matches their parts side by side.
   */
  *childrenOf({ kind, children: words }: Extract<Query, { children: unknown }>): Work<readonly Query[]> {
    if (this.#options.language !== CHINESE) return words;
    const divided: Query[] = [];
    for (const word of words) {
      const parts = word.kind === 'term' ? yield* this.#partsOf(word.text) : undefined;
      if (parts === undefined || (kind !== 'phrase' && parts.length > 0)) divided.push(word);
      else for (const text of parts) divided.push({ kind: 'term', text });
      yield;
    }
    return divided;
  }

  #soundOf(word: Query & Pattern, scope: Scope): string | undefined {
    const hasSounds = scope.textFields?.some(isPhonetic) ?? this.#options.hasSounds === true;
    if (!hasSounds && word.isPhonetic === true) throw NOT_PHONETIC;
    return hasSounds && scope.isPhonetic !== false && expandsBy(this.#options, 'PHONETIC')
      ? soundOf(word.text)
      : undefined;
  }

  /** Other words with the same stem, and the stem itself. */
  *#stems(text: string, fields: ByField<boolean>): Work<readonly Found[]> {
    const { language } = this.#options;
    if (language === CHINESE) return [];
    const stem = this.#snapshot.fields.text.vocabulary.stemOf(text, language);
    return [
      yield* this.#terms.lookUp(STEM_PREFIX + stem, fields),
      stem === text ? undefined : yield* this.#terms.lookUp(stem, fields),
    ];
  }

  /** A node for each of the word's groups. The word is among its synonyms, so it scores higher than they do. */
  *#synonyms(text: string, fields: ByField<boolean>): Work<readonly Found[]> {
    const { synonyms } = this.#options;
    const groups: Found[] = [];
    for (const group of synonyms?.groupsByWord().get(text) ?? []) {
      const members: Plan[] = [];
      for (const synonym of synonyms?.wordsByGroup().get(group) ?? []) {
        this.#countWord();
        const member = yield* this.#literal(synonym, fields, { isPhrase: true });
        if (member !== undefined) members.push(member);
        yield;
      }
      yield* this.#countAsOne(members);
      groups.push(unionNodeOf('expansion', members));
    }
    return groups;
  }

  /** RediSearch indexes a group as one term, so a rare synonym weighs no more than a frequent one. */
  *#countAsOne(members: readonly Plan[]): Work {
    const { documentFrequencies } = this.#snapshot.fields.text;
    let sum = 0;
    for (const { documents, operator } of members) {
      if (documents !== undefined) sum += documents;
      else if (operator.kind === 'word')
        sum += yield* documentFrequencies.of(operator.docIds, operator.term, this.#snapshot);
      yield;
    }
    for (const member of members) member.documents = Math.min(sum, corpusOf(this.#snapshot).count);
  }

  /** The text as one term, or in Chinese also as all the words that it consists of. */
  *#literal(
    text: string,
    fields: ByField<boolean>,
    { weight, isPhrase }: { readonly weight?: number | undefined; readonly isPhrase: boolean },
  ): Work<Found> {
    const whole = yield* this.#terms.lookUp(text, fields, weight);
    const parts = this.#options.language === CHINESE ? yield* this.#partsOf(text) : undefined;
    if (parts === undefined || parts.length === 0) return whole;
    const found: Plan[] = [];
    for (const part of parts) {
      const node = yield* this.#terms.lookUp(part, fields);
      if (node !== undefined) found.push(node);
      yield;
    }
    if (found.length < parts.length) return whole;
    const cost = found.reduce((least, node) => Math.min(least, node.cost), Infinity);
    const slop = isPhrase && found.length > 1 ? 0 : undefined;
    const all = nodeOf({ kind: 'intersection', slop, isInOrder: slop === 0 }, cost, weight, found);
    return whole === undefined ? all : unionNodeOf('expansion', [whole, all]);
  }

  /** The words into which a Chinese document would divide the text. Undefined if that is the text itself. */
  *#partsOf(text: string): Work<readonly string[] | undefined> {
    if (isAscii(text)) return undefined;
    const parts: string[] = [];
    // The text is unescaped already, so its ASCII punctuation belongs to its words.
    const escaped = text.replace(/[ -/:-@[-`{-~]/g, '\\$&');
    for (const tokenizer = new ChineseTokenizer(bytesOfText(escaped)); tokenizer.next();) {
      this.#countWord();
      const { word } = tokenizer;
      this.#snapshot.memory.take(NODE_BYTES + word.length);
      if (!this.#snapshot.schema.stopwords.has(word)) parts.push(word);
      yield;
    }
    return parts[0] === text ? undefined : parts;
  }

  #countWord(): void {
    if ((this.#addedWords += 1) > ADDED_WORDS_MAX) throw TOO_MANY_WORDS;
  }
}
