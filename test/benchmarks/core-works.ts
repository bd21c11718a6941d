/**
 * What `everyday.ts --core` measures: the cost of a command's way through a server. Fifteen works make the mean, most of them
 * with and without a pipeline. `LPOP` and a `BLPOP` that finds an element are there to be compared with each other.
 */
import { sha1 } from '../../src/common/util/sha1.ts';
import { askOnce, step } from './application-clients.ts';
import { LIMIT_RATE } from './application-works.ts';
import { command, STRINGS, type Work } from './everyday-works.ts';

const SMALL_COLLECTIONS = 10_000;
const MEMBERS = 30_000;

const HASHES = {
  keys: SMALL_COLLECTIONS,
  filling: { text: 'HSET hash:# field VALUE', count: SMALL_COLLECTIONS },
};
const TEN_MEMBERS = Array.from({ length: 10 }, (_, rank) => `${rank} member:${rank}`).join(' ');
const TOP_TENS = {
  keys: SMALL_COLLECTIONS,
  filling: { text: `ZADD top:# ${TEN_MEMBERS}`, count: SMALL_COLLECTIONS },
};
const RANKING = { keys: MEMBERS, filling: { text: 'ZADD ranking # member:#', count: MEMBERS } };
/** A run is rounded up to whole pipelines, so those that take elements need some to spare. */
const LIST = { filling: { text: 'LPUSH list VALUE', count: 10_000 } };

const [READ, BY_16] = [{ isRead: true }, { pipeline: 16 }];
const POPS = { ...BY_16, takesFrom: 'LPUSH x16', isReference: true };

const ORDER = [
  'MULTI',
  'HSET order:# item # state open',
  'INCR orders:#',
  'SADD categories:# books',
  'SET note:# VALUE EX 86400',
  'EXEC → +OK;+QUEUED;+QUEUED;+QUEUED;+QUEUED;*4',
].join(' ; ');

function rateLimiter(): Work {
  const sha = sha1(Buffer.from(LIMIT_RATE));
  const calls = command('script', 10_000, `EVALSHA ${sha} 1 limit:# 1 86400 → *2`, {
    keys: SMALL_COLLECTIONS,
  });
  return {
    ...calls,
    async run(at, count) {
      await askOnce(at, [step(new RegExp(sha), 'SCRIPT', 'LOAD', LIMIT_RATE)]);
      return calls.run(at, count);
    },
  };
}

/** Reads come first, and a work that takes elements follows the one that brings them. */
export const CORE_WORKS: readonly Work[] = [
  command('GET x16', 200_000, 'GET key:# → $64', { ...READ, ...STRINGS, ...BY_16 }),
  command('HGET x16', 100_000, 'HGET hash:# field → $64', { ...READ, ...HASHES, ...BY_16 }),
  command('HGET', 40_000, 'HGET hash:# field → $64', { ...READ, ...HASHES }),
  command('ZRANGE x16', 60_000, 'ZRANGE top:# 0 9 → *10', { ...READ, ...TOP_TENS, ...BY_16 }),
  command('ZRANGE', 30_000, 'ZRANGE top:# 0 9 → *10', { ...READ, ...TOP_TENS }),
  command('SET x16', 60_000, 'SET key:# VALUE → +OK', { ...STRINGS, ...BY_16 }),
  command('SET', 15_000, 'SET key:# VALUE → +OK', STRINGS),
  command('HSET x16', 50_000, 'HSET hash:# field VALUE → :', { ...HASHES, ...BY_16 }),
  command('HSET', 12_000, 'HSET hash:# field VALUE → :', HASHES),
  command('LPUSH x16', 40_000, 'LPUSH list VALUE → :', { ...LIST, ...BY_16 }),
  command('LPUSH', 12_000, 'LPUSH list VALUE → :', LIST),
  command('LPOP x16', 20_000, 'LPOP list → $64', POPS),
  command('BLPOP x16', 20_000, 'BLPOP list 1 → *2', POPS),
  command('ZADD x16', 15_000, 'ZADD ranking # member:# → :', { ...RANKING, ...BY_16 }),
  command('MSET of ten', 6_000, `MSET${' key:# VALUE'.repeat(10)} → +OK`, { ...STRINGS, isScattered: true }),
  command('MULTI of four', 6_000, ORDER, { keys: SMALL_COLLECTIONS, isScattered: true }),
  rateLimiter(),
];
