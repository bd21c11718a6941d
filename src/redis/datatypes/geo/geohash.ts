/**
 * Geohashes, as Redis has them in the scores of a sorted set.
 *
 * The map is a grid of 2^depth by 2^depth cells. The geohash of a cell interleaves the bits of its column and its row, so the
 * cells within a larger one have consecutive geohashes. A score is the geohash of a cell at depth 26, less than a metre wide.
 */
export interface Point {
  readonly longitude: number;
  readonly latitude: number;
}

/** A bounding box, in degrees. */
export interface Bounds {
  readonly west: number;
  readonly east: number;
  readonly south: number;
  readonly north: number;
}

export interface Cell {
  readonly column: number;
  readonly row: number;
  readonly depth: number;
}

export const DEPTH_MAX = 26;

const LONGITUDE_MAX = 180;

/** The highest latitude that the Web Mercator projection covers. */
const LATITUDE_MAX = 85.05112878;

export const isOnMap = ({ longitude, latitude }: Point): boolean =>
  Math.abs(longitude) <= LONGITUDE_MAX && Math.abs(latitude) <= LATITUDE_MAX;

const indexOf = (degrees: number, max: number, depth: number): number =>
  Math.floor(((degrees + max) / (2 * max)) * (1 << depth));

const degreesOf = (index: number, max: number, depth: number): number =>
  (index / (1 << depth)) * (2 * max) - max;

export const cellOf = ({ longitude, latitude }: Point, depth: number, latitudeMax = LATITUDE_MAX): Cell => ({
  column: indexOf(longitude, LONGITUDE_MAX, depth),
  row: indexOf(latitude, latitudeMax, depth),
  depth,
});

export const boundsOf = ({ column, row, depth }: Cell): Bounds => ({
  west: degreesOf(column, LONGITUDE_MAX, depth),
  east: degreesOf(column + 1, LONGITUDE_MAX, depth),
  south: degreesOf(row, LATITUDE_MAX, depth),
  north: degreesOf(row + 1, LATITUDE_MAX, depth),
});

const WORD = 2 ** 32;

/** Moves bit n of the lowest 16 to bit 2n. */
function spread(half: number): number {
  let bits = half & 0xffff;
  bits = (bits | (bits << 8)) & 0x00ff00ff;
  bits = (bits | (bits << 4)) & 0x0f0f0f0f;
  bits = (bits | (bits << 2)) & 0x33333333;
  return (bits | (bits << 1)) & 0x55555555;
}

/** The inverse of `spread`. */
function evenBitsOf(word: number): number {
  let bits = word & 0x55555555;
  bits = (bits | (bits >>> 1)) & 0x33333333;
  bits = (bits | (bits >>> 2)) & 0x0f0f0f0f;
  bits = (bits | (bits >>> 4)) & 0x00ff00ff;
  return (bits | (bits >>> 8)) & 0xffff;
}

const interleaved = (column: number, row: number): number => 2 * spread(column) + spread(row);

const geohashOf = ({ column, row }: Cell): number =>
  interleaved(column >>> 16, row >>> 16) * WORD + interleaved(column, row);

export const scoreOf = (point: Point): number => geohashOf(cellOf(point, DEPTH_MAX));

/** The range of scores within a cell; `to` is exclusive. */
export function scoresIn(cell: Cell): readonly [from: number, to: number] {
  const count = 4 ** (DEPTH_MAX - cell.depth);
  return [geohashOf(cell) * count, (geohashOf(cell) + 1) * count];
}

const within = (degrees: number, max: number): number => Math.max(-max, Math.min(degrees, max));

/** The centre of a score's cell. A score that is not a geohash still gives some point. */
export function pointOf(score: number): Point {
  const high = Math.floor(Math.trunc(score) / WORD);
  const low = score >>> 0;
  const { west, east, south, north } = boundsOf({
    column: evenBitsOf(high >>> 1) * 2 ** 16 + evenBitsOf(low >>> 1),
    row: evenBitsOf(high) * 2 ** 16 + evenBitsOf(low),
    depth: DEPTH_MAX,
  });
  return {
    longitude: within((west + east) / 2, LONGITUDE_MAX),
    latitude: within((south + north) / 2, LATITUDE_MAX),
  };
}

/** A member's position. It has none if it is missing, or if ZADD has given it a score outside of 64 unsigned bits. */
export const positionOf = (score: number | undefined): Point | undefined =>
  score !== undefined && score >= 0 && score < WORD * WORD ? pointOf(score) : undefined;

const BASE_32 = '0123456789bcdefghjkmnpqrstuvwxyz';

/** The standard geohash string, for latitudes of ±90°. As in Redis, it has ten base-32 digits followed by a `0`. */
export function geohashText(point: Point): string {
  const geohash = geohashOf(cellOf(point, DEPTH_MAX, 90));
  const letterAt = (place: number): string =>
    BASE_32.charAt(Math.floor(geohash / 2 ** (2 * DEPTH_MAX - 5 * (place + 1))) % 32);
  return `${Array.from({ length: 10 }, (_, place) => letterAt(place)).join('')}0`;
}
