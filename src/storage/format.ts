/**
 * The number of the on-disk format, which a slave's identity record, the metadata log's head and an archive's objects
 * state (docs/internals/formats.md). A program that finds a later format than it knows reports an error, and
 * changes nothing.
 */
import { LaterFormat } from '../common/store/sealed.ts';

/** A new kind of log entry or record raises this number, and the protocol's with it. */
export const FORMAT = 17;

/**
 * `format` is undefined in records that predate format versions. Such records count as format 1.
 * @throws LaterFormat, whose message is meant to follow the words "the data in DIR".
 */
export function checkFormat(format = 1, known = FORMAT): void {
  if (format > known)
    throw new LaterFormat(
      `was written by a later version of Piazza (format ${format}), and this one reads up to format ${known}: start that version again`,
    );
}
