/** The end of the trial: the pauses of each client, the errors that it has heard, and what must not have happened. */
import type { Tally } from './tally.ts';

export type Blow = 'kill' | 'silence';

export interface Round {
  readonly blow: Blow;
  /** By the names of the clients. */
  readonly pausesMs: ReadonlyMap<string, number>;
}

const AIMS_MS: Readonly<Record<Blow, number>> = { kill: 1_000, silence: 2_000 };
const BLOWS: readonly Blow[] = ['kill', 'silence'];

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(2)} s`;

function summaryOf(pausesMs: readonly number[]): string {
  const sorted = pausesMs.toSorted((a, b) => a - b);
  const [median, longest] = [sorted[Math.floor(sorted.length / 2)], sorted.at(-1)];
  return median === undefined || longest === undefined ? '-' : `${seconds(median)} (${seconds(longest)})`;
}

/** Returns whether there was no fault. */
export function printReport(rounds: readonly Round[], tallies: readonly Tally[]): boolean {
  const pausesOf = (blow: Blow, some: readonly Tally[]): string =>
    summaryOf(
      rounds
        .filter((round) => round.blow === blow)
        .flatMap(({ pausesMs }) => some.flatMap(({ name }) => pausesMs.get(name) ?? [])),
    );
  const row = (...cells: readonly (string | number)[]): void =>
    console.log(cells.map((cell) => `${cell}`.padEnd(20)).join(''));
  console.log('\nmedian (longest) pause');
  row('', 'after a kill', 'after silence', 'rounds', 'errors');
  for (const tally of tallies) {
    const errors = [...tally.errors.values()].reduce((sum, count) => sum + count, 0);
    row(tally.name, ...BLOWS.map((blow) => pausesOf(blow, [tally])), tally.rounds, errors);
  }
  const writers = tallies.filter(({ isReader }) => !isReader);
  row('all that write', ...BLOWS.map((blow) => pausesOf(blow, writers)));
  row('aim', ...BLOWS.map((blow) => seconds(AIMS_MS[blow])));
  const faults = tallies.flatMap((tally) => tally.faults);
  console.log(
    faults.length === 0 ? '\nevery client went on, and no write was lost' : `\nFAILED\n${faults.join('\n')}`,
  );
  return faults.length === 0;
}
