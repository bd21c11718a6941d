/**
 * Reads the files that users supply. Windows saves text as UTF-8 or UTF-16 with a byte order mark. The WHATWG Encoding
 * Standard says how to decode that, and `@exodus/bytes` implements it.
 *
 * Some files may hold any bytes: secrets, users, piped commands, and the comments of a `redis.conf`. They are decoded
 * only if their byte order mark declares them to be text, and no byte of theirs is ever replaced.
 */
import { isUtf8 } from 'node:buffer';

import { getBOMEncoding, legacyHookDecode, TextDecoder } from '@exodus/bytes/encoding-lite.js';

import { EMPTY } from '../util/empty.ts';

export { isUtf8 };

/** The error text for a file with invalid bytes. The caller puts the file's name in front. */
export const NOT_UTF8 = 'has bytes that are not UTF-8: save the file as UTF-8';

const MARK_BYTES_MAX = 3;

/** The text of a file. Each invalid byte becomes U+FFFD. */
export const decodeText = (bytes: Buffer): string => legacyHookDecode(bytes);

export const hasInvalidBytes = (decoded: string): boolean => decoded.includes('\ufffd');

export class DamagedText extends Error {
  override readonly name = 'DamagedText';
}

/** The content of a file that may hold any bytes, with its text in UTF-8. @throws {DamagedText} */
export const plainBytes = (bytes: Buffer, file = 'the file'): Buffer =>
  converterOf(bytes, file)(bytes, false);

/** Like `plainBytes`, but needs memory for only one chunk at a time. */
export async function* plainChunks(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let start = EMPTY;
  let convert: Converter | undefined;
  for await (const chunk of chunks) {
    if (convert === undefined) {
      start = Buffer.concat([start, chunk]);
      if (start.length < MARK_BYTES_MAX) continue;
      convert = converterOf(start, 'the input');
      yield convert(start, true);
    } else yield convert(chunk, true);
  }
  yield convert === undefined ? plainBytes(start) : convert(EMPTY, false);
}

/**
 * The lines of a small file, with one character per byte. Lines may end with LF, CRLF or CR. In binary data, such as a
 * random secret, only LF ends a line. @throws {DamagedText}
 */
export function linesIn(bytes: Buffer, file?: string): readonly string[] {
  const text = plainBytes(bytes, file);
  return text.toString('latin1').split(isUtf8(text) ? /\r\n?|\n/ : '\n');
}

type Converter = (chunk: Buffer, hasMore: boolean) => Buffer;

function converterOf(start: Buffer, file: string): Converter {
  const encoding = getBOMEncoding(start);
  if (encoding === null) return (chunk) => chunk;
  const decoder = new TextDecoder(encoding, { fatal: true });
  return (chunk, hasMore) => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: hasMore }));
    } catch (cause) {
      const name = encoding.toUpperCase();
      throw new DamagedText(`${file} begins as ${name}, but has other bytes later: save it as UTF-8`, {
        cause,
      });
    }
  };
}
