/** An expression has no value for one result. This is no `Refusal`, because the results before that one still count. */
export class EvaluationError extends Error {
  override readonly name = 'EvaluationError';
}
