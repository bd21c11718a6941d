/** Distances on a spherical earth, and the search areas: circle, box and polygon. All lengths are in metres. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { type Bounds, isOnMap, type Point } from './geohash.ts';

/** The value that Redis uses. */
const EARTH_RADIUS = 6_372_797.560856;

const DEGREE = Math.PI / 180;

export interface Shape {
  readonly centre: Point;
  readonly bounds: Bounds;
  /** No point of the shape is farther than this from the centre. */
  readonly radius: number;
  readonly contains: (point: Point) => boolean;
}

const northSouthDistance = (a: Point, b: Point): number =>
  EARTH_RADIUS * Math.abs(b.latitude * DEGREE - a.latitude * DEGREE);

/** The great-circle distance, by the haversine formula. */
export function distanceOf(a: Point, b: Point): number {
  const across = Math.sin((b.longitude * DEGREE - a.longitude * DEGREE) / 2);
  if (Math.abs(across) <= 1e-15) return northSouthDistance(a, b);
  const from = a.latitude * DEGREE;
  const to = b.latitude * DEGREE;
  const up = Math.sin((to - from) / 2);
  const haversine = up * up + Math.cos(from) * Math.cos(to) * across * across;
  return 2 * EARTH_RADIUS * Math.asin(Math.min(1, Math.sqrt(haversine)));
}

/**
 * The bounding box around a point. The width is measured at the edge nearer to the pole, where it spans the most
 * degrees of longitude.
 */
function boundsAround({ longitude, latitude }: Point, halfWidth: number, halfHeight: number): Bounds {
  const up = halfHeight / EARTH_RADIUS / DEGREE;
  const across = halfWidth / EARTH_RADIUS / Math.cos((Math.abs(latitude) + up) * DEGREE) / DEGREE;
  return { west: longitude - across, east: longitude + across, south: latitude - up, north: latitude + up };
}

export const circle = (centre: Point, radius: number): Shape => ({
  centre,
  bounds: boundsAround(centre, radius, radius),
  radius,
  contains: (point) => distanceOf(centre, point) <= radius,
});

export const box = (centre: Point, width: number, height: number): Shape => ({
  centre,
  bounds: boundsAround(centre, width / 2, height / 2),
  radius: Math.hypot(width / 2, height / 2),
  contains: (point) =>
    northSouthDistance(point, centre) <= height / 2 &&
    distanceOf(point, { longitude: centre.longitude, latitude: point.latitude }) <= width / 2,
});

/** A polygon whose edges are straight lines on a map of longitudes and latitudes. */
export function polygon(vertices: readonly Point[]): Shape {
  const [west, east] = extremesOf(vertices.map(({ longitude }) => longitude));
  const [south, north] = extremesOf(vertices.map(({ latitude }) => latitude));
  // The centroid of vertices around a pole lies beyond the map, where no cell is.
  const centroid = centroidOf(vertices);
  const centre = isOnMap(centroid)
    ? centroid
    : { longitude: (west + east) / 2, latitude: (south + north) / 2 };
  const corners = [west, east].flatMap((longitude) =>
    [south, north].map((latitude) => ({ longitude, latitude })),
  );
  return {
    centre,
    bounds: { west, east, south, north },
    radius: Math.max(...corners.map((corner) => distanceOf(centre, corner))),
    contains: (point) => isInside(vertices, point),
  };
}

const extremesOf = (numbers: readonly number[]): readonly [least: number, most: number] => [
  numbers.reduce((a, b) => Math.min(a, b)),
  numbers.reduce((a, b) => Math.max(a, b)),
];

/** The centroid is the direction of the sum of the vertices' unit vectors. */
function centroidOf(vertices: readonly Point[]): Point {
  let x = 0;
  let y = 0;
  let z = 0;
  for (const { longitude, latitude } of vertices) {
    x += Math.cos(latitude * DEGREE) * Math.cos(longitude * DEGREE);
    y += Math.cos(latitude * DEGREE) * Math.sin(longitude * DEGREE);
    z += Math.sin(latitude * DEGREE);
  }
  return { longitude: Math.atan2(y, x) / DEGREE, latitude: Math.atan2(z, Math.hypot(x, y)) / DEGREE };
}

/** Ray casting: a line from an inner point to the east crosses an odd number of edges. */
function isInside(vertices: readonly Point[], { longitude, latitude }: Point): boolean {
  let crossings = 0;
  for (const [index, a] of vertices.entries()) {
    noteWork();
    const b = vertices.at(index - 1) ?? a;
    if (a.latitude > latitude === b.latitude > latitude) continue;
    const eastward = ((b.longitude - a.longitude) * (latitude - a.latitude)) / (b.latitude - a.latitude);
    if (longitude < a.longitude + eastward) crossings += 1;
  }
  return crossings % 2 === 1;
}
