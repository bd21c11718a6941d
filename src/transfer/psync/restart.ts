/** Thrown when a move cannot resume, and must start over with an empty cluster. The message says why. */
export class RestartError extends Error {
  override readonly name = 'RestartError';
  /** The source does not allow PSYNC. */
  readonly needsScan: boolean;

  constructor(why: string, needsScan = false) {
    super(why);
    this.needsScan = needsScan;
  }
}
