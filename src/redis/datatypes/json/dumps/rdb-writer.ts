/**
 * Writes a document into a dump as text. RedisJSON 2.0 and later and valkey-json read that encoding (`rdb-reader.ts`).
 */
import { invariant } from '../../../../common/invariant.ts';
import { totalLength } from '../../../../common/util/slices.ts';
import { putBytes } from '../../../../common/util/short-copy.ts';
import { decodeContents, TEXTS } from '../../../keyspace/record.ts';
import { exactLengthOf, lengthOf, type RdbWriter } from '../../../rdb/plain.ts';
import { MODULE_VALUE, PART_KIND } from '../../../rdb/values/module.ts';
import { TEXT_ID } from './rdb-reader.ts';

const OPENING = Buffer.concat([exactLengthOf(TEXT_ID), lengthOf(PART_KIND.string)]);
const TAIL = lengthOf(PART_KIND.end);

const headOf = (textBytes: number): Buffer => Buffer.concat([OPENING, lengthOf(textBytes)]);

const FRAME_BYTES_MAX = headOf(2 ** 31).length + TAIL.length;

/** The pieces of JSON text in a record. The first record of a document begins with a version, which is skipped. */
function piecesIn(record: Buffer, isFirst: boolean): readonly Buffer[] {
  const contents = decodeContents(TEXTS, record);
  invariant(contents !== undefined, 'a record is whole');
  return isFirst ? contents.texts.slice(1) : contents.texts;
}

export const documentWriter: RdbWriter = {
  numberOf: () => MODULE_VALUE,
  bytesMax: ({ length }) => FRAME_BYTES_MAX + length,
  put(bytes, from, record) {
    const pieces = piecesIn(record, true);
    return [headOf(totalLength(pieces)), ...pieces, TAIL].reduce(
      (at, piece) => putBytes(bytes, at, piece),
      from,
    );
  },
  inParts() {
    let textBytes = 0;
    let measured = 0;
    let written = 0;
    return {
      measure(record) {
        measured += 1;
        textBytes += totalLength(piecesIn(record, measured === 1));
      },
      head: () => ({ number: MODULE_VALUE, bytes: headOf(textBytes) }),
      elementsOf(record) {
        written += 1;
        return piecesIn(record, written === 1);
      },
      tail: () => TAIL,
    };
  },
};
