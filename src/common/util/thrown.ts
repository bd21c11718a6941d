/** Reads the message and the code of anything that was thrown, even if it is not an `Error`. */

/**
 * The maximum number of inner errors in a message. A failed connect has one per IP address, and rarely more than this.
 */
const TOLD_MAX = 3;

/**
 * The message of an error, never empty. An error without a message is described by its causes: if a name has several
 * addresses and none answers, Node throws an `AggregateError` that has no message of its own, only an error for each
 * address.
 */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.message !== '') return error.message;
  const inner = innerOf(error);
  const told = inner.slice(0, TOLD_MAX).map(messageOf);
  const rest = inner.length > TOLD_MAX ? [`${inner.length - TOLD_MAX} more`] : [];
  return [...told, ...rest].join('; ') || String(error);
}

/**
 * The system's error code, such as `ECONNREFUSED`, if there is one. An `AggregateError` has a code only if all of its
 * errors agree, since a refusal at one IP address says nothing about the other addresses.
 */
export function codeOf(error: unknown): string | undefined {
  if (error instanceof AggregateError) {
    const [code, ...others] = new Set(innerOf(error).map(codeOf));
    return others.length === 0 ? code : undefined;
  }
  if (!(error instanceof Error) || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}

function innerOf(error: Error): readonly unknown[] {
  if (error instanceof AggregateError) return error.errors;
  return error.cause === undefined ? [] : [error.cause];
}
