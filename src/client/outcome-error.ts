/** Converts the outcome of a failed operation, as decided in `session.ts`, into the error that the caller gets. */
import { withCause } from '../common/fault.ts';
import { unreachable } from '../common/invariant.ts';
import {
  AbortedError,
  type PiazzaError,
  RefusedError,
  TimeoutError,
  UncertainError,
  UnreachableError,
} from './errors.ts';
import type { Outcome } from './outcome.ts';
import { codeOf, detailOf } from './retry.ts';

export function errorOf(outcome: Exclude<Outcome, { readonly kind: 'answer' }>): PiazzaError {
  switch (outcome.kind) {
    case 'refused':
      return new RefusedError(codeOf(outcome.text), detailOf(outcome.text));
    case 'uncertain':
      return new UncertainError(uncertainText(outcome), outcome.reason);
    case 'unreachable':
      return new UnreachableError(`could not reach the cluster in time (${outcome.why})`);
    case 'timed-out':
      return new TimeoutError(`no answer came in time (${outcome.why})`);
    case 'aborted':
      return new AbortedError(outcome.definite);
    default:
      return unreachable(outcome);
  }
}

/** The message of an `UncertainError`: the server's text, or why the connection failed. Both start with `reason`. */
const uncertainText = ({ reason, why }: Outcome & { readonly kind: 'uncertain' }): string =>
  codeOf(why) === 'UNCERTAIN'
    ? detailOf(withCause(why))
    : `${reason} the outcome of this write is not known: ${why}`;
