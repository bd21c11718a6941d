/**
 * Splits a Chinese text into words. `Intl.Segmenter` divides each run of ideographs by its dictionary. The text between
 * the runs is split as in other languages, and also at line breaks and at Chinese punctuation.
 */
import { definiteError } from '../../../common/fault.ts';
import { noteProgress } from '../../../common/progress.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { CHINESE } from '../schema/languages.ts';
import { isSeparator, Tokenizer, type Words } from './tokenizer.ts';

/** The segmenter takes time in proportion to its input for each word, so it gets this many characters at once. */
const RUN_LENGTH_MAX = 64;

/** These two match one character of UTF-8, in a binary (latin1) string. The first also matches Japanese kana. */
const IDEOGRAPH =
  /^(?:\xe3\x80[\x85-\x87]|(?:\xe3[\x81-\x83\x90-\xbf]|[\xe4-\xe9][\x80-\xbf]|\xef[\xa4-\xab]|\xf0[\xa0-\xb2][\x80-\xbf])[\x80-\xbf])/;
const PUNCTUATION =
  /^(?:\xc2[\xa0\xb7]|(?:\xe2[\x80\x81]|\xe3\x80|\xef[\xb8\xb9])[\x80-\xbf]|\xef\xbc[\x80-\x8f\x9a-\xa0\xbb-\xbf]|\xef\xbd[\x80\x9b-\xa5])/;

const CHARACTER_BYTES_MAX = 4;
const BACKSLASH = 0x5c;

const NO_DICTIONARY = new CommandError(
  definiteError(
    'LANGUAGE chinese needs a Node.js with the full data of ICU: install it, for example by the package nodejs-full-i18n or icu-data-full, and restart the server',
  ),
);

const lazy: { segmenter?: Intl.Segmenter } = {};

/**
 * Some systems give Node.js only the English data of ICU. Those lack the rules for dividing text, too, and `segment` is
 * then a segmentation fault (nodejs/node, issue 51752). So the segmenter is used only if ICU has the Chinese locale.
 */
function segmenter(): Intl.Segmenter {
  if (lazy.segmenter === undefined && Intl.Segmenter.supportedLocalesOf('zh').length === 0)
    throw NO_DICTIONARY;
  return (lazy.segmenter ??= new Intl.Segmenter('zh', { granularity: 'word' }));
}

/** @throws CommandError if this server cannot divide texts of the language into words. */
export function checkDividable(language: string): void {
  if (language === CHINESE) segmenter();
}

export const tokenizerOf = (text: Buffer, language: string): Words =>
  language === CHINESE ? new ChineseTokenizer(text) : new Tokenizer(text);

export class ChineseTokenizer implements Words {
  from = 0;
  to = 0;
  normalized: string | undefined;
  readonly text: Buffer;
  /** The byte lengths of the words that follow in the current run, last first. */
  #lengths: number[] = [];

  constructor(text: Buffer) {
    const zero = text.indexOf(0);
    this.text = zero < 0 ? text : text.subarray(0, zero);
  }

  get word(): string {
    return this.normalized ?? this.text.toString('latin1', this.from, this.to);
  }

  next(): boolean {
    while (this.to < this.text.length) {
      noteProgress();
      this.from = this.to;
      this.normalized = undefined;
      if (this.#lengths.length === 0) this.#lengths = this.#segmented();
      const length = this.#lengths.pop();
      this.to += length ?? this.#separatorAt(this.from);
      if (length !== undefined || (this.to === this.from && this.#readOther())) return true;
    }
    return false;
  }

  /** The lengths of the words in the run of ideographs that begins at `from`, last first. */
  #segmented(): number[] {
    let end = this.from;
    let count = 0;
    for (; count < RUN_LENGTH_MAX; count += 1) {
      const length = this.#lengthAt(end, IDEOGRAPH);
      if (length === 0) break;
      end += length;
    }
    if (count === 0) return [];
    const segments = segmenter().segment(this.text.toString('utf8', this.from, end));
    const lengths = Array.from(segments, ({ segment }) => Buffer.byteLength(segment));
    // The last word of a run that was cut may be incomplete, and is read again with what follows it.
    if (count === RUN_LENGTH_MAX && lengths.length > 1) lengths.pop();
    return lengths.reverse();
  }

  /** Reads up to the next separator or ideograph. Returns false if nothing of that is left after normalizing. */
  #readOther(): boolean {
    const { text } = this;
    let end = this.from;
    while (end < text.length && this.#separatorAt(end) === 0 && this.#lengthAt(end, IDEOGRAPH) === 0) {
      noteProgress();
      end += text[end] === BACKSLASH && (text[end + 1] ?? 0) < 0x80 ? 2 : 1;
    }
    this.to = Math.min(end, text.length);
    const tokenizer = new Tokenizer(text.subarray(this.from, this.to));
    const isWord = tokenizer.next();
    this.normalized = tokenizer.normalized;
    return isWord;
  }

  /** The length of the separator at this offset, or 0. */
  #separatorAt(at: number): number {
    const byte = this.text[at] ?? 0;
    return byte < 0x20 || isSeparator(byte) ? 1 : this.#lengthAt(at, PUNCTUATION);
  }

  #lengthAt(at: number, character: RegExp): number {
    if ((this.text[at] ?? 0) < 0xc2) return 0;
    return character.exec(this.text.toString('latin1', at, at + CHARACTER_BYTES_MAX))?.[0].length ?? 0;
  }
}
