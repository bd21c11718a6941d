/** What is wrong with an archive, its bucket or its spool. The message is one line for the operator. */
export class ArchiveError extends Error {
  override readonly name = 'ArchiveError';
  /** `transient`: a retry may succeed. `final`: a running archiver must stop. `refused`: any other error. */
  readonly kind: 'transient' | 'refused' | 'final';

  constructor(message: string, kind: ArchiveError['kind'] = 'refused') {
    super(message);
    this.kind = kind;
  }
}

/** The archive's `archive.json`, which names its cluster, is missing. Other objects may be gone too. */
export class LostArchiveError extends ArchiveError {}
