/**
 * Finds the members of a sorted set that lie within a shape.
 *
 * A search reads the cell of the centre and up to eight neighbours, each a range of scores. Cells have the same size
 * and order as in Redis, because unsorted replies and replies to `COUNT … ANY` depend on both.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import type { Scored, SortedSet } from '../zset/sorted-set.ts';
import { boundsOf, type Cell, cellOf, DEPTH_MAX, pointOf, scoresIn } from './geohash.ts';
import { distanceOf, type Shape } from './shapes.ts';

export interface Match extends Scored {
  /** The distance from the centre, in metres. */
  readonly distance: number;
}

/** @throws CommandError if the matches are too large for a reply. */
export function matchesIn(set: SortedSet, shape: Shape, countMax: number): Match[] {
  const matches: Match[] = [];
  const budget = new ResultBudget();
  for (const { member, score } of candidatesIn(set, cellsCovering(shape))) {
    noteWork();
    const point = pointOf(score);
    if (!shape.contains(point)) continue;
    budget.add(member.length, 1);
    matches.push({ member, score, distance: distanceOf(shape.centre, point) });
    if (matches.length >= countMax) break;
  }
  return matches;
}

/** The number of candidates that are read in one batch. */
const RUN = 256;

function* candidatesIn(set: SortedSet, cells: readonly Cell[]): Iterable<Scored> {
  const { members } = set;
  // On a coarse grid, several neighbours are the same cell.
  for (const [low, high] of new Map(cells.map(scoresIn))) {
    const end = set.countBelow(high, false);
    for (let from = set.countBelow(low, false); from < end; from += RUN)
      yield* members.slice(from, Math.min(end, from + RUN));
  }
}

type Direction = readonly [east: number, north: number];

const DIRECTIONS: readonly Direction[] = [
  [0, 0],
  [0, 1],
  [0, -1],
  [1, 0],
  [-1, 0],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
];

function cellsCovering(shape: Shape): readonly Cell[] {
  const { centre, bounds } = shape;
  const estimate = cellOf(centre, depthFor(shape));
  const isTooFine = estimate.depth > 1 && !doNeighboursCover(estimate, shape);
  const middle = isTooFine ? cellOf(centre, estimate.depth - 1) : estimate;
  const own = boundsOf(middle);
  const isBeyond = ([east, north]: Direction): boolean =>
    (north < 0 && own.south < bounds.south) ||
    (north > 0 && own.north > bounds.north) ||
    (east < 0 && own.west < bounds.west) ||
    (east > 0 && own.east > bounds.east);
  const needed = DIRECTIONS.filter((direction) => middle.depth === 1 || !isBeyond(direction));
  return needed.map((direction) => neighbourOf(middle, direction));
}

/** In metres. */
const HALF_EQUATOR = 20_037_726.37;

/**
 * The geohash precision (depth) at which a cell is wider than the radius. Cells are narrower near the poles, so the
 * precision is lowered there.
 */
function depthFor({ radius, centre }: Shape): number {
  if (radius === 0) return DEPTH_MAX;
  const doublings = Math.ceil(Math.log2(HALF_EQUATOR / radius));
  const polar = [66, 80].filter((latitude) => Math.abs(centre.latitude) > latitude).length;
  return Math.max(1, Math.min(doublings - 1 - polar, DEPTH_MAX));
}

function doNeighboursCover(cell: Cell, { bounds }: Shape): boolean {
  const { north, east } = boundsOf(neighbourOf(cell, [1, 1]));
  const { south, west } = boundsOf(neighbourOf(cell, [-1, -1]));
  return north >= bounds.north && south <= bounds.south && east >= bounds.east && west <= bounds.west;
}

/** The adjacent cell in a direction. The grid wraps around at its edges. */
function neighbourOf({ column, row, depth }: Cell, [east, north]: Direction): Cell {
  const moved = (index: number, by: number): number => (by === 0 ? index : (index + by) & ((1 << depth) - 1));
  return { column: moved(column, east), row: moved(row, north), depth };
}
