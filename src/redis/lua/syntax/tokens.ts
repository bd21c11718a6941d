/**
 * The Lua tokenizer. Strings hold raw bytes, one per character.
 *
 * Errors have the same messages and line numbers as in Lua, because clients see them.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { numberIn } from '../../../common/libc/numbers.ts';
import { constantOf, EMPTY_STRING, type LuaString } from '../lua-string.ts';

/** Thrown if a text is not valid Lua. */
export class SyntaxFaultError extends Error {}

const KEYWORDS: ReadonlySet<string> = new Set([
  'and',
  'break',
  'do',
  'else',
  'elseif',
  'end',
  'false',
  'for',
  'function',
  'if',
  'in',
  'local',
  'nil',
  'not',
  'or',
  'repeat',
  'return',
  'then',
  'true',
  'until',
  'while',
]);

const SYMBOL = /\.\.\.|\.\.|==|~=|<=|>=|[-+*/%^#<>=(){}[\];:,.]/y;
const NUMBER = /(?:\d|\.\d)[\d.]*(?:[eE][-+]?)?\w*/y;
const NAME = /[A-Za-z_]\w*/y;
const BLANK = /[ \t\v\f]+/y;
const NEWLINE = /\r\n|\n\r|\n|\r/y;
const LONG = /\[(=*)\[/y;
const PLAIN = /[^"'\\\n\r]+/y;
const DIGITS = /\d{1,3}/y;
const COMMENT = /[^\n\r]+/y;
const MINUS = 0x2d;

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

const END = '<eof>';

export class LuaTokens {
  readonly #source: string;
  readonly #chunk: string;
  #at = 0;
  #start = 0;
  line = 1;
  /** The line on which the previous token ended. */
  lastLine = 1;
  /** `name`, `string`, `number`, `<eof>`, or the keyword or symbol itself. */
  kind = '';
  text = EMPTY_STRING;
  number = 0;

  constructor(source: string, chunk: string) {
    this.#source = source;
    this.#chunk = chunk;
    this.next();
  }

  fail(text: string, near = this.kind === END ? END : this.#source.slice(this.#start, this.#at)): never {
    const shown = near.replace(/^[\x00-\x1f\x7f]$/, (char) => `char(${char.charCodeAt(0)})`);
    const place = near === '' ? '' : ` near '${shown}'`;
    throw new SyntaxFaultError(`${this.#chunk}:${this.line}: ${text}${place}`);
  }

  next(): void {
    noteWork();
    this.lastLine = this.line;
    this.#skip();
    this.#start = this.#at;
    this.kind = this.#read();
  }

  /** The kind of the token after this one. */
  peek(): string {
    const { line, lastLine, kind, text, number } = this;
    const at = this.#at;
    const start = this.#start;
    this.next();
    const next = this.kind;
    Object.assign(this, { line, lastLine, kind, text, number });
    this.#at = at;
    this.#start = start;
    return next;
  }

  accept(kind: string): boolean {
    if (this.kind !== kind) return false;
    this.next();
    return true;
  }

  expect(kind: string): void {
    if (!this.accept(kind)) this.fail(`'${kind}' expected`);
  }

  /** Expects the token `kind`, such as `end` or `)`, which closes the token `opener` from line `line`. */
  close(kind: string, opener: string, line: number): void {
    if (this.accept(kind)) return;
    this.fail(
      line === this.line ? `'${kind}' expected` : `'${kind}' expected (to close '${opener}' at line ${line})`,
    );
  }

  name(): LuaString {
    const { text } = this;
    if (this.kind !== 'name') this.fail("'<name>' expected");
    this.next();
    return text;
  }

  /** Consumes and returns the match of `pattern` at the current position. No pattern matches the empty string. */
  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    if (!pattern.test(this.#source)) return undefined;
    const start = this.#at;
    this.#at = pattern.lastIndex;
    return this.#source.slice(start, this.#at);
  }

  #skip(): void {
    // White space and `-` have lower character codes than all letters, so one comparison rules out most tokens.
    while (this.#source.charCodeAt(this.#at) <= MINUS) {
      if (this.#take(NEWLINE) !== undefined) this.line += 1;
      else if (this.#source.startsWith('--', this.#at)) this.#comment();
      else if (this.#take(BLANK) === undefined) return;
    }
  }

  #comment(): void {
    this.#start = this.#at;
    this.#at += 2;
    const long = this.#take(LONG);
    if (long !== undefined) this.#long(long, 'comment');
    else this.#take(COMMENT);
  }

  #read(): string {
    const char = this.#source[this.#at];
    if (char === undefined) return END;
    const name = this.#take(NAME);
    if (name !== undefined) {
      this.text = constantOf(name);
      return KEYWORDS.has(name) ? name : 'name';
    }
    if (char === '"' || char === "'") return this.#quoted(char);
    const long = char === '[' ? this.#take(LONG) : undefined;
    if (long !== undefined) return this.#long(long, 'string');
    const numeral = this.#take(NUMBER);
    if (numeral !== undefined) {
      this.number = numberIn(numeral) ?? this.fail('malformed number');
      return 'number';
    }
    const symbol = this.#take(SYMBOL);
    if (symbol !== undefined) return symbol;
    this.#at += 1;
    // As in Lua, any other character becomes a token, which the parser then rejects.
    return char;
  }

  /** Reads a long string or comment, `[[…]]`. Every line break becomes `\n`, and a leading one is dropped. */
  #long(open: string, what: string): string {
    const close = open.replaceAll('[', ']');
    const from = this.#at;
    const to = this.#source.indexOf(close, from);
    const body = this.#source.slice(from, to === -1 ? undefined : to).replace(/\r\n|\n\r|\r/g, '\n');
    for (let at = body.indexOf('\n'); at !== -1; at = body.indexOf('\n', at + 1)) this.line += 1;
    if (to === -1) this.fail(`unfinished long ${what}`, END);
    this.#at = to + close.length;
    this.text = constantOf(body.startsWith('\n') ? body.slice(1) : body);
    return 'string';
  }

  #quoted(quote: string): string {
    const parts: string[] = [];
    this.#at += 1;
    for (;;) {
      const plain = this.#take(PLAIN);
      if (plain !== undefined) parts.push(plain);
      const char = this.#source[this.#at];
      if (char === undefined) this.fail('unfinished string', END);
      if (char === '\n' || char === '\r') this.fail('unfinished string', quote + parts.join(''));
      this.#at += 1;
      if (char === quote) break;
      parts.push(char === '\\' ? this.#escaped(quote, parts) : char);
    }
    this.text = constantOf(parts.join(''));
    return 'string';
  }

  #escaped(quote: string, before: readonly string[]): string {
    const digits = this.#take(DIGITS);
    if (digits !== undefined) {
      if (Number(digits) > 255) this.fail('escape sequence too large', quote + before.join(''));
      return String.fromCharCode(Number(digits));
    }
    if (this.#take(NEWLINE) !== undefined) {
      this.line += 1;
      return '\n';
    }
    const char = this.#source[this.#at] ?? '';
    this.#at += char.length;
    return ESCAPES[char] ?? char;
  }
}
