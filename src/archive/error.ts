/** What is wrong with an archive, its bucket or its spool. The message is one line for the operator. */
export class ArchiveError extends Error {
  override readonly name = 'ArchiveError';
  /** `transient`: to try again may help. `final`: a running archiver must stop. */
  readonly kind: 'transient' | 'refused' | 'final';

  constructor(message: string, kind: ArchiveError['kind'] = 'refused') {
    super(message);
    this.kind = kind;
  }
}

/** The archive's `archive.json`, which names its cluster, is missing. Other objects may be gone too. */
export class LostArchiveError extends ArchiveError {}
