/** What the clients of an interleaving send: a few keys of each type, so that they get in each other's way. */
import type { Dice } from '../dice.ts';
import { times } from '../dice.ts';

/** Commands as lines, sent as one pipeline. Only the last may block. */
export type Move = readonly string[];

const LISTS = ['l1', 'l2', 'l3'];
const SORTED = ['z1', 'z2'];
const STRINGS = ['s1', 's2', 'p:3'];
const ALL = [...LISTS, ...SORTED, ...STRINGS, 'x1', 'h1', 'set1'];
const CHANNELS = ['news', 'sport'];

const SCRIPTS = [
  "return(redis.call('rpush',KEYS[1],'a','b'))",
  "redis.call('rpush',KEYS[1],'gone')return(redis.call('del',KEYS[1]))",
  "redis.call('set','s1','1')return(redis.call('del','s1'))",
  "return(redis.call('get','s2'))",
  "redis.call('publish','news','scripted')return(redis.call('llen',KEYS[1]))",
  "return(#redis.call('scan','0','match','l*','count','1000')[2])",
];

export class Moves {
  readonly #dice: Dice;
  /**
   * Valkey 9.1.0 leaves the caches of clients stale after SWAPDB and after changes of a group, and WATCH misses the
   * latter. So a seed has either swaps and groups, or tracking and a watched stream.
   */
  readonly #swaps: boolean;
  #values = 0;

  constructor(dice: Dice) {
    this.#dice = dice;
    this.#swaps = dice.oneIn(3);
  }

  /** For a client that is not blocked. */
  next(): Move {
    const dice = this.#dice;
    return dice.pick<() => Move>([
      () => this.#some(),
      () => this.#some(),
      () => [this.#write()],
      () => [this.#read()],
      () => [this.#blocking()],
      () => [this.#blocking()],
      () => [this.#write(), this.#blocking()],
      () => this.#thereAndBack(),
      () => [`WATCH ${dice.pick(ALL.filter((key) => !this.#swaps || key !== 'x1'))} ${dice.pick(STRINGS)}`],
      () => ['MULTI', ...this.#some(), dice.oneIn(8) ? 'DISCARD' : 'EXEC'],
      () => ['MULTI', this.#write(), 'EXEC'],
      () => this.#listening(),
    ])();
  }

  #some(): Move {
    return times(1 + this.#dice.below(3), () => (this.#dice.oneIn(3) ? this.#read() : this.#write()));
  }

  #value(): string {
    return `v${(this.#values += 1)}`;
  }

  /** Now and then it is one of another type. */
  #keyOf(keys: readonly string[]): string {
    return this.#dice.pick(this.#dice.oneIn(25) ? ALL : keys);
  }

  #thereAndBack(): Move {
    const [list, string] = [this.#keyOf(LISTS), this.#keyOf(STRINGS)];
    return this.#dice.pick([
      [`SET ${string} 1`, `DEL ${string}`],
      [`LPUSH ${list} ${this.#value()}`, `DEL ${list}`],
      [`XADD x1 ${(this.#values += 1)}-1 f v`, 'DEL x1'],
    ]);
  }

  #write(): string {
    const dice = this.#dice;
    const [list, sorted, string] = [LISTS, SORTED, STRINGS].map((keys) => this.#keyOf(keys));
    if (dice.oneIn(40)) return this.#swaps && dice.oneIn(2) ? 'SWAPDB 0 1' : 'FLUSHDB';
    return dice.pick([
      `RPUSH ${list} ${this.#value()}`,
      `LPUSH ${list} ${this.#value()} ${this.#value()}`,
      `LPOP ${list} 5`,
      `LMOVE ${list} ${dice.pick(LISTS)} LEFT RIGHT`,
      `ZADD ${sorted} ${dice.below(9)} m${dice.below(4)}`,
      `ZPOPMIN ${sorted} 3`,
      `SET ${string} ${dice.below(2)}`,
      `SET ${string} 1 NX`,
      `DEL ${dice.pick(ALL)}`,
      `RENAME ${list} ${dice.pick(LISTS)}`,
      `XADD x1 ${(this.#values += 1)}-1 f v`,
      this.#swaps ? 'XGROUP CREATE x1 g $ MKSTREAM' : 'XTRIM x1 MAXLEN 1',
      `HSET h1 f${dice.below(20)} ${dice.below(2)}`,
      `SADD set1 ${dice.below(40)}`,
      `PUBLISH ${dice.pick(CHANNELS)} ${this.#value()}`,
      `EVAL ${dice.pick(SCRIPTS)} 1 ${dice.pick(LISTS)}`,
    ]);
  }

  #read(): string {
    const dice = this.#dice;
    return dice.pick([
      `GET ${this.#keyOf(STRINGS)}`,
      `MGET ${STRINGS.join(' ')}`,
      `LRANGE ${this.#keyOf(LISTS)} 0 -1`,
      `EXISTS ${dice.pick(ALL)}`,
      `ZSCAN ${this.#keyOf(SORTED)} 0 COUNT 2`,
      'HSCAN h1 0 COUNT 2',
      'SSCAN set1 0 COUNT 2',
      'SMEMBERS set1',
      `SCAN 0 MATCH ${dice.pick(ALL)} COUNT 1000`,
    ]);
  }

  #blocking(): string {
    const dice = this.#dice;
    const [one, other] = [dice.pick(LISTS), dice.pick(LISTS)];
    return dice.pick([
      `BLPOP ${one} 0`,
      `BRPOP ${one} ${other} 0`,
      `BLMPOP 0 2 ${one} ${other} LEFT COUNT 2`,
      `BLMOVE ${one} ${this.#keyOf(LISTS)} LEFT RIGHT 0`,
      `BZPOPMIN ${SORTED.join(' ')} 0`,
      `BZMPOP 0 1 ${dice.pick(SORTED)} MAX`,
      'XREAD BLOCK 0 STREAMS x1 $',
      this.#swaps
        ? `XREADGROUP GROUP g c${dice.below(2)} BLOCK 0 STREAMS x1 >`
        : 'XREAD BLOCK 0 STREAMS x1 $',
    ]);
  }

  #listening(): Move {
    const dice = this.#dice;
    const tracking = (...args: readonly string[]): Move => [
      'CLIENT TRACKING OFF',
      ['CLIENT TRACKING ON', ...args, ...dice.maybe('NOLOOP')].join(' '),
    ];
    return dice.pick([
      ...(this.#swaps ? [] : [tracking(), tracking('BCAST'), tracking('BCAST', 'PREFIX', 'p:')]),
      ['CLIENT TRACKING OFF'],
      [`${dice.pick(['SUBSCRIBE', 'UNSUBSCRIBE'])} ${dice.pick(CHANNELS)}`],
      [`${dice.pick(['PSUBSCRIBE', 'PUNSUBSCRIBE'])} __keyspace@0__:${dice.pick(['l*', 's*', 'x*'])}`],
      ['UNWATCH'],
    ]);
  }
}
