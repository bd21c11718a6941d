/** Parses the words, phrases and patterns that a query searches for in text fields. */
import { lowerCaseOf } from '../text/case.ts';
import { type Token, unescaped } from './lexer.ts';
import { floatOf } from './numbers.ts';
import type { Pattern, Query } from './query.ts';
import type { QueryReader } from './reader.ts';

const FUZZY_DISTANCE_MAX = 3;

const PHRASE_SEPARATORS: ReadonlySet<string> = new Set(' \t!"#%&\'()*+,-./:;<=>?@[]^`{|}~');

const normalized = (text: string): string => lowerCaseOf(unescaped(text));

const termOf = (text: string): Query => ({ kind: 'term', text: normalized(text) });

/** Returns undefined for a stop word. */
export function readWords(reader: QueryReader): Query | undefined {
  const pattern = readPattern(reader);
  if (pattern !== undefined) return { kind: pattern.kind, text: lowerCaseOf(pattern.text) };
  if (reader.isAt('%')) return readFuzzy(reader);
  if (reader.skip('"')) return readLegacyPhrase(reader);
  if (reader.skip('stopword')) return undefined;
  return reader.isLegacy ? readLegacyTerms(reader) : readTerm(reader);
}

export function readPattern(reader: QueryReader): Pattern | undefined {
  const { kind } = reader.peek();
  if (kind === 'wildcard') return { kind, text: reader.textOf(reader.next()) };
  if (kind !== 'prefix' && kind !== 'suffix' && kind !== 'infix') return undefined;
  return { kind, text: unescaped(reader.textOf(reader.next())) };
}

/** Reads consecutive terms. As in RediSearch, stop words are dropped unless they are among the first two terms. */
export function readTermList(reader: QueryReader): Token[] {
  const terms = [reader.expectTerm()];
  if (!reader.isAtTerm()) return terms;
  terms.push(reader.next());
  while (reader.isAtTerm() || reader.isAt('stopword')) {
    const term = reader.next();
    if (term.isParameter || term.kind === 'number' || !reader.isStopword(term.text)) terms.push(term);
  }
  return terms;
}

function readTerm(reader: QueryReader): Query | undefined {
  const token = reader.expectTerm();
  const text = reader.textOf(token);
  if (token.kind === 'quoted') return phraseOf(reader, text);
  if (token.kind === 'word') return reader.isStopword(text) ? undefined : termOf(text);
  const isNumber = token.kind === 'number' || floatOf(text) !== undefined;
  return isNumber ? { isVerbatim: true, ...termOf(text) } : termOf(text);
}

function phraseOf(reader: QueryReader, text: string): Query {
  const children: Query[] = [];
  for (let from = 0; from < text.length;) {
    let end = from;
    while (end < text.length && !PHRASE_SEPARATORS.has(text.charAt(end))) end += text[end] === '\\' ? 2 : 1;
    reader.countToken();
    if (end > from) children.push(termOf(text.slice(from, end)));
    from = end + 1;
  }
  return children.length === 0 ? { kind: 'none' } : { kind: 'phrase', children, isVerbatim: true };
}

/**
 * In dialect 1, a run of words binds more tightly than any operator. A number ends the run, unless it is one of the
 * first two terms.
 */
function readLegacyTerms(reader: QueryReader): Query {
  const first = termOf(reader.expectTerm().text);
  if (!reader.isAtTerm()) return first;
  const children = [first];
  do children.push(termOf(reader.next().text));
  while (reader.isAt('word'));
  return { kind: 'intersection', children };
}

function readLegacyPhrase(reader: QueryReader): Query {
  // In dialect 2 and later, a bare `"` token can only be an unclosed quote.
  if (!reader.isLegacy) throw reader.syntaxError();
  const children = readTermList(reader).map(({ text }) => termOf(text));
  reader.expect('"');
  const only = children.length === 1 ? children[0] : undefined;
  return { isVerbatim: true, ...(only ?? { kind: 'phrase', children }) };
}

function readFuzzy(reader: QueryReader): Query {
  let distance = 0;
  while (distance < FUZZY_DISTANCE_MAX && reader.skip('%')) distance += 1;
  const token = reader.isAt('stopword') ? reader.next() : reader.expectTerm();
  for (let closed = 0; closed < distance; closed += 1) reader.expect('%');
  return { kind: 'fuzzy', text: normalized(reader.textOf(token)), distance };
}
