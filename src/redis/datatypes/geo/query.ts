/** Parses the arguments of GEOSEARCH, GEORADIUS and related commands, validating them in the same order as Valkey. */
import { Failure } from '../../../common/reply.ts';
import { echoing, notAnInteger } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { argument } from '../../keyspace/data.ts';
import type { SortedSet } from '../zset/sorted-set.ts';
import { type Point, positionOf } from './geohash.ts';
import { box, circle, polygon, type Shape } from './shapes.ts';
import { nextDouble, nextPoint, nextUnit } from './notation.ts';

const badRadius = new Failure('ERR need numeric radius');
const badWidth = new Failure('ERR need numeric width');
const badHeight = new Failure('ERR need numeric height');
const negativeRadius = new Failure('ERR radius cannot be negative');
const negativeSide = new Failure('ERR height or width cannot be negative');
const badVertexCount = new Failure('ERR invalid number of vertices');
const tooFewVertices = new Failure('ERR GEOSEARCH BYPOLYGON must have at least 3 vertices');
const badCount = new Failure('ERR COUNT must be > 0');
const anyWithoutCount = new Failure('ERR the ANY argument requires COUNT argument');

const DETAILS = ['withdist', 'withhash', 'withcoord'] as const;
const ORDERS = ['asc', 'desc'] as const;
const STORES = ['store', 'storedist'] as const;

export interface Options {
  readonly details: Set<(typeof DETAILS)[number]>;
  order: (typeof ORDERS)[number] | undefined;
  /** The maximum number of matches, or Infinity for all. */
  count: number;
  /** ANY: take the first matches that are found, rather than the nearest. */
  takesAny: boolean;
  destination: Buffer | undefined;
  storesDistances: boolean;
}

export interface Query extends Readonly<Options> {
  readonly shape: Shape;
  /** The length of the query's unit, in metres. */
  readonly unit: number;
}

/** A shape whose centre may not be known yet. */
interface Extent {
  readonly kind: 'radius' | 'box' | 'polygon';
  readonly unit: number;
  readonly around: (centre: Point) => Shape;
}

interface Centre {
  readonly kind: 'member' | 'point';
  readonly point: Point;
}

/** A placeholder centre, for a search in an empty set. */
const ANYWHERE: Point = { longitude: 0, latitude: 0 };

const NO_EXTENT: Extent = { kind: 'radius', unit: 1, around: (centre) => circle(centre, 0) };

export interface RadiusForm {
  readonly isByMember: boolean;
  readonly mayStore: boolean;
}

/** `GEORADIUS key longitude latitude radius unit [option …]`, or with a member in place of the point. */
export function radiusQueryOf(args: readonly Buffer[], set: SortedSet, form: RadiusForm): Query | Failure {
  const parser = new ArgumentParser(args, 2);
  const centre = form.isByMember ? nextMember(parser, set) : nextPoint(parser);
  const isUnchecked = form.isByMember && set.size === 0;
  if (isUnchecked) parser.several(2);
  const { unit, around } = isUnchecked ? NO_EXTENT : nextRadius(parser);
  const options = defaultOptions();
  while (parser.hasMore) {
    const store = form.mayStore ? parser.takeOneOf(STORES, 1) : undefined;
    if (store === undefined) nextOption(parser, options);
    else {
      options.destination = parser.bytes();
      options.storesDistances = store === 'storedist';
    }
  }
  checkDetails(parser, options, 'STORE option in GEORADIUS');
  return finish(parser, { shape: around(centre), unit, ...options });
}

/** `GEOSEARCH key option …`, or `GEOSEARCHSTORE destination key option …` */
export function searchQueryOf(args: readonly Buffer[], set: SortedSet, stores: boolean): Query | Failure {
  const parser = new ArgumentParser(args, stores ? 3 : 2);
  const options = defaultOptions(stores ? argument(args, 1) : undefined);
  const area: Area = { centre: undefined, extent: undefined };
  while (parser.hasMore) {
    if (stores && parser.take('storedist')) options.storesDistances = true;
    else if (!takeCentre(parser, area, set) && !takeExtent(parser, area)) nextOption(parser, options);
  }
  checkDetails(parser, options, 'GEOSEARCHSTORE');
  checkArea(parser, area, argument(args, 0).toString('latin1'));
  const { unit, around } = area.extent ?? NO_EXTENT;
  return finish(parser, { shape: around(area.centre?.point ?? ANYWHERE), unit, ...options });
}

/** The search area as parsed so far. If an option is repeated, the last one wins. A polygon has its own centre. */
interface Area {
  centre: Centre | undefined;
  extent: Extent | undefined;
}

function takeCentre(parser: ArgumentParser, area: Area, set: SortedSet): boolean {
  if (area.extent?.kind === 'polygon') return false;
  if (area.centre?.kind !== 'point' && parser.take('frommember', 1))
    area.centre = { kind: 'member', point: nextMember(parser, set) };
  else if (area.centre?.kind !== 'member' && parser.take('fromlonlat', 2))
    area.centre = { kind: 'point', point: nextPoint(parser) };
  else return false;
  return true;
}

function takeExtent(parser: ArgumentParser, area: Area): boolean {
  const take = (kind: Extent['kind'], values: number): boolean =>
    (area.extent?.kind ?? kind) === kind && parser.take(`by${kind}`, values);
  if (take('radius', 2)) area.extent = nextRadius(parser);
  else if (take('box', 3)) area.extent = nextBox(parser);
  else if (area.centre === undefined && take('polygon', 2)) area.extent = nextPolygon(parser);
  else return false;
  return true;
}

function checkArea(parser: ArgumentParser, { centre, extent }: Area, name: string): void {
  if (centre === undefined && extent?.kind !== 'polygon')
    parser.fail(new Failure(`ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for ${name}`));
  if (extent === undefined)
    parser.fail(new Failure(`ERR exactly one of BYRADIUS, BYBOX and BYPOLYGON can be specified for ${name}`));
}

function nextMember(parser: ArgumentParser, set: SortedSet): Point {
  const member = parser.bytes();
  const position = positionOf(set.scoreOf(member));
  if (position !== undefined) return position;
  const [name] = member.toString('latin1').split('\0', 1);
  if (set.size > 0) parser.fail(echoing(`ERR member ${name} does not exist`));
  return ANYWHERE;
}

function nextRadius(parser: ArgumentParser): Extent {
  const radius = nextDouble(parser, badRadius);
  if (radius < 0) parser.fail(negativeRadius);
  const unit = nextUnit(parser);
  return { kind: 'radius', unit, around: (centre) => circle(centre, radius * unit) };
}

function nextBox(parser: ArgumentParser): Extent {
  const width = nextDouble(parser, badWidth);
  const height = nextDouble(parser, badHeight);
  if (width < 0 || height < 0) parser.fail(negativeSide);
  const unit = nextUnit(parser);
  return { kind: 'box', unit, around: (centre) => box(centre, width * unit, height * unit) };
}

function nextPolygon(parser: ArgumentParser): Extent {
  const count = parser.atLeast(3, tooFewVertices, badVertexCount);
  if (2 * count > parser.remaining) parser.fail(tooFewVertices);
  if (!parser.hasMore) return NO_EXTENT;
  const vertices = Array.from({ length: count }, () => nextPoint(parser));
  return { kind: 'polygon', unit: 1, around: () => polygon(vertices) };
}

const defaultOptions = (destination?: Buffer): Options => ({
  details: new Set(),
  order: undefined,
  count: Infinity,
  takesAny: false,
  destination,
  storesDistances: false,
});

/** Parses one of the options that all search commands share. */
function nextOption(parser: ArgumentParser, options: Options): void {
  const detail = parser.takeOneOf(DETAILS);
  if (detail !== undefined) options.details.add(detail);
  else if (parser.take('any')) options.takesAny = true;
  else if (parser.take('count', 1)) options.count = parser.atLeast(1, badCount, notAnInteger);
  else {
    options.order = parser.takeOneOf(ORDERS);
    if (options.order === undefined) parser.fail();
  }
}

function checkDetails(parser: ArgumentParser, { destination, details }: Options, what: string): void {
  if (destination !== undefined && details.size > 0)
    parser.fail(new Failure(`ERR ${what} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`));
}

function finish(parser: ArgumentParser, query: Query): Query | Failure {
  if (query.takesAny && query.count === Infinity) parser.fail(anyWithoutCount);
  return parser.finish(query);
}
