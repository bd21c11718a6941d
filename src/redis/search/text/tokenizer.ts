/**
 * Splits a text into words, as RediSearch does. Blanks and punctuation separate words, unless a backslash precedes
 * them. Control characters are dropped, so a line break does not separate words. A zero byte ends the text. Removing
 * stop words is left to the caller.
 */
import { noteProgress } from '../../../common/progress.ts';
import { lowerCaseOf } from './case.ts';

const SEPARATORS = ' \t,./(){}[]:;~!@#$%^&*-=+|\'`"<>?';

/** Byte classes, as bit flags. A word of only PLAIN bytes is already normalized, so it need not be copied. */
const PLAIN = 0;
const CAPITAL = 1;
const SPECIAL = 2;
const SEPARATOR = 4;

const BACKSLASH = 0x5c;

const isControl = (byte: number): boolean => byte < 0x20 || byte === 0x7f;

const CLASSES = Uint8Array.from({ length: 256 }, (_, byte) => {
  if (SEPARATORS.includes(String.fromCharCode(byte))) return SEPARATOR;
  if (isControl(byte) || byte === BACKSLASH || byte >= 0x80) return SPECIAL;
  return byte >= 0x41 && byte <= 0x5a ? CAPITAL : PLAIN;
});

export const isSeparator = (byte: number): boolean => CLASSES[byte] === SEPARATOR;

export type Words = Pick<Tokenizer, 'text' | 'from' | 'to' | 'normalized' | 'word' | 'next'>;

export class Tokenizer {
  /** The byte range of the current word in the text. */
  from = 0;
  to = -1;
  /** The current word, lower-cased and unescaped. Undefined if its raw bytes need no normalizing. */
  normalized: string | undefined;
  readonly text: Buffer;
  readonly #end: number;

  constructor(text: Buffer) {
    const zero = text.indexOf(0);
    this.text = text;
    this.#end = zero < 0 ? text.length : zero;
  }

  get word(): string {
    return this.normalized ?? this.text.toString('latin1', this.from, this.to);
  }

  /** Goes to the next word, if there is one. */
  next(): boolean {
    while (this.to + 1 < this.#end) {
      noteProgress();
      const classes = this.#scan();
      this.normalized = classes === PLAIN ? undefined : this.#normalize(classes);
      if (this.to > this.from && this.normalized !== '') return true;
    }
    return false;
  }

  /** Advances to the next separator, and returns the bitwise OR of the classes of the bytes scanned. */
  #scan(): number {
    const { text } = this;
    const end = this.#end;
    let classes = PLAIN;
    let at = this.to + 1;
    this.from = at;
    while (at < end) {
      const byte = text[at] ?? 0;
      const found = CLASSES[byte] ?? PLAIN;
      if (found === SEPARATOR) break;
      classes |= found;
      at += byte === BACKSLASH ? 2 : 1;
    }
    this.to = Math.min(at, end);
    return classes;
  }

  #normalize(classes: number): string {
    if (classes === CAPITAL) return this.text.toString('latin1', this.from, this.to).toLowerCase();
    const bytes = Buffer.from(this.text.subarray(this.from, this.to));
    let length = 0;
    for (let at = 0; at < bytes.length; at++) {
      noteProgress();
      if (bytes[at] === BACKSLASH) at++;
      const byte = bytes[at] ?? 0;
      if (!isControl(byte)) bytes[length++] = byte;
    }
    return lowerCaseOf(bytes.toString('latin1', 0, length));
  }
}
