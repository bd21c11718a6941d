/** The token stream of the query parser. It also resolves parameters and enforces the size limits of a query. */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import { type IndexSchema, type Field, fieldNamed } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import { lowerCaseOf } from '../text/case.ts';
import { Lexer, type Token, type TokenKind, tokenOf, unescaped } from './lexer.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';

export interface QueryContext {
  readonly schema: IndexSchema;
  readonly dialect: number;
  readonly params: ReadonlyMap<string, Buffer>;
  readonly hasStopwords: boolean;
  /** If absent, the query is read as in Redis 7. */
  readonly settings?: Pick<SearchSettings, 'redisMajor'>;
}

/** The size limits of a query, which is parsed without yielding. They allow a list of 100,000 UUIDs. */
export const TOKENS_MAX = 250_000;
export const QUERY_BYTES_MAX = 4 * 1024 * 1024;

const OPERATOR = /[\t-\r ]*([!=<>]=|[<>])[\t-\r ]*(?=[+-]?(?:\.?\d|\$|inf))/iy;

/** The two characters before a number, and its first one. */
const LEADING_POINT = /^[^.]\.\d$/;

export class QueryReader {
  /** True for dialect 1, whose grammar differs from that of all later dialects. */
  readonly isLegacy: boolean;
  readonly #context: QueryContext;
  readonly #text: string;
  readonly #lexer: Lexer;
  #token = tokenOf('end', '', 0, 0);
  #previousEnd = 0;
  /** The last non-empty token text. RediSearch's syntax errors quote it when the error is at punctuation. */
  #lastText = '';
  #tokens = 0;
  #bytes = 0;
  #fields: ReadonlyMap<string, Field> | undefined;

  constructor(text: string, context: QueryContext) {
    this.isLegacy = context.dialect < 2;
    this.#context = context;
    this.#text = text;
    this.#lexer = new Lexer(text, this.isLegacy);
    this.#countBytes(text.length);
    this.next();
  }

  peek(): Token {
    return this.#token;
  }

  peekSecond(): Token | undefined {
    return this.#lexer.tokenFrom(this.#token.end);
  }

  isAt(kind: TokenKind): boolean {
    return this.#token.kind === kind;
  }

  /** `keyword` must be given in lower case. */
  isAtKeyword(keyword: string): boolean {
    const { kind, text } = this.#token;
    return kind === 'word' && text.length === keyword.length && text.toLowerCase() === keyword;
  }

  next(): Token {
    this.countToken();
    const taken = this.#token;
    const token = this.#lexer.tokenFrom(taken.end) ?? tokenOf('end', '', taken.at, this.#text.length);
    const { kind, text, at, end } = token;
    const isStopword = this.isLegacy && kind === 'word' && this.isStopword(text);
    if (text !== '' || kind === 'word') this.#lastText = text;
    this.#token = isStopword ? tokenOf('stopword', text, at, end) : token;
    this.#previousEnd = taken.end;
    return taken;
  }

  skip(kind: TokenKind): boolean {
    if (!this.isAt(kind)) return false;
    this.next();
    return true;
  }

  expect(kind: TokenKind): Token {
    if (!this.isAt(kind)) throw this.syntaxError();
    return this.next();
  }

  /** A term is a word or a number, and from dialect 2 on also a quoted text or a parameter. */
  isAtTerm(): boolean {
    const { kind } = this.#token;
    return (
      kind === 'word' || kind === 'number' || kind === 'quoted' || (kind === 'parameter' && !this.isLegacy)
    );
  }

  expectTerm(): Token {
    if (!this.isAtTerm()) throw this.syntaxError();
    return this.next();
  }

  /**
   * The comparison operator after the token just consumed. Operators are not tokens, since they are valid only after a
   * field name.
   */
  operator(): string | undefined {
    OPERATOR.lastIndex = this.#previousEnd;
    return this.isLegacy ? undefined : OPERATOR.exec(this.#text)?.[1];
  }

  /**
   * Looks up a field by name. Building a map pays off only once the query has more tokens than the index has fields.
   */
  fieldOf(name: string): Field | undefined {
    const { schema } = this.#context;
    if (this.#tokens < schema.fields.length) return fieldNamed(schema, name);
    this.#fields ??= new Map(schema.fields.map((field) => [field.name, field]));
    return this.#fields.get(name);
  }

  /**
   * The field that a token names. From dialect 2 on, Redis 8 refuses a field that the index lacks, or that is not of
   * the `kind` that its clause needs. Otherwise such a clause matches nothing.
   */
  fieldAt({ text, at }: Token, kind?: Field['kind']): Field | undefined {
    const name = unescaped(text);
    const field = this.fieldOf(name);
    if (this.isLegacy || (this.#context.settings?.redisMajor ?? 7) < 8) return field;
    if (field === undefined) throw searchError(`Unknown field at offset ${at} near ${name}`);
    if (kind !== undefined && field.kind !== kind)
      throw searchError(`Expected a ${kind} field at offset ${at} near ${name}`);
    return field;
  }

  isStopword(text: string): boolean {
    return this.#context.hasStopwords && this.#context.schema.stopwords.has(lowerCaseOf(text));
  }

  parameterOf({ text }: Token): Buffer {
    const value = this.#context.params.get(text);
    if (value === undefined) throw searchError(`No such parameter \`${text}\``);
    this.#countBytes(value.length);
    return value;
  }

  /** The token's text, or the value of its parameter. */
  textOf(token: Token): string {
    return token.isParameter ? this.parameterOf(token).toString('latin1') : token.text;
  }

  /**
   * Like `textOf`, where a number is expected. That may begin with a point, as `.7` does. Among words, the point only
   * separates.
   */
  numericTextOf(token: Token): string {
    const hasPoint =
      token.kind === 'number' &&
      LEADING_POINT.test(this.#text.slice(Math.max(0, token.at - 2), token.at + 1));
    return hasPoint ? `.${token.text}` : this.textOf(token);
  }

  isSingleQuoted({ at }: Token): boolean {
    return this.#text[at] === "'";
  }

  syntaxError(): CommandError {
    return searchError(`Syntax error at offset ${this.#token.at} near ${this.#lastText}`);
  }

  countToken(): void {
    noteWork();
    this.#tokens += 1;
    if (this.#tokens > TOKENS_MAX)
      throw searchError(`Query is too wide: it has more than ${TOKENS_MAX} tokens`);
  }

  #countBytes(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes > QUERY_BYTES_MAX)
      throw searchError(`Query is too long: with its parameters it has more than ${QUERY_BYTES_MAX} bytes`);
  }
}
