/** Turns what a command has returned into its exit status, for `piazza-client` and `piazza-archive` alike. */
import type { Omission } from '../transfer/omission.ts';
import { exit, type ExitStatus } from './world.ts';

/** A command that can do a part of its work returns its omissions. One that does all or nothing returns its status. */
export type Outcome = readonly Omission[] | ExitStatus;

/** Prints each omission. The status is 0 only if there is none. */
export function conclude(outcome: Outcome, complain: (line: string) => void): ExitStatus {
  if (typeof outcome === 'number') return outcome;
  for (const { text } of outcome) complain(text);
  if (outcome.length === 0) return exit.done;
  return outcome.some(({ kind }) => kind === 'left-out') ? exit.refused : exit.uncertain;
}
