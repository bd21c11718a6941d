/** Random GEO commands, in scenes of sorted sets. They have keys of their own, because geohashes have no exact sums. */
import type { Command, Scene } from './scene.ts';

type Maker = (scene: Scene) => Command;

const PLACES = 'places';

/** Within ten degrees. Two are hardly ever the same, so their order is certain. */
const point = ({ dice }: Scene): Command => [`${dice.below(1e7) / 1e6 - 5}`, `${dice.below(1e7) / 1e6 + 60}`];

const adding = (s: Scene, members: Command): Command => [
  'GEOADD',
  PLACES,
  ...s.dice.maybe(s.dice.pick(['NX', 'XX', 'CH'])),
  ...members.flatMap((member) => [...point(s), member]),
];

function area(s: Scene, kilometresMax: number): Command {
  const length = (): string => `${s.dice.upTo(kilometresMax)}`;
  const extent = s.dice.oneIn(2) ? ['BYRADIUS', length()] : ['BYBOX', length(), length()];
  return ['FROMLONLAT', ...point(s), ...extent, 'km'];
}

const details = (s: Scene): Command => s.dice.maybe(s.dice.pick(['WITHDIST', 'WITHHASH', 'WITHCOORD']));
const few = (s: Scene): Command => ['COUNT', `${s.few() + 1}`, ...s.dice.maybe('ANY')];

export const onPlaces: Readonly<Record<'small' | 'copying', readonly Maker[]>> = {
  small: [
    (s) => adding(s, [s.member()]),
    (s) => [s.dice.pick(['GEOPOS', 'GEOHASH', 'GEODIST']), PLACES, s.member(), s.member()],
    (s) => ['GEOSEARCH', PLACES, ...area(s, 30), ...few(s), ...details(s)],
  ],
  copying: [
    (s) => adding(s, s.run()),
    (s) => ['GEOSEARCH', PLACES, ...area(s, 2_000), ...s.dice.maybe('DESC'), ...details(s)],
    (s) => ['GEOSEARCHSTORE', 'found', PLACES, ...area(s, 2_000)],
    (s) => ['GEORADIUS', 'found', ...point(s), '100', 'km', ...few(s)],
  ],
};
