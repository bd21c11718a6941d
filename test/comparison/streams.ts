/** Random commands on streams. Element n has the id n+1, and no reply has a time in it. */
import { times } from './dice.ts';
import type { Command, Scene } from './scene.ts';

type Maker = (scene: Scene) => Command;

/** Names of groups and consumers have the shape of members, as far as Piazza takes them. */
const nameOf = (s: Scene, number: number): string => s.members.text(number).slice(-500);

const group = (s: Scene): string => nameOf(s, s.dice.below(2));
const reader = (s: Scene): Command => [group(s), nameOf(s, s.dice.below(3))];
const id = (s: Scene): string => `${s.number() + 1}`;
const someIds = (s: Scene): Command => s.some(() => id(s));
const few = (s: Scene): Command => ['COUNT', `${Math.max(1, s.few())}`];

/** One read gets 131,072 entries or 16 MiB. */
const many = (s: Scene): Command =>
  s.isBulky ? few(s) : ['COUNT', `${Math.min(Number(s.many()) + 1, 100_000)}`];

const reading = (s: Scene, options: Command, from: string): Command => [
  'XREADGROUP',
  'GROUP',
  ...reader(s),
  ...options,
  'STREAMS',
  s.key(),
  from,
];

/** An XADD has one entry, and ids only rise. So the stream begins anew. */
export const streamFilling = (s: Scene, key: string, count: number): readonly Command[] => [
  ['DEL', key],
  ...times(count, (number) => ['XADD', key, `${number + 1}`, s.members.text(number), s.values.text(number)]),
  ...times(2, (number) => ['XGROUP', 'CREATE', key, nameOf(s, number), '0', 'MKSTREAM']),
];

export const onStreams: Readonly<Record<'small' | 'large' | 'copying' | 'waiting', readonly Maker[]>> = {
  small: [
    (s) => [
      'XADD',
      s.key(),
      ...s.dice.maybe('MAXLEN', `${s.size}`),
      `${s.size + 1}-*`,
      s.member(),
      s.value(),
    ],
    (s) => ['XDEL', s.key(), id(s), ...someIds(s)],
    (s) => ['XRANGE', s.key(), id(s), '+', ...few(s)],
    (s) => ['XREVRANGE', s.key(), id(s), '-', ...few(s)],
    (s) => ['XREAD', ...few(s), 'STREAMS', s.key(), s.key(), id(s), '+'],
    (s) => reading(s, few(s), s.dice.oneIn(3) ? id(s) : '>'),
    (s) => ['XACK', s.key(), group(s), id(s), ...someIds(s)],
    (s) => ['XCLAIM', s.key(), ...reader(s), '0', id(s), ...someIds(s), ...s.dice.maybe('FORCE')],
    (s) => ['XAUTOCLAIM', s.key(), ...reader(s), '0', id(s), ...few(s)],
    (s) => ['XPENDING', s.key(), group(s)],
    (s) => ['XGROUP', s.dice.pick(['CREATE', 'SETID']), s.key(), group(s), id(s)],
    (s) => ['XINFO', 'GROUPS', s.key()],
    (s) => ['XLEN', s.key()],
  ],
  large: [
    (s) => ['XRANGE', s.key(), s.dice.oneIn(2) ? '-' : id(s), '+'],
    (s) => ['XREVRANGE', s.key(), '+', '-', 'COUNT', s.many()],
    (s) => ['XREAD', ...many(s), 'STREAMS', s.key(), '0'],
    (s) => ['XTRIM', s.key(), ...(s.dice.oneIn(2) ? ['MAXLEN', s.many()] : ['MINID', id(s)])],
  ],
  copying: [
    (s) => reading(s, many(s), '>'),
    (s) => reading(s, [...many(s), ...s.dice.maybe('NOACK')], s.dice.pick(['0', '>'])),
    (s) => ['XAUTOCLAIM', s.key(), ...reader(s), '0', '0', ...many(s), 'JUSTID'],
    (s) => ['XGROUP', 'DELCONSUMER', s.key(), ...reader(s)],
    (s) => ['XGROUP', 'DESTROY', s.key(), group(s)],
  ],
  waiting: [
    (s) => ['XREAD', ...few(s), 'BLOCK', '10', 'STREAMS', s.key(), s.dice.pick(['$', id(s)])],
    (s) => reading(s, [...few(s), 'BLOCK', '10'], '>'),
  ],
};
