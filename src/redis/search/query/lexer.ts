/** Tokenizes a query. The longest match wins, and punctuation with no special meaning separates words like a space. */

const SIGNS = ['"', '|', '(', ')', '{', '}', '[', ']', ':', ';', '-', '~', '*', '%'] as const;

export type TokenKind =
  | (typeof SIGNS)[number]
  | '=>'
  | 'word'
  | 'stopword'
  | 'number'
  | 'quoted'
  | 'prefix'
  | 'suffix'
  | 'infix'
  | 'wildcard'
  | 'field'
  | 'parameter'
  | 'end';

export interface Token {
  readonly kind: TokenKind;
  /** The text keeps its escapes, but not the quotes, stars, `@` or `$` around it. */
  readonly text: string;
  readonly at: number;
  readonly end: number;
  /** Whether `text` is the name of a parameter. */
  readonly isParameter: boolean;
}

const BACKSLASH = 0x5c;
const ESCAPE = /\\([\t-\r -/:-@[-`{-~])/g;
const NUMBER = /[+-]?(?:\d+(?:\.\d+)?(?:e[+-]?\d+)?|inf(?![\w\x80-\xff]))/iy;
const LEGACY_NUMBER = /-?\d+(?:\.\d+)?(?:[eE]-?\d+)?|[+-]?inf(?![\w\x80-\xff])/y;

const tableOf = (pattern: RegExp): Uint8Array =>
  Uint8Array.from({ length: 256 }, (_, byte) => Number(pattern.test(String.fromCharCode(byte))));

const IN_WORD = tableOf(/[\w\x80-\xff]/);
const ESCAPABLE = tableOf(/[\t-\r -/:-@[-`{-~]/);
const BEGINS_NUMBER = tableOf(/[\d+\-iI]/);
const BEGINS_TOKEN = tableOf(/[\w\x80-\xff"|(){}[\]:;\-~*%\\@$'+=]/);
const SIGN_KINDS: ReadonlyMap<string, TokenKind> = new Map(SIGNS.map((sign) => [sign, sign]));

const isQuote = (letter: string | undefined): boolean => letter === '"' || letter === "'";

export const unescaped = (text: string): string => (text.includes('\\') ? text.replace(ESCAPE, '$1') : text);

export class Lexer {
  readonly #text: string;
  readonly #isLegacy: boolean;

  /** `isLegacy`: the query is in dialect 1. */
  constructor(text: string, isLegacy: boolean) {
    this.#text = text;
    this.#isLegacy = isLegacy;
  }

  /** The first token at or after the offset. */
  tokenFrom(from: number): Token | undefined {
    for (let at = from; at < this.#text.length; at += 1) {
      const token = BEGINS_TOKEN[this.#text.charCodeAt(at)] === 1 ? this.#tokenAt(at) : undefined;
      // A lone underscore is not a word.
      if (token !== undefined && (token.kind !== 'word' || token.text !== '_')) return token;
    }
    return undefined;
  }

  #tokenAt(at: number): Token | undefined {
    const first = this.#text.charAt(at);
    if (first === '@') return this.#nameAt('field', at);
    // The token's text is the two characters after the `=`, because RediSearch's syntax errors quote them.
    if (first === '=' && this.#text[at + 1] === '>')
      return tokenOf('=>', this.#text.slice(at + 1, at + 3), at, at + 2);
    const token = first === '*' ? this.#suffixAt(at) : (this.#wildcardAt(at) ?? this.#prefixOrValueAt(at));
    const sign = SIGN_KINDS.get(first);
    return token ?? (sign && tokenOf(sign, '', at, at + 1));
  }

  #prefixOrValueAt(at: number): Token | undefined {
    const value = this.#valueAt(at);
    if (value === undefined || this.#text[value.end] !== '*' || !this.#takesStar(value)) return value;
    return { kind: 'prefix', text: value.text, at, end: value.end + 1, isParameter: value.isParameter };
  }

  #suffixAt(at: number): Token | undefined {
    const value = this.#valueAt(at + 1);
    if (value === undefined || !this.#takesStar(value)) return undefined;
    const { text, end, isParameter } = value;
    return this.#text[end] === '*'
      ? { kind: 'infix', text, at, end: end + 1, isParameter }
      : { kind: 'suffix', text, at, end, isParameter };
  }

  #takesStar({ text, isParameter }: Token): boolean {
    return text !== '' && !(isParameter && this.#isLegacy);
  }

  #valueAt(at: number): Token | undefined {
    const first = this.#text[at];
    if (first === '$') return this.#nameAt('parameter', at);
    if (isQuote(first)) return this.#quotedAt('quoted', at);
    const numberEnd = this.#endOfNumber(at);
    const end = Math.max(numberEnd, this.#endOfWord(at));
    if (end === at) return undefined;
    return tokenOf(end === numberEnd ? 'number' : 'word', this.#text.slice(at, end), at, end);
  }

  #nameAt(kind: TokenKind, at: number): Token | undefined {
    const end = this.#endOfWord(at + 1);
    return end === at + 1 ? undefined : tokenOf(kind, this.#text.slice(at + 1, end), at, end);
  }

  #wildcardAt(at: number): Token | undefined {
    if (this.#text[at] !== 'w' || this.#text[at + 1] !== "'") return undefined;
    const quoted = this.#quotedAt('wildcard', at + 1);
    if (quoted?.kind !== 'wildcard') return undefined;
    const isParameter = quoted.text.startsWith('$');
    const text = quoted.text.slice(Number(isParameter));
    return { kind: 'wildcard', text, at: at + 2, end: quoted.end, isParameter };
  }

  #quotedAt(kind: TokenKind, at: number): Token | undefined {
    if (this.#isLegacy) return undefined;
    const text = this.#text;
    for (let end = at + 1; end < text.length; end += text[end] === '\\' ? 2 : 1)
      if (text[end] === text[at])
        return tokenOf(end === at + 1 ? 'word' : kind, text.slice(at + 1, end), at, end + 1);
    return undefined;
  }

  #endOfNumber(at: number): number {
    if (at >= this.#text.length || BEGINS_NUMBER[this.#text.charCodeAt(at)] !== 1) return at;
    const pattern = this.#isLegacy ? LEGACY_NUMBER : NUMBER;
    pattern.lastIndex = at;
    return pattern.test(this.#text) ? pattern.lastIndex : at;
  }

  #endOfWord(at: number): number {
    const text = this.#text;
    let end = at;
    while (end < text.length) {
      const byte = text.charCodeAt(end);
      if (IN_WORD[byte] === 1) end += 1;
      else if (byte === BACKSLASH && ESCAPABLE[text.charCodeAt(end + 1)] === 1) end += 2;
      else break;
    }
    return end;
  }
}

export const tokenOf = (kind: TokenKind, text: string, at: number, end: number): Token => ({
  kind,
  text,
  at,
  end,
  isParameter: kind === 'parameter',
});
