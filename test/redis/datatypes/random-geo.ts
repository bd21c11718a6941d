/**
 * Seeded GEO commands, for the comparison with Valkey. No two members are at the same place, because it sorts equal distances
 * in no certain order. Distances are not stored, because their last bit depends on the library that computes sines.
 */
import type { Args, Draw, Makers } from './random-commands.ts';

const args = (text: string): readonly Buffer[] => text.split(' ').map((arg) => Buffer.from(arg));

/** Only GEO commands name these. */
export const geoKeys = args('g1 g2');

const CENTRES = [
  [13.36, 38.11],
  [0, 0],
  [179.9, -40],
  [-179.9, -40],
  [20, 70],
  [-100, -84.9],
] as const;

const numbers = Array.from({ length: 40 }, (_, number) => number);
const badPoints = ['180.5 0', '0 -85.06', 'x 0', '0 inf'];
const lengths = args('0 1 5 12 30 150 900 5000 12000 40000');

export function geoMakers({ pick, chance, some }: Draw): Makers {
  const key = (): Buffer => (chance(97) ? pick(geoKeys) : Buffer.from('s1'));
  const member = (number = pick(numbers)): Buffer => Buffer.from(`m${number}`);
  const point = (number = pick(numbers) + 0.5): Args => {
    const [longitude, latitude] = pick(CENTRES);
    const near = `${longitude + Math.sin(number) / 11} ${latitude + Math.cos(number ** 2) / 11}`;
    return args(chance(99) ? near : pick(badPoints));
  };
  const place = (number = pick(numbers)): Args => [...point(number), member(number)];
  const length = (): Buffer => pick(chance(97) ? lengths : args('-1 x'));
  const unit = (): Buffer => pick(args(chance(97) ? 'km KM km mi m ft' : 'yd'));
  const one = (...choices: readonly string[]): Args => args(pick(choices));
  const limit = (): Args =>
    chance(95) ? one('ASC', 'desc', 'COUNT 3', 'count 2 ANY') : one('ANY', 'COUNT 0', 'x');
  const option = (): Args => (chance(50) ? limit() : one('WITHDIST', 'withcoord', 'WITHHASH'));
  const options = (): Args => (chance(15) ? [...some(limit, 1), ...one('STORE g2')] : some(option, 4));
  const from = (): Args =>
    chance(50) ? [...one('FROMMEMBER'), member()] : [...one('fromlonlat'), ...point()];
  const by = (): Args => [...(chance(50) ? one('BYRADIUS') : [...one('bybox'), length()]), length(), unit()];
  const polygon = (): Args => [
    ...one('BYPOLYGON 3', 'bypolygon 3', 'BYPOLYGON 4'),
    ...point(),
    ...point(),
    ...point(),
  ];
  const area = (): Args => (chance(90) ? [...from(), ...by()] : pick([from, by, polygon, polygon])());
  const radius = (): Args => [key(), ...point(), length(), unit(), ...options()];
  const byMember = (): Args => [key(), member(), length(), unit(), ...options()];
  const members = (): Args => [key(), ...some(() => [member()], 3)];
  return {
    geoadd: () => [
      key(),
      ...some(() => one('NX', 'xx', 'CH', 'ch'), pick([0, 2])),
      ...place(),
      ...some(place, 12),
    ],
    geopos: members,
    geohash: members,
    geodist: () => [key(), member(), member(), ...some(() => [unit()], 1)],
    geosearch: () => [key(), ...area(), ...some(option, 4)],
    geosearchstore: () => [...one('g2'), key(), ...area(), ...some(chance(90) ? limit : option, 2)],
    georadius: radius,
    georadius_ro: radius,
    georadiusbymember: byMember,
    georadiusbymember_ro: byMember,
  };
}
