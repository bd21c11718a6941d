/** Words for a round's time and its cause. They need no wire shapes, which the dashboard's first page must not load. */
import type { RoundTime } from '../message/round-usage.ts';
import { durationText } from './amounts.ts';

/** A slow round is reported for this long after its end. */
export const SLOW_ROUND_MINUTES = 10;

export const LATELY = `in the last ${SLOW_ROUND_MINUTES} minutes`;

export const msText = (ms: number): string => (ms < 10_000 ? `${ms} ms` : durationText(ms));

/** Names what has held up a round, if anything is to blame. */
export function causeOf({ command, slaves }: RoundTime): string | undefined {
  return slaves === undefined ? command : `${slaves.length > 1 ? 'slaves' : 'slave'} ${slaves.join(', ')}`;
}

/** A round's time, with its cause if that is known. */
export function roundTimeText(time: RoundTime): string {
  const cause = causeOf(time);
  return `${msText(time.ms)}${cause === undefined ? '' : `, held up by ${cause}`}`;
}
