/** Random commands on parts of strings, and on HyperLogLogs. A few keys grow until they are on pages. */
import type { Command, Scene } from './scene.ts';

type Maker = (scene: Scene) => Command;

/** The other commands of the scene name them, too. */
const long = (s: Scene): string => s.members.text(s.dice.below(3));

/** Often next to the border between two pieces. */
const byte = ({ dice }: Scene): number =>
  dice.oneIn(2) ? dice.below(50_000) : 4_000 * (1 + dice.below(12)) - 3 + dice.below(6);

const bit = (s: Scene): string => `${8 * byte(s) + s.dice.below(8)}`;
const range = (s: Scene): Command =>
  s.dice.pick([[], [`${byte(s)}`], [`${byte(s)}`, `${-byte(s)}`], [bit(s), bit(s), 'BIT']]);
const field = (s: Scene): Command => [s.dice.pick(['u1', 'u13', 'i32', 'i64']), bit(s)];
const filler = ({ dice }: Scene): string => dice.pick(['\0', '\xff', '\xff', 'x']).repeat(dice.upTo(9_000));

/** Nobody reads their bytes, which differ in the cached count. */
const hyperLogLog = (s: Scene): string => `visitors ${s.dice.below(3)}`;

export const inStrings: Readonly<Record<'small' | 'copying', readonly Maker[]>> = {
  small: [
    (s) => ['SETBIT', long(s), bit(s), s.dice.pick(['0', '1'])],
    (s) => ['GETBIT', long(s), bit(s)],
    (s) => ['BITFIELD', long(s), 'INCRBY', ...field(s), `${s.index()}`, 'GET', ...field(s)],
    (s) => ['PFADD', hyperLogLog(s), ...s.some(() => s.member())],
  ],
  copying: [
    (s) => ['SETRANGE', long(s), `${byte(s)}`, filler(s)],
    (s) => ['APPEND', long(s), filler(s)],
    (s) => ['GETRANGE', long(s), `${byte(s)}`, `${byte(s)}`],
    (s) => ['BITCOUNT', long(s), ...range(s)],
    (s) => ['BITPOS', long(s), s.dice.pick(['0', '1']), ...range(s)],
    (s) => ['BITOP', s.dice.pick(['AND', 'OR', 'XOR']), long(s), long(s), long(s)],
    (s) => ['PFADD', hyperLogLog(s), ...s.run()],
    (s) => [s.dice.pick(['PFCOUNT', 'PFMERGE']), hyperLogLog(s), hyperLogLog(s)],
  ],
};
