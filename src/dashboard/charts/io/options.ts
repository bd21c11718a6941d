/** Translates a plot into the options and the data of uPlot. */
import UPlot from 'uplot';

import { markTexts, topOf, unitOf } from '../../axes.ts';
import { indexAt, type Plot, runsOf, shapesOf } from '../plot.ts';

/** The latest plot of a chart, and the unit in which uPlot has its values. */
export interface Drawn {
  readonly plot: Plot;
  readonly unit: number;
}

export function drawnOf(plot: Plot): Drawn {
  const size = plot.lines.flat().reduce<number>((most, value = 0) => Math.max(most, Math.abs(value)), 0);
  return { plot, unit: plot.kind === 'traffic' ? 1 : unitOf(size) };
}

export const dataOf = ({ plot, unit }: Drawn): UPlot.AlignedData => [
  [...plot.times],
  // eslint-disable-next-line eslint-js/no-restricted-syntax -- uPlot interrupts a line only at null
  ...plot.lines.map((line) => line.map((value) => (value === undefined ? null : value / unit))),
];

const FONT = '11px system-ui, sans-serif';
const CHARACTER_PIXELS = 6.5;

/** A colour of the style sheet. The canvas cannot use a custom property, so the chart's element resolves it. */
const colourOf =
  (name: string, percent = 100) =>
  ({ root }: UPlot): string => {
    root.style.color = `color-mix(in srgb, var(--${name}) ${percent}%, transparent)`;
    return getComputedStyle(root).color;
  };

const DAY_MS = 86_400_000;

/** For ticks that are at least so many ms apart: the label, and a second line that is shown where it changes. */
const DATE_LABELS = [
  [28 * DAY_MS, '{MMM}', '{YYYY}'],
  [DAY_MS, '{D} {MMM}', '{YYYY}'],
  [60_000, '{HH}:{mm}', '{D} {MMM} {YYYY}'],
  [1_000, '{HH}:{mm}:{ss}', '{D} {MMM} {YYYY}'],
  [0, '{HH}:{mm}:{ss}.{fff}', '{D} {MMM} {YYYY}'],
] as const;

function dateTexts(marks: readonly number[]): string[] {
  // A change of daylight saving time shortens a day by an hour.
  const step = 1.05 * ((marks[1] ?? 0) - (marks[0] ?? 0));
  const [, upper, lower] = DATE_LABELS.find(([ms]) => step >= ms) ?? DATE_LABELS[4];
  const textsOf = (template: string): string[] => marks.map((at) => UPlot.fmtDate(template)(new Date(at)));
  const below = textsOf(lower);
  return textsOf(upper).map((text, at) =>
    below[at] === below[at - 1] ? text : `${text}\n${below[at] ?? ''}`,
  );
}

const AXIS: UPlot.Axis = { font: FONT, stroke: colourOf('soft'), ticks: { show: false }, gap: 4 };

function timeAxisOf({ kind, origin }: Plot): UPlot.Axis {
  const axis = { ...AXIS, grid: { show: false }, space: 90 };
  if (kind === 'traffic') return { ...axis, size: 18, values: '{HH}:{mm}:{ss}' };
  if (origin === undefined) return { ...axis, size: 34, values: (_, marks) => dateTexts(marks) };
  const textOf = (at: number): string => (Number.isInteger(at) && at >= 0 ? `${origin + BigInt(at)}` : '');
  return { ...axis, size: 18, space: origin > 0n ? 160 : 110, values: (_, marks) => marks.map(textOf) };
}

const valueAxisOf = (now: () => Drawn): UPlot.Axis => ({
  ...AXIS,
  grid: { stroke: colourOf('line'), width: 1 },
  space: 24,
  values: (_, marks) => [...markTexts(marks.map((mark) => mark * now().unit))],
  // uPlot passes null before it has labels.
  size: (_, texts: readonly string[] | null) =>
    10 + CHARACTER_PIXELS * Math.max(4, ...(texts ?? []).map(({ length }) => length)),
  ...(now().plot.kind === 'traffic' && {
    splits: (_chart, _axis, _low, top) => [0, top / 2, top],
  }),
});

/** uPlot's own paths cut gaps out of one long line, and with them all that is narrower than a pixel between two gaps. */
function pathsOf(chart: UPlot, { plot, unit }: Drawn, index: number): UPlot.Series.Paths {
  const paths = { stroke: new Path2D(), fill: new Path2D() };
  for (const shape of shapesOf(plot, index))
    for (const part of ['stroke', 'fill'] as const)
      for (const [at, [time, value]] of shape[part].entries())
        paths[part][at === 0 ? 'moveTo' : 'lineTo'](
          chart.valToPos(time, 'x', true),
          chart.valToPos(value / unit, 'y', true),
        );
  return paths;
}

function seriesOf(now: () => Drawn, index: number): UPlot.Series {
  const { kind } = now().plot;
  const isFaint = kind === 'traffic' && index > 0;
  const stroke = colourOf(isFaint ? 'soft' : 'hue-1');
  // uPlot has dots only for sparse samples. A sample without a line needs one in any case.
  const filter: UPlot.Series.Points.Filter = (_chart, _series, isSparse) =>
    runsOf(now().plot.lines[index] ?? []).flatMap((run) => (isSparse || run.length === 1 ? run : []));
  return {
    stroke,
    width: isFaint ? 1 : 1.5,
    cap: 'round',
    fill: colourOf('hue-1', kind === 'traffic' ? 10 : 45),
    paths: (chart) => pathsOf(chart, now(), index),
    points: kind === 'samples' ? { size: 4, space: 8, fill: stroke, filter } : { show: false },
  };
}

/** Samples get a margin, so that those at the ends are not taken for the chart's frame. */
function timeRangeOf({ kind, from, to }: Plot): UPlot.Range.MinMax {
  const margin = kind === 'traffic' ? 0 : Math.max(1, (to - from) / 50);
  // A fraction of a millisecond would move uPlot's ticks off the round times.
  return [Math.floor(from - margin), Math.ceil(to + margin)];
}

function valueRangeOf({ least }: Plot, low: number | null, high: number | null): UPlot.Range.MinMax {
  if (least !== undefined) return [0, topOf(Math.max(least, high ?? 0))];
  return UPlot.rangeNum(low ?? 0, high ?? 0, 0.1, true);
}

/** The options hold for all plots with the same kind, origin and number of lines. */
export function optionsOf(now: () => Drawn): Omit<UPlot.Options, 'width' | 'height'> {
  const { plot } = now();
  return {
    ms: 1,
    padding: [8, plot.kind === 'traffic' ? 24 : 36, 0, 0],
    legend: { show: false },
    cursor: {
      y: false,
      points: plot.kind === 'traffic' ? { show: false } : { size: 7 },
      drag: { x: plot.kind !== 'traffic', setScale: false, dist: 4 },
      dataIdx: (_chart, _series, _nearest, time) => indexAt(now().plot, time),
    },
    scales: {
      x: { time: plot.origin === undefined, range: () => timeRangeOf(now().plot) },
      y: { range: (_, low, high) => valueRangeOf(now().plot, low, high) },
    },
    axes: [timeAxisOf(plot), valueAxisOf(now)],
    series: [{}, ...plot.lines.map((_, index) => seriesOf(now, index))],
  };
}
