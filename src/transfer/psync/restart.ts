/**
 * Thrown when a migration from Redis cannot resume, and must start over with an empty cluster. The message says why.
 */
export class RestartError extends Error {
  override readonly name = 'RestartError';
  /** Set if the source does not allow PSYNC, or it would miss writes, so that the next attempt must scan its keys instead. */
  readonly needsScan: boolean;

  constructor(why: string, needsScan = false) {
    super(why);
    this.needsScan = needsScan;
  }
}

/** Redis 8.8 does not replicate a VADD that changes a member, but it reports the key to `CLIENT TRACKING`. */
export const vectorSetsNeedScan = (): RestartError =>
  new RestartError('the source has vector sets, and Redis does not replicate all their changes', true);
