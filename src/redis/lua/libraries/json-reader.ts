/**
 * `cjson.decode`, with cjson's error messages. `\u` escapes are decoded to UTF-8. Unescaped bytes in strings are copied
 * unchanged.
 */
import { numberIn } from '../../../common/libc/numbers.ts';
import { newTable, shared, tableOf } from '../allocation.ts';
import type { JsonSettings } from '../json-settings.ts';
import { fail, type Null, type Run, type Value } from '../values.ts';
import { ARRAY_MARK } from './json-writer.ts';
import { EMPTY_STRING, type LuaString, StringBuilder, substringOf } from '../lua-string.ts';

const BLANK = /[ \t\n\r]*/y;

const PLAIN = /[^"\\\x00]*/y;
const WORD = /true|false|null/y;
/** The usual numbers, which JavaScript reads as C does. */
const DECIMAL = /-?(?:0|[1-9]\d{0,19})(?:\.\d{1,20})?(?![\w.])/y;
const UNICODE = /u[0-9a-fA-F]{4}/y;
/** The number syntax that C's `strtod` accepts. */
const NUMBER =
  /[-+]?(?:0x(?:[0-9a-f]+\.?[0-9a-f]*|\.[0-9a-f]+)(?:p[-+]?\d+)?|(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?|inf(?:inity)?|nan)/iy;
/** The start of a number that is not valid JSON. cjson accepts such numbers unless `decode_invalid_numbers` is off. */
const ODD = /\+|-?(?:0[x0-9]|inf|nan)/iy;

const ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
};

const SIGNS: Readonly<Record<string, string>> = {
  '{': 'T_OBJ_BEGIN',
  '}': 'T_OBJ_END',
  '[': 'T_ARR_BEGIN',
  ']': 'T_ARR_END',
  ',': 'T_COMMA',
  ':': 'T_COLON',
};

const SIGNS_BY_CODE = Array.from({ length: 256 }, (_, code) => SIGNS[String.fromCharCode(code)]);

const SPACE = 0x20;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const LOOP_BYTES_MAX = 8;

const SCALARS = ['T_STRING', 'T_NUMBER', 'T_BOOLEAN', 'T_NULL'];
const INVALID = 'invalid token';
const LEVELS_A_TABLE = 2;

const ARRAY_META = shared(tableOf({ [ARRAY_MARK]: true }));

export class JsonReader {
  readonly #run: Run;
  readonly #settings: JsonSettings;
  readonly #null: Null;
  #text = EMPTY_STRING;
  #at = 0;
  #depth = 0;
  /** The current token: its name in error messages, its offset, and its value. */
  #kind = '';
  #start = 0;
  #value: Value;

  constructor(run: Run, settings: JsonSettings, empty: Null) {
    this.#run = run;
    this.#settings = settings;
    this.#null = empty;
  }

  read(text: LuaString): Value {
    if (text.length >= 2 && text.slice(0, 2).includes('\0')) {
      fail(this.#run, 'JSON parser does not support UTF-16 or UTF-32');
    }
    this.#run.meter.read(text.length);
    this.#text = text;
    this.#next();
    const value = this.#whole();
    this.#next();
    if (this.#kind !== 'T_END') this.#refuse('the end');
    return value;
  }

  #refuse(expected: string): never {
    const text = `Expected ${expected} but found ${this.#kind} at character ${this.#start + 1}`;
    return fail(this.#run, text);
  }

  #is(kind: string): boolean {
    return this.#kind === kind;
  }

  /** Consumes the text that a pattern matches at the current position, if it does. */
  #skip(pattern: RegExp): boolean {
    pattern.lastIndex = this.#at;
    if (!pattern.test(this.#text)) return false;
    this.#at = pattern.lastIndex;
    return true;
  }

  #match(pattern: RegExp): string | undefined {
    const from = this.#at;
    return this.#skip(pattern) ? this.#text.slice(from, this.#at) : undefined;
  }

  /** The byte at the current position. As in C, a zero follows the text. */
  #code(): number {
    return this.#at < this.#text.length ? this.#text.charCodeAt(this.#at) : 0;
  }

  /** Parses the value that starts at the current token. Afterwards, the current token is the value's last token. */
  #whole(): Value {
    if (this.#is('T_OBJ_BEGIN')) return this.#nested(() => this.#object());
    if (this.#is('T_ARR_BEGIN')) return this.#nested(() => this.#array());
    if (!SCALARS.includes(this.#kind)) this.#refuse('value');
    return this.#value;
  }

  #nested(read: () => Value): Value {
    this.#depth += 1;
    if (this.#depth > this.#settings.decodeDepth) {
      fail(this.#run, `Found too many nested data structures (${this.#depth}) at character ${this.#at}`);
    }
    this.#run.descend(LEVELS_A_TABLE);
    const value = read();
    this.#run.levels -= LEVELS_A_TABLE;
    this.#depth -= 1;
    return value;
  }

  #object(): Value {
    const table = newTable(this.#run);
    this.#next();
    while (!this.#is('T_OBJ_END')) {
      if (!this.#is('T_STRING')) this.#refuse('object key string');
      const key = this.#value;
      this.#next();
      if (!this.#is('T_COLON')) this.#refuse('colon');
      this.#next();
      table.set(this.#run, key, this.#whole());
      this.#next();
      if (this.#is('T_OBJ_END')) break;
      if (!this.#is('T_COMMA')) this.#refuse('comma or object end');
      this.#next();
      if (!this.#is('T_STRING')) this.#refuse('object key string');
    }
    return table;
  }

  #array(): Value {
    const table = newTable(this.#run);
    if (this.#settings.marksArrays) table.meta = ARRAY_META;
    this.#next();
    while (!this.#is('T_ARR_END')) {
      table.set(this.#run, table.items.length + 1, this.#whole());
      this.#next();
      if (this.#is('T_ARR_END')) break;
      if (!this.#is('T_COMMA')) this.#refuse('comma or array end');
      this.#next();
      if (this.#is('T_ARR_END')) this.#refuse('value');
    }
    return table;
  }

  #next(): void {
    this.#run.meter.spend(1);
    if (this.#code() <= SPACE) this.#skip(BLANK);
    this.#start = this.#at;
    const code = this.#code();
    const sign = SIGNS_BY_CODE[code];
    if (code === 0) this.#kind = 'T_END';
    else if (code === QUOTE) this.#string();
    else if (sign !== undefined) {
      this.#kind = sign;
      this.#at += 1;
    } else this.#decimal();
  }

  #decimal(): void {
    const decimal = this.#match(DECIMAL);
    if (decimal === undefined) return this.#word();
    this.#kind = 'T_NUMBER';
    this.#value = Number(decimal);
  }

  #word(): void {
    const word = this.#match(WORD);
    if (word === undefined) return this.#number();
    this.#kind = word === 'null' ? 'T_NULL' : 'T_BOOLEAN';
    this.#value = word === 'null' ? this.#null : word === 'true';
  }

  #number(): void {
    const isOdd = this.#skip(ODD);
    this.#at = this.#start;
    const isNumber = isOdd ? this.#settings.isInvalidDecoded : /[-0-9]/.test(this.#text.charAt(this.#at));
    this.#kind = isOdd && !isNumber ? 'invalid number' : INVALID;
    if (!isNumber) return;
    this.#value = numberIn(this.#match(NUMBER) ?? '');
    this.#kind = this.#value === undefined ? 'invalid number' : 'T_NUMBER';
  }

  #string(): void {
    this.#at += 1;
    const from = this.#at;
    this.#skipPlain();
    const isPlain = this.#code() === QUOTE;
    this.#value = isPlain ? substringOf(this.#run, this.#text, from, this.#at) : this.#escapedFrom(from);
    if (this.#value === undefined) this.#start = this.#at;
    else {
      this.#kind = 'T_STRING';
      this.#at += 1;
    }
  }

  /** Most strings are names, whose end a loop finds sooner than a regular expression does. */
  #skipPlain(): void {
    for (const end = this.#at + LOOP_BYTES_MAX; this.#at < end; this.#at += 1) {
      const code = this.#code();
      if (code === QUOTE || code === BACKSLASH || code === 0) return;
    }
    this.#skip(PLAIN);
  }

  /** Reads on to the closing quote, and returns the string from offset `from`. Returns undefined if it is invalid. */
  #escapedFrom(from: number): LuaString | undefined {
    const output = new StringBuilder(this.#run);
    output.add(this.#text.slice(from, this.#at));
    while (this.#code() !== 0) {
      if (this.#code() === QUOTE) return output.end();
      this.#run.meter.spend(1);
      const part = this.#escape();
      if (part === undefined) return undefined;
      output.add(part);
      output.add(this.#match(PLAIN) ?? '');
    }
    this.#kind = 'unexpected end of string';
    return undefined;
  }

  /** Decodes the escape sequence at the current position. Returns undefined if it is invalid. */
  #escape(): string | undefined {
    const start = this.#at;
    this.#at += 1;
    const char = this.#text.charAt(this.#at);
    const text = char === 'u' ? this.#unicode() : ESCAPES[char];
    if (text === undefined) {
      this.#kind = char === 'u' ? 'invalid unicode escape code' : 'invalid escape code';
      this.#at = start;
    } else if (char !== 'u') this.#at += 1;
    return text;
  }

  #unicode(): string | undefined {
    const unit = this.#unit();
    if (unit === undefined || (unit & 0xfc00) === 0xdc00) return undefined;
    if ((unit & 0xfc00) !== 0xd800) return inBytes(String.fromCharCode(unit));
    if (this.#text[this.#at] !== '\\') return undefined;
    this.#at += 1;
    const second = this.#unit();
    if (second === undefined || (second & 0xfc00) !== 0xdc00) return undefined;
    return inBytes(String.fromCharCode(unit, second));
  }

  #unit(): number | undefined {
    const digits = this.#match(UNICODE)?.slice(1);
    return digits === undefined ? undefined : Number.parseInt(digits, 16);
  }
}

const inBytes = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');
