/**
 * Splits a file to import into the texts of its records. The file's beginning tells its form:
 *
 *     [                 a JSON array, in any layout
 *     { and a newline   indented objects, one after the other, as jq prints them
 *     anything else     NDJSON, with a record on each line
 */
import { plainChunks } from '../../common/io/plain-text.ts';
import { JsonSplitter, type RecordText } from './json-splitter.ts';
import { linesOf } from './lines.ts';

/** A file that begins with more blanks than this is taken for NDJSON, so that they do not fill the memory. */
const HEAD_BYTES_MAX = 64 * 1024;

const UNDECIDED = /^\s*(\{[ \t]*)?$/;
const NOT_BY_LINES = /^\s*(\[|\{[ \t]*[\r\n])/;

/** @throws {DamagedText | LineTooLong | BrokenJson} */
export async function* recordTextsOf(source: AsyncIterable<Buffer>): AsyncGenerator<RecordText> {
  const chunks = plainChunks(source);
  try {
    const head = await headOf(chunks);
    const all = chained(head, chunks);
    if (NOT_BY_LINES.test(head.toString('latin1', 0, HEAD_BYTES_MAX))) {
      const splitter = new JsonSplitter();
      for await (const chunk of all) yield* splitter.split(chunk);
      splitter.end();
    } else {
      let line = 0;
      for await (const bytes of linesOf(all)) yield { bytes, line: (line += 1) };
    }
  } finally {
    await chunks.return(undefined);
  }
}

/** Reads as much as it takes to tell the file's form. */
async function headOf(chunks: AsyncIterator<Buffer>): Promise<Buffer> {
  let head = Buffer.alloc(0);
  while (head.length < HEAD_BYTES_MAX && UNDECIDED.test(head.toString('latin1'))) {
    const next = await chunks.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  return head;
}

async function* chained(head: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield head;
  yield* rest;
}
