/**
 * Random commands whose replies depend neither on the time nor on the order of a hash table, so that they can be compared
 * byte for byte. All keys begin with one prefix, and no command looks beyond those.
 */
import { sha1 } from '../../../src/common/util/sha1.ts';
import type { Dice } from '../dice.ts';
import type { Command } from '../scene.ts';

const linesOf = (text: string): readonly string[] => text.trim().split(/\s*[;\n]\s*/);

/**
 * `@TYPE` is one of a few keys that usually have this type, and `@any` one of all those. `=NAME` is a key that only the lines
 * with this name use. `$` begins the name of a random argument.
 */
const ON_KEYS = linesOf(`
  SET @string $value; SET @string $value; SET @string $value; GET @string; GET @string; GET @string; GET @any
  SET @string $value NX; SET @string $value XX GET; SET @string $value KEEPTTL; SET @string $value PXAT $time
  SETNX @string $value; GETSET @string $value; GETDEL @string; GETEX @string PERSIST; APPEND @string $value
  STRLEN @string; GETRANGE @string $index $index; SETRANGE @string $count $word; SETBIT @string $count 1; BITCOUNT @string
  MSET @string $value @string $value; MSETNX @string $value @string $value; MGET @string @counter @any
  INCR @counter; INCR @counter; DECRBY @counter $index; GET @counter; INCRBYFLOAT =float 0.25; INCR @string
  HSET @hash $word $value; HSET @hash $value $value $word $word; HSETNX @hash $word $value; HGET @hash $word
  HGET @hash $word; HMGET @hash $word $word; HDEL @hash $word $word; HLEN @hash; HINCRBY @hash $word $index
  HEXISTS @hash $word; HSTRLEN @hash $word; HSET =pair field $value; HGETALL =pair
  LPUSH @list $value; RPUSH @list $value $value; LPOP @list; RPOP @list $count; LRANGE @list $index $index; LLEN @list
  LINDEX @list $index; LSET @list $index $value; LREM @list 0 $word; LTRIM @list 0 $count; LMOVE @list @list LEFT RIGHT
  SADD @set $value $word; SREM @set $word; SISMEMBER @set $word; SMISMEMBER @set $word $word; SCARD @set
  SMOVE @set @set $word; SUNIONSTORE @set @set @set; SINTERCARD 2 @set @set; SADD =numbers $count; SMEMBERS =numbers
  ZADD @zset $index $value; ZADD @zset GT CH $index $word; ZINCRBY @zset 0.5 $word; ZSCORE @zset $word; ZREM @zset $word
  ZRANGE @zset $index $index WITHSCORES; ZRANGE @zset 0 9; ZRANK @zset $word; ZPOPMIN @zset; ZCARD @zset
  XADD @stream $id $word $value; XRANGE @stream - + COUNT 3; XLEN @stream; XTRIM @stream MAXLEN $count
  PFADD =sketch $word $count; PFCOUNT =sketch
  DEL @any; DEL @any @any; UNLINK @any; EXISTS @any @any; TYPE @any; RENAME @any @any; COPY @any @any REPLACE
  MOVE @any $database; PEXPIREAT @any $time; PEXPIRETIME @any; PERSIST @any`);

/** The first command of each pair brings what the second one waits for. */
const BLOCKING = [
  'RPUSH =queue $value; BLPOP =queue 0',
  'RPUSH =queue $value $value; BRPOP =absent =queue 0',
  'LPUSH =queue $value; BLMOVE =queue =done RIGHT LEFT 0',
  'LPUSH =queue $value; BLMPOP 0 2 =absent =queue LEFT COUNT 2',
  'ZADD =due $index $word; BZPOPMIN =due 0',
  'XADD =events MAXLEN 2 $id $word $value; XREAD BLOCK 0 STREAMS =events 0',
].map(linesOf);

const KEYLESS = linesOf(`
  PING; PING; PING $value; ECHO $value; SELECT $database; SELECT $database; SELECT 99; CLIENT SETNAME name$count
  CLIENT GETNAME; PUBLISH =channel $value; UNWATCH; COMMAND GETKEYS SET @string $word`);

/** These fail when they run. */
const FAILING = linesOf(`
  SET @string $value NX XX; SET @string $value EX 0; INCRBY @counter x; ZADD @zset x $word; LPOP @list -1
  MSET @string $value @string; HSET @hash $word $value $word; BLPOP =queue -1; RENAME =absent @any`);

/** These are refused before they run, and so spoil a transaction. */
const REFUSED = linesOf('GET; SET @string; HGET @hash $word $value; NONESUCH $word; CLIENT NONESUCH; ECHO');

const CALL = 'return redis.pcall(unpack(ARGV))';

/** Each gets a counter as its key, and a value. */
const SCRIPTS = [
  "redis.call('SET', KEYS[1], #ARGV[1]) return {redis.call('INCR', KEYS[1]), redis.call('GET', KEYS[1]), ARGV[1]}",
  "redis.call('SET', KEYS[1], 7) return redis.error_reply('MINE after a write')",
  "redis.call('SET', KEYS[1], 8) return redis.call('LPUSH', KEYS[1], ARGV[1])",
  "redis.call('SELECT', 1) return redis.call('INCR', KEYS[1])",
  "return {redis.call('TYPE', KEYS[1]), false, true, 1.5}",
];

/** A connection must send this first. */
export const LOADING: Command = ['SCRIPT', 'LOAD', CALL];

const TYPES = ['string', 'counter', 'hash', 'list', 'set', 'zset', 'stream'];
const KEYS_OF_TYPE = 3;
export const DATABASES = 3;

const WORDS = ['', 'a', 'b', 'c', '7', '-1', 'two words', '\r\n', '\0\xff', '*1\r\n$4\r\nPING\r\n'];

/** Buffers and limits have such sizes. Above the last, a gateway uses another link. */
const SIZES = [1, 8, 8, 16, 16, 32, 64, 64, 64, 100, 256].map((kib) => 1_024 * kib);

export class RandomCommands {
  readonly #dice: Dice;
  readonly #prefix: string;
  readonly #used = new Set<string>();
  #serial = 0;

  constructor(dice: Dice, prefix: string) {
    this.#dice = dice;
    this.#prefix = prefix;
  }

  /** The keys of all commands so far. */
  get keys(): readonly string[] {
    return [...this.#used];
  }

  readonly onKeys = (): Command => this.of(this.#dice.pick(ON_KEYS));
  readonly keyless = (): Command => this.of(this.#dice.pick(KEYLESS));
  readonly failing = (): Command => this.of(this.#dice.pick(FAILING));
  readonly refused = (): Command => this.of(this.#dice.pick(REFUSED));

  /** A write, and a blocking command that finds what it has written. */
  blocking(): readonly Command[] {
    return this.#dice.pick(BLOCKING).map((line) => this.of(line));
  }

  script(): Command {
    const dice = this.#dice;
    if (dice.oneIn(20)) return ['EVALSHA', '0'.repeat(40), ...this.of('1 @any')];
    if (dice.oneIn(20)) return ['EVAL', 'return ARGV', ...this.of('0 $value $word')];
    if (dice.oneIn(3)) return ['EVAL', dice.pick(SCRIPTS), ...this.of('1 @counter $value')];
    const called = this.onKeys();
    const keys = dice.oneIn(4) ? [] : called.filter((arg) => this.#used.has(arg));
    const script = dice.oneIn(2) ? ['EVAL', CALL] : ['EVALSHA', sha1(Buffer.from(CALL))];
    return [...script, `${keys.length}`, ...keys, ...called];
  }

  /** Fills in the keys and the random arguments. */
  of(line: string): Command {
    const [name, ...args] = line
      .split(' ')
      .map((word) => word.replace(/[@=$]\w+/, (mark) => this.#argOf(mark)));
    return [this.#dice.oneIn(4) && /^[A-Z]+$/.test(name) ? name.toLowerCase() : name, ...args];
  }

  #argOf(mark: string): string {
    const [dice, name] = [this.#dice, mark.slice(1)];
    if (mark.startsWith('$')) return this.#randomArgs[name]();
    const type = name === 'any' || dice.oneIn(30) ? dice.pick(TYPES) : name;
    const key = `${this.#prefix}:${mark.startsWith('=') ? name : `${type}${dice.below(KEYS_OF_TYPE)}`}`;
    this.#used.add(key);
    return key;
  }

  readonly #randomArgs: Readonly<Record<string, () => string>> = {
    value: () => this.#value(),
    word: () => this.#dice.pick(WORDS),
    count: () => `${this.#dice.below(6)}`,
    index: () => `${this.#dice.below(9) - 3}`,
    database: () => `${this.#dice.below(DATABASES)}`,
    id: () => `${(this.#serial += 1)}-1`,
    time: () => (this.#dice.oneIn(4) ? '1' : `${4_102_444_800_000 + this.#dice.below(1_000)}`),
  };

  /** No two long values are alike, and a part that has slipped shows. */
  #value(): string {
    const dice = this.#dice;
    if (dice.oneIn(3)) return dice.pick(WORDS);
    const length = dice.oneIn(40) ? dice.pick(SIZES) + dice.pick([-40, -1, 0, 1, 40]) : dice.upTo(300);
    return ''.padEnd(length, `v${(this.#serial += 1)}.`);
  }
}
