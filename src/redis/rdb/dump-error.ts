/** Why a file cannot be read as a dump. The message goes on after the name of the file: "is empty". */
export class DumpError extends Error {
  override readonly name = 'DumpError';
  /** It began as a dump, but is not as it was written. */
  readonly isDamaged: boolean;

  constructor(message: string, { isDamaged = false } = {}) {
    super(message);
    this.isDamaged = isDamaged;
  }
}

export const damaged = (message: string): DumpError => new DumpError(message, { isDamaged: true });
