/** What a chart shows, in times and values and not in pixels. */

/** A line has a value for each time of its plot. It is interrupted where the value is undefined. */
export type Line = readonly (number | undefined)[];

export interface Plot {
  /**
   * `traffic` has steps above zero, and its second line is a faint one. `samples` joins points. `ranges` fills the
   * space between a line of highest values and a line of lowest ones.
   */
  readonly kind: 'traffic' | 'samples' | 'ranges';
  readonly from: number;
  readonly to: number;
  /** If times are not milliseconds since 1970, they count from this timestamp. */
  readonly origin?: bigint | undefined;
  /** In ascending order. */
  readonly times: readonly number[];
  readonly lines: readonly Line[];
  /** The y axis of `traffic` reaches at least this far. */
  readonly least?: number;
  /** The time and the exact values at an index of `times`. Undefined if that index only interrupts the lines. */
  readonly readingAt: (index: number) => string | undefined;
}

export interface Listeners {
  readonly onRead: (reading: string | undefined) => void;
  /** Called with the times that the user has dragged across. Without it, nothing can be selected. */
  readonly onZoom?: ((from: number, to: number) => void) | undefined;
}

/**
 * The index that the pointer reads at a time. A step of `traffic` holds until the next one, and before the first
 * the index is -1. Otherwise it is the nearest index that has a reading.
 */
export function indexAt({ kind, times, readingAt }: Plot, time: number): number {
  const before = times.findLastIndex((at) => at <= time);
  if (kind === 'traffic') return before;
  const distanceOf = (index: number): number => Math.abs((times[index] ?? 0) - time);
  const near = [before - 1, before, before + 1, before + 2].filter((index) => readingAt(index) !== undefined);
  return near.sort((a, b) => distanceOf(a) - distanceOf(b))[0] ?? 0;
}

/** The indices of each uninterrupted part of a line. */
export function runsOf(line: Line): readonly (readonly number[])[] {
  const runs: number[][] = [];
  for (const [index, value] of line.entries()) {
    if (value === undefined) continue;
    if (line[index - 1] === undefined) runs.push([]);
    runs.at(-1)?.push(index);
  }
  return runs;
}

type Corner = readonly [time: number, value: number];

export interface Shape {
  readonly stroke: readonly Corner[];
  /** The outline of the area to fill. Empty if there is none. */
  readonly fill: readonly Corner[];
}

/** What is drawn for each uninterrupted part of one of the plot's lines. */
export function shapesOf({ kind, times, lines }: Plot, lineIndex: number): readonly Shape[] {
  const line = lines[lineIndex] ?? [];
  const cornerOf = (index: number, values = line): Corner => [times[index] ?? 0, values[index] ?? 0];
  return runsOf(line).map((run): Shape => {
    const corners = run.map((index) => cornerOf(index));
    if (kind === 'traffic') {
      const ends = run.map((index) => times[index + 1] ?? times[index] ?? 0);
      const stroke = corners.flatMap((start, at): readonly Corner[] => [start, [ends[at] ?? 0, start[1]]]);
      const base: readonly Corner[] = [
        [ends.at(-1) ?? 0, 0],
        [corners[0]?.[0] ?? 0, 0],
      ];
      return { stroke, fill: lines.length === 1 ? [...stroke, ...base] : [] };
    }
    if (kind === 'samples' || lineIndex > 0) return { stroke: corners, fill: [] };
    const outline = [...corners, ...run.toReversed().map((index) => cornerOf(index, lines[1]))];
    return { stroke: [...outline, ...corners.slice(0, 1)], fill: outline };
  });
}
