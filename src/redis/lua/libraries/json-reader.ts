/**
 * `cjson.decode`, with cjson's error messages. `\u` escapes are decoded to UTF-8. Unescaped bytes in strings are copied
 * unchanged.
 */
import { numberIn } from '../../../common/libc/numbers.ts';
import { fail, type JsonSettings, newTable, type Null, type Run, type Value } from '../values.ts';

const BLANK = /[ \t\n\r]*/y;

const PLAIN = /[^"\\\x00]*/y;
const WORD = /true|false|null/y;
const UNICODE = /u([0-9a-fA-F]{4})/y;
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

const INVALID = 'invalid token';
const LEVELS_A_TABLE = 2;

export class JsonReader {
  readonly #run: Run;
  readonly #settings: JsonSettings;
  readonly #null: Null;
  #text = '';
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

  read(text: string): Value {
    if (text.length >= 2 && text.slice(0, 2).includes('\0')) {
      fail(this.#run, 'JSON parser does not support UTF-16 or UTF-32');
    }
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

  #match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text) ?? undefined;
    this.#at += found?.[0].length ?? 0;
    return found;
  }

  /** Parses the value that starts at the current token. Afterwards, the current token is the value's last token. */
  #whole(): Value {
    if (this.#is('T_OBJ_BEGIN')) return this.#nested(() => this.#object());
    if (this.#is('T_ARR_BEGIN')) return this.#nested(() => this.#array());
    if (!['T_STRING', 'T_NUMBER', 'T_BOOLEAN', 'T_NULL'].includes(this.#kind)) this.#refuse('value');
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
    this.#match(BLANK);
    this.#start = this.#at;
    const char = this.#text[this.#at] ?? '\0';
    if (char === '\0') this.#kind = 'T_END';
    else if (char === '"') this.#string();
    else if (SIGNS[char] !== undefined) {
      this.#kind = SIGNS[char];
      this.#at += 1;
    } else this.#word();
  }

  #word(): void {
    const [word] = this.#match(WORD) ?? [];
    if (word === undefined) return this.#number();
    this.#kind = word === 'null' ? 'T_NULL' : 'T_BOOLEAN';
    this.#value = word === 'null' ? this.#null : word === 'true';
  }

  #number(): void {
    const isOdd = this.#match(ODD) !== undefined;
    this.#at = this.#start;
    const isNumber = isOdd ? this.#settings.isInvalidDecoded : /[-0-9]/.test(this.#text.charAt(this.#at));
    this.#kind = isOdd && !isNumber ? 'invalid number' : INVALID;
    if (!isNumber) return;
    const found = this.#match(NUMBER);
    this.#value = found && numberIn(found[0]);
    this.#kind = this.#value === undefined ? 'invalid number' : 'T_NUMBER';
  }

  #string(): void {
    const parts: string[] = [];
    this.#at += 1;
    for (;;) {
      const [plain = ''] = this.#match(PLAIN) ?? [];
      parts.push(plain);
      this.#run.meter.spend(1);
      this.#run.meter.take(plain.length + 8);
      const char = this.#text[this.#at] ?? '\0';
      const part = char === '\\' ? this.#escape() : undefined;
      if (char === '\0') this.#kind = 'unexpected end of string';
      if (char === '\0' || (char === '\\' && part === undefined)) {
        this.#start = this.#at;
        return;
      }
      if (part === undefined) break;
      parts.push(part);
    }
    this.#at += 1;
    this.#kind = 'T_STRING';
    this.#value = parts.join('');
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
    const [, digits] = this.#match(UNICODE) ?? [];
    return digits === undefined ? undefined : Number.parseInt(digits, 16);
  }
}

const inBytes = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');
