/** Exponential backoff: each pause before a retry is twice as long as the one before, up to a limit. */
export interface PauseLimits {
  readonly firstMs: number;
  readonly maxMs: number;
}

export const doublingPauseMs = ({ firstMs, maxMs }: PauseLimits, earlierPauses: number): number =>
  Math.min(maxMs, firstMs * 2 ** earlierPauses);
