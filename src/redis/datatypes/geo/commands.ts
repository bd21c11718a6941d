/** The GEO commands. They work on sorted sets whose scores are geohashes (`geohash.ts`). */
import { noteWork } from '../../../common/memory/drawing.ts';
import { key } from '../../../common/ids.ts';
import { Failure, NO_LIST, type Reply } from '../../../common/reply.ts';
import { syntaxError } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { read, type Row, write } from '../row.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { setOf, store } from '../zset/replies.ts';
import { type Scored, SortedSet } from '../zset/sorted-set.ts';
import { geohashText, type Point, pointOf, positionOf, scoreOf } from './geohash.ts';
import { type Query, radiusQueryOf, searchQueryOf } from './query.ts';
import { type Match, matchesIn } from './search.ts';
import { distanceOf } from './shapes.ts';
import { distanceReply, nextPoint, nextUnit, pointReply } from './notation.ts';

const ADD_OPTIONS = ['nx', 'xx', 'ch'] as const;

/** `GEOADD key [NX | XX] [CH] longitude latitude member …` */
const geoadd: Write = (args, writeSet) => {
  const parser = new ArgumentParser(args, 2);
  const options = new Set<string>();
  for (let arg = parser.takeOneOf(ADD_OPTIONS); arg !== undefined; arg = parser.takeOneOf(ADD_OPTIONS))
    options.add(arg);
  const places = options.has('nx') && options.has('xx') ? syntaxError : placesIn(parser);
  if (places instanceof Failure) return places;
  const set = setOf(args, writeSet);
  const { size } = set;
  const isAllowed = (member: Buffer): boolean =>
    !options.has(set.scoreOf(member) === undefined ? 'xx' : 'nx');
  let changed = 0;
  for (const { member, score } of places)
    if ((options.size === 0 || isAllowed(member)) && set.set(member, score)) changed += 1;
  return options.has('ch') ? changed : set.size - size;
};

function placesIn(parser: ArgumentParser): readonly Scored[] | Failure {
  if (!parser.hasMore || parser.remaining % 3 !== 0) return syntaxError;
  const places: Scored[] = [];
  while (parser.hasMore) {
    noteWork();
    places.push({ score: scoreOf(nextPoint(parser)), member: parser.bytes() });
  }
  return parser.finish(places);
}

/** What `use` makes of each member's position, which is undefined if it has none. */
function pointsOf<Made>(
  members: readonly Buffer[],
  set: SortedSet,
  use: (point: Point | undefined) => Made,
): readonly Made[] {
  return members.map((member) => {
    noteWork();
    return use(positionOf(set.scoreOf(member)));
  });
}

const geopos: Read = (args, data) =>
  pointsOf(args.slice(2), setOf(args, data), (point) => (point ? pointReply(point) : NO_LIST));

const geohash: Read = (args, data) =>
  pointsOf(args.slice(2), setOf(args, data), (point) => point && Buffer.from(geohashText(point)));

/** `GEODIST key member member [unit]` */
const geodist: Read = (args, data) => {
  const parser = new ArgumentParser(args, 4);
  const unit = parser.finish(parser.remaining === 1 ? nextUnit(parser) : 1);
  if (unit instanceof Failure) return unit;
  const [from, to] = pointsOf(args.slice(2, 4), setOf(args, data), (point) => point);
  return from && to && distanceReply(distanceOf(from, to) / unit);
};

/** The matches of a query, sorted and limited. COUNT without ANY selects the nearest matches. */
function selected(set: SortedSet, { shape, order, count, takesAny }: Query): readonly Match[] {
  const matches = matchesIn(set, shape, takesAny ? count : Infinity);
  if (order === undefined && (takesAny || count === Infinity)) return matches;
  const sign = order === 'desc' ? -1 : 1;
  matches.sort((a, b) => {
    noteWork();
    return sign * (a.distance - b.distance);
  });
  return matches.slice(0, count);
}

function replyOf({ member, score, distance }: Match, { details, unit }: Query): Reply {
  noteWork();
  if (details.size === 0) return member;
  const reply: Reply[] = [member];
  if (details.has('withdist')) reply.push(distanceReply(distance / unit));
  if (details.has('withhash')) reply.push(BigInt(Math.trunc(score)));
  if (details.has('withcoord')) reply.push(pointReply(pointOf(score)));
  return reply;
}

const listed = (set: SortedSet, query: Query | Failure): Reply =>
  query instanceof Failure ? query : selected(set, query).map((match) => replyOf(match, query));

function listedOrStored(set: SortedSet, query: Query | Failure, writeSet: WriteSet): Reply {
  if (query instanceof Failure || query.destination === undefined) return listed(set, query);
  const members = selected(set, query).map(({ member, score, distance }) => ({
    member,
    score: query.storesDistances ? distance / query.unit : score,
  }));
  members.sort((a, b) => {
    noteWork();
    return a.score - b.score || Buffer.compare(a.member, b.member);
  });
  return store(key(query.destination), members, writeSet);
}

const geosearch: Read = (args, data) => {
  const set = setOf(args, data);
  return listed(set, searchQueryOf(args, set, false));
};

const geosearchstore: Write = (args, writeSet) => {
  const set = writeSet.open(key(argument(args, 2)), SortedSet);
  return listedOrStored(set, searchQueryOf(args, set, true), writeSet);
};

/** The command table rows for a GEORADIUS command, which may store its result, and for its read-only `_RO` variant. */
function radiusRows(name: string, isByMember: boolean, summary: string): readonly Row[] {
  const storing = (args: readonly Buffer[], writeSet: WriteSet): Reply => {
    const set = setOf(args, writeSet);
    return listedOrStored(set, radiusQueryOf(args, set, { isByMember, mayStore: true }), writeSet);
  };
  const reading = (args: readonly Buffer[], data: Data): Reply => {
    const set = setOf(args, data);
    return listed(set, radiusQueryOf(args, set, { isByMember, mayStore: false }));
  };
  return [
    write(name, storing, `${summary}, or store them`, { event: 'georadiusstore', shaped: true }),
    read(`${name}_ro`, reading, summary, { shaped: true }),
  ];
}

export const geoCommands: readonly Row[] = [
  write('geoadd', geoadd, 'Add members with their positions', { event: 'zadd' }),
  read('geopos', geopos, 'The positions of members', { shaped: true }),
  read('geohash', geohash, 'The geohashes of members', { shaped: true }),
  read('geodist', geodist, 'The distance between two members'),
  read('geosearch', geosearch, 'Find members in a circle, a box or a polygon', { shaped: true }),
  write('geosearchstore', geosearchstore, 'Store the result of GEOSEARCH', { event: 'geosearchstore' }),
  ...radiusRows('georadius', false, 'Find members near a position'),
  ...radiusRows('georadiusbymember', true, 'Find members near a member'),
];
