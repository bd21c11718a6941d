/** The tables of `everyday.ts` and `applications.ts`: one for each contender, with the present build's figures as ratios to that one's. */
import { spreadOf, table } from './report.ts';

export interface Figures {
  readonly rate: number;
  readonly micros: number;
  readonly p999?: number;
  readonly clientMicros?: number;
}

/** What one contender has done in one work. */
export interface Result {
  /** Empty if the contender does not offer the work. */
  readonly rounds: Figures[];
  /** Why the contender cannot do this work. Its rounds then do not count. */
  failure?: string;
}

export interface Row {
  /** A reference is not part of the mean. */
  readonly work: { readonly name: string; readonly isReference?: boolean };
  /** The present build's result comes first. */
  readonly results: readonly Result[];
}

const KINDS = ['rate', 'micros'] as const;

const HEADINGS: Readonly<Record<keyof Figures, string>> = {
  rate: 'a second',
  micros: 'µs',
  p999: 'p99.9, ms',
  clientMicros: "client's µs",
};

/** The figures that this benchmark has measured. */
const kindsIn = (rows: readonly Row[]): readonly (keyof Figures)[] =>
  (['rate', 'micros', 'p999', 'clientMicros'] as const).filter((kind) =>
    rows.some(({ results }) => results[0].rounds[0]?.[kind] !== undefined),
  );

const hasFigures = ({ rounds, failure }: Result): boolean => rounds.length > 0 && failure === undefined;

function amountOf({ rounds }: Result, kind: keyof Figures): string {
  if (rounds[0]?.[kind] === undefined) return '';
  const { median } = spreadOf(rounds.map((figures) => figures[kind]));
  return median.toLocaleString('en', { maximumFractionDigits: kind === 'rate' ? 0 : 1 });
}

const ratiosOf = ({ results }: Row, side: number, kind: keyof Figures): readonly number[] =>
  results[0].rounds.map((figures, round) => figures[kind] / results[side].rounds[round][kind]);

const geometricMeanOf = (numbers: readonly number[]): number =>
  Math.exp(numbers.reduce((sum, number) => sum + Math.log(number), 0) / numbers.length);

function withRange(ratios: readonly number[], middle = spreadOf(ratios).median): string {
  const { min, max } = spreadOf(ratios);
  return `${middle.toFixed(2)} (${min.toFixed(2)}–${max.toFixed(2)})`;
}

function cellsOf(row: Row, side: number, kinds: readonly (keyof Figures)[]): readonly string[] {
  const result = row.results[side];
  if (!hasFigures(result)) {
    const blanks = [...kinds, ...KINDS].map(() => '');
    return [row.work.name, ...blanks.with(0, result.failure === undefined ? '' : 'fails')];
  }
  const amounts = kinds.map((kind) => amountOf(result, kind));
  return [row.work.name, ...amounts, ...KINDS.map((kind) => withRange(ratiosOf(row, side, kind)))];
}

/** The mean of the works' medians, with the range of the rounds' means. There is no row if no work counts. */
function meanRowsOf(rows: readonly Row[], side: number): readonly (readonly string[])[] {
  const counted = rows.filter(({ work, results }) => work.isReference !== true && hasFigures(results[side]));
  if (counted.length === 0) return [];
  const means = KINDS.map((kind) => {
    const works = counted.map((row) => ratiosOf(row, side, kind));
    const rounds = works[0].map((_, round) => geometricMeanOf(works.map((ratios) => ratios[round])));
    return withRange(rounds, geometricMeanOf(works.map((ratios) => spreadOf(ratios).median)));
  });
  return [[`mean of ${counted.length}`, ...kindsIn(rows).map(() => ''), ...means]];
}

function sectionOf(rows: readonly Row[], side: number, name: string): string {
  const kinds = kindsIn(rows);
  const head = [
    'work',
    ...kinds.map((kind) => HEADINGS[kind]),
    `rate of now / ${name}`,
    `µs of now / ${name}`,
  ];
  const cells = [head, ...rows.map((row) => cellsOf(row, side, kinds)), ...meanRowsOf(rows, side)];
  const failures = rows.flatMap(
    ({
      work,
      results: {
        [side]: { failure },
      },
    }) => (failure === undefined ? [] : [`"${work.name}" fails: ${failure}`]),
  );
  return [table(cells), ...failures].join('\n\n');
}

/** Each heading begins with `prefix`. */
export function textOf(rows: readonly Row[], beside: readonly string[], prefix = ''): string {
  const kinds = kindsIn(rows);
  const own = table([
    ['work', ...kinds.map((kind) => HEADINGS[kind])],
    ...rows.map(({ work, results }) => [work.name, ...kinds.map((kind) => amountOf(results[0], kind))]),
  ]);
  const sections = beside.flatMap((name, at) => [`## ${prefix}${name}`, sectionOf(rows, at + 1, name)]);
  return [`## ${prefix}now`, own, ...sections].join('\n\n');
}
