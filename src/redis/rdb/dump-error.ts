/** Why a file cannot be read as a dump. The message is meant to follow the file's name, as in "is empty". */
export class DumpError extends Error {
  override readonly name = 'DumpError';
  /** Whether the file is a corrupted dump, rather than something else. */
  readonly isDamaged: boolean;

  constructor(message: string, { isDamaged = false } = {}) {
    super(message);
    this.isDamaged = isDamaged;
  }
}

export const damaged = (message: string): DumpError => new DumpError(message, { isDamaged: true });
