/**
 * The format of what servers keep on disk, in the journal and in each slave's identity. It rises with the feature version of the cluster
 * (`feature-version.ts`). A server that finds a later format than it knows leaves everything as it is, and says so.
 */

export class LaterFormat extends Error {
  override readonly name = 'LaterFormat';
}

/**
 * `format` is undefined in records from before there were formats. They are read like the first one.
 * @throws LaterFormat, whose message continues "the data in …".
 */
export function checkFormat(format = 1, known: number): void {
  if (format > known)
    throw new LaterFormat(
      `was written by a later version of Piazza (format ${format}), and this one reads up to format ${known}: start that version again`,
    );
}
