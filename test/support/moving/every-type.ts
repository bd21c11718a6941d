/** A key of every type, small and large, and a change of each that `compare` must find. */
import type { Redis } from 'ioredis';

/** So long are the texts of a large value, and so many are they: too much for one DUMP, or one page of a snapshot. */
const [TEXT_BYTES, LARGE] = [1_000, 5_000];

const FILLING = `
local size, tag, text = tonumber(ARGV[1]), ARGV[2], string.rep('x', ARGV[3])
for at = 1, size do
  redis.call('APPEND', 'string' .. tag, text)
  redis.call('RPUSH', 'list' .. tag, at .. text)
  redis.call('SADD', 'set' .. tag, at .. text)
  redis.call('HSET', 'hash' .. tag, at, text)
  redis.call('ZADD', 'zset' .. tag, at / 7, at .. text)
  redis.call('XADD', 'stream' .. tag, at .. '-1', 'at', at, 'text', text)
end
local stream = 'stream' .. tag
redis.call('XGROUP', 'CREATE', stream, 'readers', 0)
redis.call('XGROUP', 'CREATE', stream, 'idle', '$')
redis.call('XREADGROUP', 'GROUP', 'readers', 'one', 'COUNT', size - 1, 'STREAMS', stream, '>')
redis.call('XDEL', stream, '2-1', size .. '-1')
redis.call('PEXPIREAT', stream, 4102444800000)
redis.pcall('HPEXPIREAT', 'hash' .. tag, 4102444800000, 'FIELDS', 1, size)`;

export const TYPES = ['string', 'list', 'set', 'hash', 'zset', 'stream'];

/** Without `hasLarge` the keys have the same names, but all are small. */
export async function fillWithEveryType(redis: Redis, hasLarge = true): Promise<void> {
  await redis.eval(FILLING, 0, 5, ':small', 3);
  await redis.eval(FILLING, 0, hasLarge ? LARGE : 5, ':large', TEXT_BYTES);
}

/** Each value keeps its size. */
export async function changeEveryType(redis: Redis): Promise<void> {
  for (const tag of [':small', ':large']) {
    await redis.setrange(`string${tag}`, 7, 'y');
    await redis.lset(`list${tag}`, 3, 'other');
    await redis.multi().spop(`set${tag}`).sadd(`set${tag}`, 'other').exec();
    await redis.hset(`hash${tag}`, 3, 'other');
    await redis.zincrby(`zset${tag}`, 1, String(await redis.zrange(`zset${tag}`, '0', '0')));
    await redis.xack(`stream${tag}`, 'readers', '3-1');
  }
}
