/**
 * Reads fields from a member's attributes. Attributes are stored unchecked, so they are read only as far as the last
 * wanted field, and what follows it may be anything. The first of several fields with one name counts.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { NULL, NUMERAL_LENGTH_MAX, type Value } from './values.ts';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const SPACE = 0x20;

const WORD = /[-+.\w]*/y;
const NUMERAL = /^[-+\d][-+.\deE]*$/;

const LITERALS: ReadonlyMap<string, Value> = new Map<string, Value>([
  ['true', 1],
  ['false', 0],
  ['null', NULL],
]);

/** As in Redis, any other escaped character stands for itself, so `\u` is not decoded. */
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** A field with arrays that are nested more deeply counts as missing. */
const DEPTH_MAX = 64;

/**
 * The values of the fields, by their numbers. Returns undefined if one is missing, is not valid JSON, or has an object.
 */
export function fieldsIn(text: string, wanted: ReadonlyMap<string, number>): readonly Value[] | undefined {
  return wanted.size === 0 ? [] : new AttributesReader(text).fields(wanted);
}

class AttributesReader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  fields(wanted: ReadonlyMap<string, number>): readonly Value[] | undefined {
    const values: Value[] = [];
    let missing = wanted.size;
    for (let separator = '{'; missing > 0; separator = ',') {
      const name = this.#take(separator) ? this.#rawString() : undefined;
      if (name === undefined || !this.#take(':')) return undefined;
      const index = wanted.get(name);
      if (index === undefined || values[index] !== undefined) {
        if (this.#skipValue()) continue;
        return undefined;
      }
      const value = this.#value(0);
      if (value === undefined) return undefined;
      values[index] = value;
      missing -= 1;
    }
    return values;
  }

  #value(depth: number): Value | undefined {
    if (this.#take('[')) return depth < DEPTH_MAX ? this.#elements(depth + 1) : undefined;
    if (this.#peek() !== '"') return this.#scalar();
    const raw = this.#rawString();
    return raw?.includes('\\') === true ? unescaped(raw) : raw;
  }

  #elements(depth: number): Value | undefined {
    const elements: Value[] = [];
    if (this.#take(']')) return elements;
    do {
      const element = this.#value(depth);
      if (element === undefined) return undefined;
      elements.push(element);
    } while (this.#take(','));
    return this.#take(']') ? elements : undefined;
  }

  /** Reads a number, `true`, `false` or `null`. */
  #scalar(): Value | undefined {
    const word = this.#word();
    if (word.length > NUMERAL_LENGTH_MAX) return undefined;
    if (!NUMERAL.test(word)) return LITERALS.get(word);
    const number = Number(word);
    return Number.isNaN(number) ? undefined : number;
  }

  #word(): string {
    WORD.lastIndex = this.#at;
    const [word = ''] = WORD.exec(this.#text) ?? [];
    this.#at += word.length;
    return word;
  }

  /** Reads a string, and leaves its escapes as they are. */
  #rawString(): string | undefined {
    if (!this.#take('"')) return undefined;
    const text = this.#text;
    const from = this.#at;
    for (let at = from; at < text.length; at += 1) {
      const code = text.charCodeAt(at);
      if (code === BACKSLASH) at += 1;
      if (code !== QUOTE) continue;
      this.#at = at + 1;
      return text.slice(from, at);
    }
    return undefined;
  }

  /** Only the brackets and the strings of an object or an array are checked, and only the characters of a number. */
  #skipValue(): boolean {
    if (!'{["'.includes(this.#peek())) return isScalar(this.#word());
    let depth = 0;
    do {
      const next = this.#peek();
      if (next === '' || (next === '"' && this.#rawString() === undefined)) return false;
      if (next !== '"') this.#at += 1;
      depth += Number(next === '{' || next === '[') - Number(next === '}' || next === ']');
    } while (depth > 0);
    return true;
  }

  /** Skips blanks, and returns the next character, or an empty string at the end. */
  #peek(): string {
    noteWork();
    while (this.#at < this.#text.length && this.#text.charCodeAt(this.#at) <= SPACE) this.#at += 1;
    return this.#text.charAt(this.#at);
  }

  #take(character: string): boolean {
    const isNext = this.#peek() === character;
    if (isNext) this.#at += 1;
    return isNext;
  }
}

const isScalar = (word: string): boolean => NUMERAL.test(word) || LITERALS.has(word);

function unescaped(raw: string): string {
  const bytes = Buffer.from(raw, 'latin1');
  let length = 0;
  for (let at = 0; at < raw.length; at += 1, length += 1) {
    noteWork();
    const isEscape = raw.charCodeAt(at) === BACKSLASH;
    if (isEscape) at += 1;
    bytes[length] = (isEscape ? ESCAPES[raw.charAt(at)]?.charCodeAt(0) : undefined) ?? raw.charCodeAt(at);
  }
  return bytes.toString('latin1', 0, length);
}
