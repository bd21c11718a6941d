/**
 * What a command has left out of its work, or could not verify. A command returns its omissions instead of warning of
 * them, and `cli/outcome.ts` makes the exit status of them. What an option has told it to leave out is no omission.
 */
export interface Omission {
  readonly kind: 'left-out' | 'unverified';
  /** One line for the operator. It names the option that excuses the omission, if there is one. */
  readonly text: string;
}

export const leftOut = (text: string): Omission => ({ kind: 'left-out', text });

export const unverified = (text: string): Omission => ({ kind: 'unverified', text });

/** The result of work that may be incomplete. */
export interface WithOmissions {
  readonly omissions: readonly Omission[];
}
