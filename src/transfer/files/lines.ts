/**
 * Splits a stream of bytes into lines of UTF-8, and limits their length. Lines may end as on any system: LF, CR LF or CR.
 * The bytes of a line are not checked.
 */
import { plainChunks } from '../../common/io/plain-text.ts';

/**
 * The longest line. An export has one key per line, so this leaves room for the key, a collection of 32 MiB with each
 * byte as a six-character escape, and a value of 128 MiB in base64.
 */
export const LINE_BYTES_MAX = 400 * 1024 * 1024;

const LF = 0x0a;
const CR = 0x0d;

export class LineTooLong extends Error {
  override readonly name = 'LineTooLong';
}

/** Yields each line without its end. The last line need not have one. */
export async function* linesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let pieces: Buffer[] = [];
  let bytes = 0;
  let isAfterCr = false;
  for await (const chunk of plainChunks(chunks)) {
    if (chunk.length === 0) continue;
    let from = isAfterCr && chunk[0] === LF ? 1 : 0;
    for (const end of lineEndsIn(chunk, from)) {
      yield Buffer.concat([...pieces, chunk.subarray(from, end)]);
      pieces = [];
      bytes = 0;
      from = end + (chunk[end] === CR && chunk[end + 1] === LF ? 2 : 1);
    }
    isAfterCr = chunk.at(-1) === CR;
    if (from < chunk.length) pieces.push(chunk.subarray(from));
    bytes += Math.max(0, chunk.length - from);
    if (bytes > LINE_BYTES_MAX) throw new LineTooLong(`is longer than ${LINE_BYTES_MAX} bytes`);
  }
  if (bytes > 0) yield Buffer.concat(pieces);
}

/** Yields the index of each line ending. CR LF counts once, at the CR. */
function* lineEndsIn(chunk: Buffer, start: number): Generator<number> {
  let lf = chunk.indexOf(LF, start);
  let cr = chunk.indexOf(CR, start);
  while (lf !== -1 || cr !== -1) {
    const end = cr === -1 || (lf !== -1 && lf < cr) ? lf : cr;
    yield end;
    const next = end === cr && lf === cr + 1 ? end + 2 : end + 1;
    // Search again only after passing the previous match, so that a chunk without CR is scanned for CR only once.
    if (lf !== -1 && lf < next) lf = chunk.indexOf(LF, next);
    if (cr !== -1 && cr < next) cr = chunk.indexOf(CR, next);
  }
}
