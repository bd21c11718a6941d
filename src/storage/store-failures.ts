/** Converts system and LMDB errors into `StoreFailure`s, and classifies their cause. */
import { codeOf, messageOf } from '../common/util/thrown.ts';
import { StoreFailure, withAdvice } from '../common/store/ordered-store.ts';
import { saysFull } from './full-disk.ts';

/** Converts an error of an open store. */
export function failureOf(cause: unknown, what: string): StoreFailure {
  if (cause instanceof StoreFailure) return cause;
  const reason = saysFull(cause) ? 'no-space' : 'damaged';
  return new StoreFailure(`${what}: ${messageOf(cause)}`, { reason, cause });
}

/** The failure of a store that cannot be opened. Its message says what to do. */
export function openingFailureOf(cause: unknown, dir: string): StoreFailure {
  if (cause instanceof StoreFailure) return withAdvice(cause);
  if (saysFull(cause))
    return withAdvice(new StoreFailure(`no space is left in ${dir}`, { reason: 'no-space', cause }));
  // A system error code points to a problem with accessing the directory, rather than with its data.
  const reason = codeOf(cause) === undefined ? 'damaged' : 'no-access';
  const message = `the store in ${dir} cannot be opened: ${messageOf(cause)}`;
  return withAdvice(new StoreFailure(message, { reason, cause }));
}
