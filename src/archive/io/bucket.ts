/**
 * The storage of an archive. Every failure throws an `ArchiveError`, and is never reported as a missing object or an
 * empty list (A11).
 */
export interface Bucket {
  /** The bucket's URL or path, as the operator knows it. */
  readonly place: string;
  /** Resolves with undefined if the bucket exists, but has no such object. */
  get(name: string): Promise<Buffer | undefined>;
  /** The object appears whole or not at all, and is durable when this resolves. */
  put(name: string, bytes: Buffer): Promise<void>;
  /** Succeeds even if the object does not exist. */
  remove(name: string): Promise<void>;
  /** Lists the objects below `folder`, which ends in a slash, in order, starting after the name `after`. */
  list(folder: string, after?: string): AsyncIterable<Listed>;
  /**
   * Lists bucket settings that would harm the archive, such as lifecycle rules that expire objects sooner than
   * `neededMs`. Absent if the bucket has no settings.
   */
  troubles?(neededMs: number): Promise<readonly string[]>;
}

export interface Listed {
  readonly name: string;
  /** The object's storage class, if the object must be restored from it before it can be read. */
  readonly coldClass?: string | undefined;
}
