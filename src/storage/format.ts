/**
 * Checks the on-disk format version, which is stored in the coordination journal and in each slave's identity record.
 * It rises with the cluster's feature version (`feature-version.ts`). A server that finds a newer format than it knows
 * reports an error, and changes nothing.
 */

export class LaterFormat extends Error {
  override readonly name = 'LaterFormat';
}

/**
 * `format` is undefined in records that predate format versions. Such records count as format 1.
 * @throws LaterFormat, whose message is meant to follow the words "the data in DIR".
 */
export function checkFormat(format = 1, known: number): void {
  if (format > known)
    throw new LaterFormat(
      `was written by a later version of Piazza (format ${format}), and this one reads up to format ${known}: start that version again`,
    );
}
