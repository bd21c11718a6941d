/** Checks the numbers that users type, so that a refusal names its field, and comes before anything is written. */
import { grouped } from '../state-text.ts';

/** Over 30,000 years, and still exact in milliseconds. */
const SECONDS_MAX = 1e12;

export function secondsIn(typed: string): string {
  const seconds = Number(typed);
  if (Number.isInteger(seconds) && seconds >= 1 && seconds <= SECONDS_MAX) return `${seconds}`;
  throw new Error(`Time to live must be a whole number of seconds from 1 to ${grouped(SECONDS_MAX)}.`);
}

export function scoreIn(typed: string): string {
  const score = typed.trim();
  if (/^[+-]?inf(inity)?$/i.test(score) || (score !== '' && Number.isFinite(Number(score)))) return score;
  throw new Error('Score must be a number, inf or -inf.');
}
