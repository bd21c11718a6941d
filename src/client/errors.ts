/**
 * The errors with which a call to a cluster can end.
 *
 * Look at `definite` first. True means that nothing was done and nothing will be, so the same call may be made again.
 * False means that it may or may not have taken effect, or may still do so.
 *
 *     RefusedError      the cluster refused it                  definite
 *     UnreachableError  no server could be reached in time      definite
 *     TimeoutError      a read got no reply in time             definite (a read changes nothing)
 *     UncertainError    a write was sent, with unknown outcome  NOT definite
 *     AbortedError      the caller's own signal, or `close`     see `definite`
 *     AnswerError       a reply that makes no sense             NOT definite
 *     UsageError        the call itself is invalid              definite
 *     PiazzaError       the cluster speaks another protocol     definite
 *
 * Some errors have a `reason`, which is more specific than the code. `ABORTED` has two meanings: with the reason
 * `vote`, a slave voted against the write (`--replication two-phase`); with `caller`, the application cancelled the
 * call.
 */
import type { UncertainReason } from '../common/fault.ts';

export type { UncertainReason };

/** The base of all errors of this library. `code` is a stable word for programs, `message` is for people. */
export class PiazzaError extends Error {
  override readonly name: string = 'PiazzaError';
  /** The cluster's code (`CLUSTERDOWN`, `NOSPACE`, `WRONGTYPE`, `ERR`, …), or one of this library's. */
  readonly code: string;
  /** True if the call has had no effect and never will, so that it is safe to retry. */
  readonly definite: boolean;
  /** A stable word for programs that says more than `code`. Undefined if there is nothing more to say. */
  readonly reason: string | undefined;

  constructor(code: string, message: string, definite: boolean, reason?: string) {
    super(message);
    this.code = code;
    this.definite = definite;
    this.reason = reason;
  }
}

/**
 * The cluster refused the command. `code` is the first word of its reply, `message` the rest. With the code `ABORTED`,
 * `reason` is `vote`: a slave voted against the write.
 */
export class RefusedError extends PiazzaError {
  override readonly name = 'RefusedError';
  constructor(code: string, message: string) {
    super(code, message, true, code === 'ABORTED' ? 'vote' : undefined);
  }
}

/** A write was sent, and no clear reply came back: it may or may not have taken effect. */
export class UncertainError extends PiazzaError {
  override readonly name = 'UncertainError';
  /**
   * Why the outcome is not known: the word that servers also log and count. docs/troubleshooting.md says what to do about each.
   * `other`: a cause that this version of the library does not know.
   */
  declare readonly reason: UncertainReason;
  constructor(message: string, reason: UncertainReason = 'other') {
    super('UNCERTAIN', message, false, reason);
  }
}

/** No server could be reached, so the command was not sent. */
export class UnreachableError extends PiazzaError {
  override readonly name = 'UnreachableError';
  constructor(message: string) {
    super('UNREACHABLE', message, true);
  }
}

/** A read was sent, and no reply came in time. */
export class TimeoutError extends PiazzaError {
  override readonly name = 'TimeoutError';
  constructor(message: string) {
    super('TIMEOUT', message, true);
  }
}

/**
 * The caller's `AbortSignal`, or `close`, ended the call. If a write had already been sent, this is not definite. `reason`
 * is `caller`.
 */
export class AbortedError extends PiazzaError {
  override readonly name = 'AbortedError';
  constructor(definite: boolean) {
    super(
      'ABORTED',
      definite
        ? 'aborted by the caller; nothing was done'
        : 'aborted by the caller after it was sent; it may or may not have taken effect',
      definite,
      'caller',
    );
  }
}

/** The reply is not one that a cluster can give to this command. */
export class AnswerError extends PiazzaError {
  override readonly name = 'AnswerError';
  constructor(message: string) {
    super('ANSWER', message, false);
  }
}

/** The call is invalid; nothing was sent. */
export class UsageError extends PiazzaError {
  override readonly name = 'UsageError';
  constructor(message: string) {
    super('USAGE', message, true);
  }
}
