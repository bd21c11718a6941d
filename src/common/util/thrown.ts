/** Reads the message and the code of anything that was thrown, even if it is not an `Error`. */

/** The most inner errors that a message lists. There is one per address, and a name rarely has more addresses. */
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
 * The system's error code, such as `ECONNREFUSED`, if there is one. Several errors have a code together only if it is
 * the same: one address that refuses says nothing about the others.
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
