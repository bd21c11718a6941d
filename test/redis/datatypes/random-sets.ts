/** Seeded commands on sets, for the comparison with Redis. Members are few, so that sets have some in common. */
import type { Args, Draw, Makers } from './random-commands.ts';

const args = (text: string): readonly Buffer[] => text.split(' ').map((arg) => Buffer.from(arg));

/** Only commands on sets name these. */
export const setKeys = args('s1 s2 s3');

const integers = args('0 1 2 3 5 8 -1 -9');
const texts = [...args('a b 007 9223372036854775807'), Buffer.alloc(0), Buffer.from([0, 255, 13])];
const limits = args('0 1 1 2 3 100 -1 x 9223372036854775808');

/** `anyKey`: one that may hold anything. */
export function setMakers({ pick, chance, some }: Draw, anyKey: () => Buffer): Makers {
  const set = (): Buffer => (chance(90) ? pick(setKeys) : anyKey());
  const member = (): Buffer => pick(chance(70) ? integers : texts);
  const members = (): Args => [set(), member(), ...some(() => [member()], 5)];
  const several = (): Args => [set(), ...some(() => [set()], 2)];
  const stored = (): Args => [set(), ...several()];
  return {
    sadd: members,
    srem: members,
    smismember: members,
    sismember: () => [set(), member()],
    smembers: () => [set()],
    scard: () => [set()],
    smove: () => [set(), set(), member()],
    // All members or none: others are left to chance.
    spop: () => [set(), pick(args('100 0 x -1'))],
    srandmember: () => [set(), pick(args('100 0 x -9223372036854775808'))],
    sdiff: several,
    sinter: several,
    sunion: several,
    sdiffstore: stored,
    sinterstore: stored,
    sunionstore: stored,
    sintercard: () => [
      pick(args('1 2 2 2 0 x 9')),
      set(),
      set(),
      ...some(() => [pick(args('LIMIT limit foo')), pick(limits)], 2),
    ],
    sscan: () => [
      set(),
      pick(args('0 0 x')),
      Buffer.from('COUNT'),
      Buffer.from('1000'),
      ...some(() => [pick(args('MATCH match TYPE')), pick(args('* [0-5] ?? a'))], 1),
    ],
  };
}
