/** Seeded commands on fields that expire, for the comparison with Valkey. Times that are valid lie far in the past or the future. */
import type { Args, Draw, Makers } from './random-commands.ts';

const args = (text: string): readonly Buffer[] => text.split(' ').map((arg) => Buffer.from(arg));

const fields = [...args('f1 f2 f3 f4 10 field'), Buffer.alloc(0)];
const badTimes = args('-1 abc 1.5 9223372036854775808');
const pastOrBad = [...args('0 0 0'), ...badTimes, ...args('9223372036854775807')];
const seconds = args('0 1 4102444800 4102444801 5000000000 4102444800 9223372036854776');
const milliseconds = args('0 1000 4102444800000 4102444800499 4102444800500 4102444801000');

/** `key`: one that may hold anything. */
export function fieldMakers({ pick, chance, some }: Draw, key: () => Buffer): Makers {
  const time = (from: Args): Buffer => pick(chance(10) ? badTimes : from);
  const counted = (make: () => Args): Args => {
    const all = [make(), ...Array.from({ length: pick([0, 1, 2]) }, make)];
    const count = chance(92) ? Buffer.from(`${all.length}`) : pick(args('0 1 9 -1 x'));
    // Valkey 9.1.0 takes any argument in its place; later ones do not.
    return [pick(args('FIELDS fields')), count, ...all.flat()];
  };
  const named = (): Args => counted(() => [pick(fields)]);
  const plain = (): Args => [key(), ...named()];
  const expiring = (times: Args) => (): Args => [
    key(),
    time(times),
    ...some(() => [pick(chance(95) ? args('NX xx Gt lt') : args('foo'))], chance(80) ? 1 : 2),
    ...named(),
  ];
  const expiry = (): Args =>
    pick([
      () => [pick(args('ex PX')), pick(pastOrBad)],
      () => [pick(args('EXAT')), time(seconds)],
      () => [pick(args('pxat')), time(milliseconds)],
    ])();
  const options = (others: string): Args =>
    some(() => (chance(60) ? expiry() : [pick(args(others))]), chance(70) ? 1 : 3);
  return {
    hexpire: expiring(pastOrBad),
    hpexpire: expiring(pastOrBad),
    hexpireat: expiring(seconds),
    hpexpireat: expiring(milliseconds),
    // What is left of a time depends on the moment.
    httl: () => [key(), ...counted(() => args('none'))],
    hpttl: () => [key(), ...counted(() => args('none'))],
    hexpiretime: plain,
    hpexpiretime: plain,
    hpersist: plain,
    hgetdel: plain,
    hgetex: () => [key(), ...options('PERSIST persist keepttl'), ...named()],
    hsetex: () => [
      key(),
      ...options('KEEPTTL keepttl NX xx FNX fxx persist'),
      ...counted(() => [pick(fields), pick(args('1 2.5 x'))]),
    ],
  };
}
