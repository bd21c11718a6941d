/**
 * The index of a GEO field. Points are stored as geohashes, so a radius query scans a few numeric ranges and then
 * checks each point's distance.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { endOf } from '../../resp/parse/double.ts';
import { cellOf, DEPTH_MAX, isOnMap, type Point, pointOf, scoresIn } from '../../datatypes/geo/geohash.ts';
import { circle, type Shape } from '../../datatypes/geo/shapes.ts';
import type { DocIdList } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { GeoRadius } from '../query/query.ts';
import type { Scope } from '../structures/doc-id-lists.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import type { Work } from '../work.ts';
import type { Range } from './buckets.ts';
import { NumericIndex, type Selection } from './numeric-index.ts';

const POINT_BYTES_MAX = 128;

type Circle = Pick<GeoRadius, 'longitude' | 'latitude' | 'meters'>;

export class GeoIndex {
  readonly #geohashes: NumericIndex;

  constructor(memory: MemoryAccount) {
    this.#geohashes = new NumericIndex(memory);
  }

  add(docId: number, points: readonly Point[]): Work {
    return this.#geohashes.add(docId, geohashesOf(points));
  }

  /** An upper bound on the number of matching docs. */
  estimate(query: Circle): number {
    return selectionOf(query).ranges.reduce((sum, range) => sum + this.#geohashes.estimate(range), 0);
  }

  match(query: Circle, among: DocIdList | undefined, snapshot: Scope): Work<DocIdList> {
    return this.#geohashes.select(selectionOf(query), among, snapshot);
  }

  save(image: ImageWriter): void {
    this.#geohashes.save(image);
  }

  load(image: ImageReader): void {
    this.#geohashes.load(image);
  }
}

/** Parses the values as points. Returns an error message if any value is not a valid point. */
export function pointsOf(values: readonly Buffer[]): readonly Point[] | string {
  const points: Point[] = [];
  for (const value of values) {
    noteWork();
    if (value.length > POINT_BYTES_MAX) return `Geo string cannot be longer than ${POINT_BYTES_MAX} bytes`;
    const gap = value.toString('latin1').search(/[ ,]/);
    const longitude = endOf(value.subarray(0, gap));
    const latitude = endOf(value.subarray(gap + 1));
    if (gap < 0 || longitude === undefined || latitude === undefined) return 'Invalid geo string';
    const point = { longitude, latitude };
    if (!isOnMap(point)) return `Invalid geo coordinates: ${longitude.toFixed(6)}, ${latitude.toFixed(6)}`;
    points.push(point);
  }
  return points;
}

const onGrid = (index: number, depth: number): number => Math.max(0, Math.min(index, 2 ** depth - 1));

/** Unlike in a sorted set, a point on the map's eastern or northern edge is put into the last cell, where a search finds it. */
function geohashOf(point: Point): number {
  const { column, row, depth } = cellOf(point, DEPTH_MAX);
  return scoresIn({ column: onGrid(column, depth), row: onGrid(row, depth), depth })[0];
}

function* geohashesOf(points: readonly Point[]): Iterable<number> {
  for (const point of points) yield geohashOf(point);
}

function selectionOf({ longitude, latitude, meters }: Circle): Selection {
  const shape = circle({ longitude, latitude }, meters);
  return { ranges: rangesCovering(shape), test: (geohash) => shape.contains(pointOf(geohash)) };
}

/** The cells of GEOSEARCH are not used, because they miss points of circles that reach over a pole. */
function rangesCovering({ bounds: { west, east, south, north } }: Shape): readonly Range[] {
  const isAllAround = north >= 90 || south <= -90 || east - west >= 360;
  const width = isAllAround ? 360 : Math.max(east - west, 0);
  // Choose a cell size such that the circle spans at most three columns of cells.
  const depth = Math.min(Math.floor(Math.log2(720 / width)), DEPTH_MAX);
  const first = cellOf({ longitude: isAllAround ? -180 : west, latitude: south }, depth);
  const last = cellOf({ longitude: isAllAround ? 180 : east, latitude: north }, depth);
  const cells = new Map<number, number>();
  for (let column = first.column; column <= last.column; column += 1) {
    for (let docId = onGrid(first.row, depth); docId <= onGrid(last.row, depth); docId += 1)
      cells.set(...scoresIn({ column: column & (2 ** depth - 1), row: docId, depth }));
  }
  return [...cells].map(([min, max]) => ({ min, max, includesMin: true, includesMax: false }));
}
