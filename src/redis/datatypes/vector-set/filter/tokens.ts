/**
 * Splits a FILTER expression into tokens:
 *
 *     number    12, -1.5, 2e3           a minus belongs to the number only where an operand is due
 *     string    "a", 'a'                a backslash hides the next character, and both stay in the string, as in Redis
 *     list      [1, "a"]                numbers and strings
 *     field     .year, .first-name      a field at the top level of the attributes
 *
 * The other tokens are `null`, parentheses, and the operators of `values.ts`.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { NULL, NUMERAL_LENGTH_MAX, type Operator, OPERATORS, type Value } from './values.ts';

export type Token =
  | { readonly kind: 'value'; readonly value: Value }
  | { readonly kind: 'field'; readonly name: string }
  | { readonly kind: 'operator'; readonly operator: Operator }
  | { readonly kind: 'open' | 'close' };

const BLANKS = /[ \t-\r]*/y;
const NUMERAL = /-?[\d.eE]*/y;
const FIELD = /\.[\w-]+/y;
const SYMBOL = /null|not|and|or|in|\*\*|&&|\|\||[<>=!]=|[-+*/%<>!()]/y;

export class FilterTokens {
  /** The offset of the next character. After a failure, this is where the text stops making sense. */
  at = 0;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** Returns undefined if some part of the text is no token. */
  all(): readonly Token[] | undefined {
    const tokens: Token[] = [];
    while (this.#peek() !== '') {
      const last = tokens.at(-1)?.kind ?? 'open';
      const token = this.#token(last === 'open' || last === 'operator');
      if (token === undefined) return undefined;
      tokens.push(token);
    }
    return tokens;
  }

  #token(isOperandDue: boolean): Token | undefined {
    const start = this.#text.slice(this.at, this.at + 2);
    if (/^[\d"'[]/.test(start) || (isOperandDue && /^-\d/.test(start))) {
      const value = start.startsWith('[') ? this.#list() : this.#scalar();
      return value === undefined ? undefined : { kind: 'value', value };
    }
    const field = this.#take(FIELD);
    return field === '' ? this.#symbol() : { kind: 'field', name: field.slice(1) };
  }

  #symbol(): Token | undefined {
    const symbol = this.#take(SYMBOL);
    if (symbol === 'null') return { kind: 'value', value: NULL };
    if (symbol === '(' || symbol === ')') return { kind: symbol === '(' ? 'open' : 'close' };
    const operator = OPERATORS.get(symbol);
    return operator && { kind: 'operator', operator };
  }

  #scalar(): Value | undefined {
    const first = this.#peek();
    if (first === '"' || first === "'") return this.#string(first);
    if (!/[\d-]/.test(first)) return undefined;
    const numeral = this.#take(NUMERAL);
    const number = numeral.length > NUMERAL_LENGTH_MAX ? NaN : Number(numeral);
    return Number.isNaN(number) ? undefined : number;
  }

  #string(quote: string): string | undefined {
    const text = this.#text;
    const from = (this.at += 1);
    while (this.at < text.length && text[this.at] !== quote) this.at += text[this.at] === '\\' ? 2 : 1;
    if (this.at >= text.length) return undefined;
    this.at += 1;
    return text.slice(from, this.at - 1);
  }

  /** A comma may follow the last element. */
  #list(): Value | undefined {
    const elements: Value[] = [];
    for (this.at += 1; this.#peek() !== ']';) {
      const element = this.#scalar();
      if (element === undefined) return undefined;
      elements.push(element);
      if (this.#peek() === ',') this.at += 1;
      else if (this.#peek() !== ']') return undefined;
    }
    this.at += 1;
    return elements;
  }

  /** Skips blanks, and returns the next character, or an empty string at the end. */
  #peek(): string {
    noteWork();
    this.#take(BLANKS);
    return this.#text.charAt(this.at);
  }

  #take(pattern: RegExp): string {
    pattern.lastIndex = this.at;
    const [found = ''] = pattern.exec(this.#text) ?? [];
    this.at += found.length;
    return found;
  }
}
