/**
 * Thrown when an expression cannot be evaluated for a result. Not a `CommandError`, because the earlier results are
 * still returned.
 */
export class EvaluationError extends Error {
  override readonly name = 'EvaluationError';
  readonly isMissingValue: boolean;

  constructor(message: string, isMissingValue = false) {
    super(message);
    this.isMissingValue = isMissingValue;
  }
}
