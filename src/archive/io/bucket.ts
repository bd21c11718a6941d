/** Where an archive lies. Every failure is an `ArchiveError`, and is never taken for an absent object or an empty list (A11). */
export interface Bucket {
  /** As the operator knows it. */
  readonly place: string;
  /** Undefined: the bucket is there, and has no such object. */
  get(name: string): Promise<Buffer | undefined>;
  /** The object appears whole or not at all, and is durable when this resolves. */
  put(name: string, bytes: Buffer): Promise<void>;
  /** It need not be there. */
  remove(name: string): Promise<void>;
  /** The objects below a folder, which ends in a slash, in order; only those behind `after`. */
  list(folder: string, after?: string): AsyncIterable<Listed>;
  /** What in its settings harms an archive that needs each object for so long. Left out if it has no settings. */
  troubles?(neededMs: number): Promise<readonly string[]>;
}

export interface Listed {
  readonly name: string;
  /** The object's storage class, if the object must be restored from it before it can be read. */
  readonly coldClass?: string | undefined;
}
