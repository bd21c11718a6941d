/**
 * What clients do with collections and scripts, in the simulation and on real machines. Each job has keys of its own.
 *
 *     queue   producers, and consumers that may wait; some elements go on to a second list
 *     board   a leaderboard              lock    that only its holder releases       purse   two amounts, whose sum stays
 *     crew    a set                      quota   a counter with a limit
 */
import { below, type Prng } from '../../src/common/util/prng.ts';
import { scripts } from './scripts.ts';

type Command = readonly string[];

/** `value`: makes one that nobody has written yet. */
export type Build = (keys: readonly string[], random: Prng, value: () => string) => Command;

/** How often each is asked, out of a hundred; for the rest somebody looks. */
export type Shares = readonly (readonly [number, Build])[];

const NAMES = ['ann', 'bob', 'cem'];
const QUOTA = '20';
const AMOUNT_MAX = 9;

/** Seconds. */
const WAITS = ['0.02', '0.1', '0.5'];

const oneOf = (random: Prng, args: readonly string[]): string => args[below(random, args.length)] ?? '';

const list = (key: string): Command => ['LRANGE', key, '0', '-1'];
const text = (key: string): Command => ['GET', key];

const move =
  (isBack: boolean): Build =>
  ([one = '', other = ''], random) => [
    'EVAL',
    scripts.move,
    '2',
    ...(isBack ? [other, one] : [one, other]),
    `${1 + below(random, AMOUNT_MAX)}`,
  ];

/** Fails, and must leave nothing. */
export const failing: Build = ([key = ''], _random, value) => ['EVAL', scripts.fail, '1', key, value()];

export const jobs = {
  queue: {
    keys: 2,
    look: list,
    asks: [
      [32, ([todo = ''], _random, value) => ['RPUSH', todo, value()]],
      [14, ([todo = '']) => ['LPOP', todo]],
      [14, ([todo = ''], random) => ['BLPOP', todo, oneOf(random, WAITS)]],
      [10, ([todo = '', done = ''], random) => ['BLMOVE', todo, done, 'LEFT', 'RIGHT', oneOf(random, WAITS)]],
      [12, ([, done = '']) => ['LPOP', done]],
      [12, ([, done = ''], random) => ['BLPOP', done, oneOf(random, WAITS)]],
    ],
  },
  board: {
    keys: 1,
    look: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
    asks: [
      [
        70,
        ([board = ''], random) => [
          'ZINCRBY',
          board,
          `${1 + below(random, AMOUNT_MAX)}`,
          oneOf(random, NAMES),
        ],
      ],
    ],
  },
  crew: {
    keys: 1,
    look: (key) => ['SMEMBERS', key],
    asks: [
      [40, ([crew = ''], random) => ['SADD', crew, oneOf(random, NAMES)]],
      [30, ([crew = ''], random) => ['SREM', crew, oneOf(random, NAMES)]],
    ],
  },
  lock: {
    keys: 1,
    look: text,
    asks: [
      [35, ([lock = ''], random) => ['SET', lock, oneOf(random, NAMES), 'NX']],
      [50, ([lock = ''], random) => ['EVAL', scripts.release, '1', lock, oneOf(random, NAMES)]],
    ],
  },
  quota: {
    keys: 1,
    look: text,
    asks: [
      [70, ([quota = '']) => ['EVAL', scripts.count, '1', quota, QUOTA]],
      [10, ([quota = '']) => ['DEL', quota]],
    ],
  },
  purse: {
    keys: 2,
    look: text,
    asks: [
      [30, move(false)],
      [30, move(true)],
      [30, (purses) => ['MGET', ...purses]],
    ],
  },
} as const satisfies Readonly<
  Record<string, { readonly keys: 1 | 2; readonly look: (key: string) => Command; readonly asks: Shares }>
>;

export type Job = keyof typeof jobs;

/** `look`: what is asked if it is none of these. */
export function oneOfShares(shares: Shares, random: Prng, look: Build): Build {
  let at = below(random, 100);
  for (const [share, build] of shares) {
    if (at < share) return build;
    at -= share;
  }
  return look;
}
