/** Turns errors of the system and of LMDB into failures of a store, and finds the reason. */
import { codeOf, messageOf } from '../common/util/thrown.ts';
import { StoreFailure, withAdvice } from '../common/store/ordered-store.ts';
import { saysFull } from './full-disk.ts';

/** The failure of a store that is in use. */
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
  // An error code of the system means that the problem is the directory, not what is in it.
  const reason = codeOf(cause) === undefined ? 'damaged' : 'no-access';
  const message = `the store in ${dir} cannot be opened: ${messageOf(cause)}`;
  return withAdvice(new StoreFailure(message, { reason, cause }));
}
