/**
 * Thrown when a migration from Redis cannot resume, and must start over with an empty cluster. The message says why.
 */
export class RestartError extends Error {
  override readonly name = 'RestartError';
  /** Set if the source does not allow PSYNC, so that the next attempt must scan its keys instead. */
  readonly needsScan: boolean;

  constructor(why: string, needsScan = false) {
    super(why);
    this.needsScan = needsScan;
  }
}
