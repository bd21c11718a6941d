/** The report on all commands, with the widest gap first. */
import { table } from '../report.ts';
import { UNTIMED } from './works.ts';

export interface Row {
  readonly name: string;
  readonly size: string;
  /** Piazza's command whose time stands in for that of Redis. */
  readonly plain: string | undefined;
  /** By store. */
  readonly micros: Readonly<Record<string, number>>;
  readonly errors: readonly string[];
}

const RATIOS = [
  ['server', 'redis'],
  ['ring', 'server'],
  ['server', 'beside'],
] as const;

const shown = (figure: number): string => (figure < 100 ? figure.toPrecision(2) : figure.toFixed(0));

const geometricMean = (figures: readonly number[]): number =>
  Math.exp(figures.reduce((sum, figure) => sum + Math.log(figure), 0) / figures.length);

export function textOf(all: readonly Row[]): string {
  const rows = all.filter(({ errors }) => errors.length === 0);
  const stores = Object.keys(all[0]?.micros ?? {});
  const ratios = RATIOS.filter((pair) => pair.every((store) => stores.includes(store)));
  const ratiosOf = ({ micros }: Row): readonly number[] =>
    ratios.map(([one, other]) => micros[one] / micros[other]);
  const gapOf = ({ micros }: Row): number => micros[stores[1]] / micros['redis'];
  const lines = rows
    .toSorted((a, b) => gapOf(b) - gapOf(a))
    .map((row) => [
      `\`${row.name}\``,
      row.size,
      row.plain ?? 'Redis',
      ...[...Object.values(row.micros), ...ratiosOf(row)].map(shown),
    ]);
  const titles = ratios.map((pair) => pair.join(' / '));
  const known = rows.filter(({ plain }) => plain === undefined);
  const means = titles.map(
    (title, at) => `${title} ${shown(geometricMean(known.map((row) => ratiosOf(row)[at])))}`,
  );
  return [
    `Geometric means of the ${known.length} rows that Redis has: ${means.join(', ')}.\n`,
    table([['work', 'size', 'compared with', ...stores.map((store) => `${store}, µs`), ...titles], ...lines]),
    '',
    ...all.flatMap(({ name, size, errors }) =>
      errors.map((error) => `- Failed: \`${name}\` ${size}, ${error}`),
    ),
    ...Object.entries(UNTIMED).map(([why, names]) => `- Not timed, since they ${why}: ${names}`),
  ].join('\n');
}
