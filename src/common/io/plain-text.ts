/**
 * Decodes all text files that users supply. Whatever encoding an editor or a shell has used, the result is UTF-8
 * without a byte order mark:
 *
 *     EF BB BF  "a"      as Notepad and Excel save it     → "a"
 *     FF FE "a" 00       as PowerShell 5 redirects it     → "a"
 *     "a"                everything else                  → as it is
 *
 * Bytes that are invalid in these encodings are never replaced silently. They stay invalid in the result, so that a
 * caller that needs text can reject them (`isUtf8`).
 */
import { isUtf8 } from 'node:buffer';
import { StringDecoder } from 'node:string_decoder';

import { EMPTY } from '../util/empty.ts';

export { isUtf8 };

/** The byte order mark in UTF-8. */
export const MARK = Buffer.from([0xef, 0xbb, 0xbf]);

/** The error text for a file with invalid bytes. The caller puts the file's name in front. */
export const NOT_UTF8 = 'has bytes that are not UTF-8: save the file as UTF-8';

type Form = 'bytes' | 'utf16le' | 'utf16be';

/** The number of leading bytes needed to detect the encoding. */
const START_BYTES = 3;

/** A byte that never occurs in UTF-8. */
const NO_TEXT = Buffer.from([0xff]);

/** Matches a lone UTF-16 surrogate. */
const HALF = /(\p{Surrogate})/u;

/** Converts the whole content of a small file to UTF-8 without a byte order mark. */
export function plainBytes(bytes: Buffer): Buffer {
  const text = new PlainText();
  return Buffer.concat([text.push(bytes), text.end()]);
}

/** Converts UTF-8 `text` to the encoding in which the file `original` was saved. */
export function savedLike(original: Buffer, text: Buffer): Buffer {
  const form = formOf(original);
  if (form === 'bytes')
    return original.subarray(0, MARK.length).equals(MARK) ? Buffer.concat([MARK, text]) : text;
  const units = Buffer.from(`\ufeff${text.toString()}`, 'utf16le');
  return form === 'utf16be' ? units.swap16() : units;
}

function formOf([first, second]: Buffer): Form {
  if (first === 0xff && second === 0xfe) return 'utf16le';
  return first === 0xfe && second === 0xff ? 'utf16be' : 'bytes';
}

/**
 * The lines of a small file, with one character per byte. Lines may end with LF, CRLF or CR. In binary data, such as a
 * random secret, only LF ends a line.
 */
export function linesIn(bytes: Buffer): readonly string[] {
  const text = plainBytes(bytes);
  return text.toString('latin1').split(isUtf8(text) ? /\r\n?|\n/ : '\n');
}

/** A streaming decoder, which needs memory for only one piece at a time. */
export class PlainText {
  #form: Form | undefined;
  /** Bytes that cannot be decoded yet: the start of the file, or half a UTF-16 unit. */
  #rest = EMPTY;
  readonly #decoder = new StringDecoder('utf16le');

  push(piece: Buffer): Buffer {
    const bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece]);
    this.#rest = EMPTY;
    if (this.#form !== undefined) return this.#read(bytes);
    if (bytes.length >= START_BYTES) return this.#begin(bytes);
    this.#rest = bytes;
    return EMPTY;
  }

  end(): Buffer {
    const begun = this.#form === undefined ? this.#begin(this.#rest) : EMPTY;
    const half = this.#form === 'bytes' || this.#rest.length === 0 ? EMPTY : NO_TEXT;
    return Buffer.concat([begun, utf8Of(this.#decoder.end()), half]);
  }

  #begin(bytes: Buffer): Buffer {
    this.#rest = EMPTY;
    this.#form = formOf(bytes);
    if (this.#form !== 'bytes') return this.#read(bytes.subarray(2));
    return bytes.subarray(0, MARK.length).equals(MARK) ? bytes.subarray(MARK.length) : bytes;
  }

  #read(bytes: Buffer): Buffer {
    if (this.#form === 'bytes') return bytes;
    const whole = bytes.length - (bytes.length % 2);
    this.#rest = bytes.subarray(whole);
    const units = bytes.subarray(0, whole);
    return utf8Of(this.#decoder.write(this.#form === 'utf16be' ? Buffer.from(units).swap16() : units));
  }
}

/** Encodes a lone surrogate as an invalid byte. `Buffer.from` would silently replace it with U+FFFD. */
function utf8Of(text: string): Buffer {
  if (!HALF.test(text)) return Buffer.from(text);
  return Buffer.concat(text.split(HALF).map((part) => (HALF.test(part) ? NO_TEXT : Buffer.from(part))));
}
