/** The tables of `applications.ts`: one for each contender, with the present build's figures as ratios to that one's. */
import type { Work } from './application-works.ts';
import { spreadOf, table } from './report.ts';

export interface Figures {
  readonly rate: number;
  readonly micros: number;
}

/** What one contender has done in one work. */
export interface Result {
  readonly rounds: Figures[];
  /** Why the contender cannot do this work. Its rounds then do not count. */
  failure?: string;
}

interface Row {
  readonly work: Work;
  /** The present build's result comes first. */
  readonly results: readonly Result[];
}

const KINDS = ['rate', 'micros'] as const;

const amountOf = ({ rounds }: Result, kind: keyof Figures): string =>
  spreadOf(rounds.map((figures) => figures[kind])).median.toLocaleString('en', {
    maximumFractionDigits: kind === 'rate' ? 0 : 1,
  });

const ratiosOf = ({ results }: Row, side: number, kind: keyof Figures): readonly number[] =>
  results[0].rounds.map((figures, round) => figures[kind] / results[side].rounds[round][kind]);

const geometricMeanOf = (numbers: readonly number[]): number =>
  Math.exp(numbers.reduce((sum, number) => sum + Math.log(number), 0) / numbers.length);

function withRange(ratios: readonly number[], middle = spreadOf(ratios).median): string {
  const { min, max } = spreadOf(ratios);
  return `${middle.toFixed(2)} (${min.toFixed(2)}–${max.toFixed(2)})`;
}

function cellsOf(row: Row, side: number): readonly string[] {
  const result = row.results[side];
  if (result.failure !== undefined) return [row.work.name, 'fails', '', '', ''];
  const amounts = KINDS.map((kind) => amountOf(result, kind));
  return [row.work.name, ...amounts, ...KINDS.map((kind) => withRange(ratiosOf(row, side, kind)))];
}

/** The mean of the works' medians, with the range of the rounds' means. There is no row if no work counts. */
function meanRowsOf(rows: readonly Row[], side: number): readonly (readonly string[])[] {
  const counted = rows.filter(
    ({ work, results }) => work.isReference !== true && results[side].failure === undefined,
  );
  if (counted.length === 0) return [];
  const means = KINDS.map((kind) => {
    const works = counted.map((row) => ratiosOf(row, side, kind));
    const rounds = works[0].map((_, round) => geometricMeanOf(works.map((ratios) => ratios[round])));
    return withRange(rounds, geometricMeanOf(works.map((ratios) => spreadOf(ratios).median)));
  });
  return [[`mean of ${counted.length}`, '', '', ...means]];
}

function sectionOf(rows: readonly Row[], side: number, name: string): string {
  const head = ['work', 'a second', 'µs', `rate of now / ${name}`, `µs of now / ${name}`];
  const cells = [head, ...rows.map((row) => cellsOf(row, side)), ...meanRowsOf(rows, side)];
  const failures = rows.flatMap(
    ({
      work,
      results: {
        [side]: { failure },
      },
    }) => (failure === undefined ? [] : [`"${work.name}" fails: ${failure}`]),
  );
  return [`## ${name}`, table(cells), ...failures].join('\n\n');
}

export function textOf(rows: readonly Row[], beside: readonly string[]): string {
  const own = rows.map(({ work, results }) => [
    work.name,
    ...KINDS.map((kind) => amountOf(results[0], kind)),
  ]);
  const sections = beside.map((name, at) => sectionOf(rows, at + 1, name));
  return ['## now', table([['work', 'a second', 'µs'], ...own]), ...sections].join('\n\n');
}
