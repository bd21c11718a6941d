/** The types and the search of Redis 8 in the directories of `released-data.test.ts`. */
import { expect } from 'chai';
import type { Redis } from 'ioredis';

/** The keys with the first prefix are in the tables, and those with the second only in the log. */
const PREFIXES = ['stored', 'logged'];

/** Runs a command in a script, which gets the reply of RESP2 whatever the client speaks, and returns it through JSON. */
const ask = async (redis: Redis, ...args: readonly (string | number)[]): Promise<unknown> =>
  JSON.parse(String(await redis.eval('return cjson.encode(redis.call(unpack(ARGV)))', 0, ...args)));

export async function checkBloomFilters(redis: Redis): Promise<void> {
  const items = Array.from({ length: 2_000 }, (_, index) => index);
  await redis.select(5);
  for (const prefix of PREFIXES) {
    expect(await ask(redis, 'BF.MEXISTS', `${prefix}:small`, 'item', 'other')).to.deep.equal([1, 0]);
    expect(await ask(redis, 'BF.MADD', `${prefix}:sparse`, 'a', 'b', 'c', 'd')).to.deep.equal([0, 0, 0, 1]);
    expect(await ask(redis, 'BF.MEXISTS', `${prefix}:scaled`, ...items)).to.deep.equal(items.map(() => 1));
    expect(await ask(redis, 'BF.INFO', `${prefix}:scaled`, 'FILTERS')).to.deep.equal([3]);
  }
}

/** A source had the values 0 to 649, ten milliseconds apart. Its two rules have an open bucket from 6,000 on. */
export async function checkTimeSeries(redis: Redis): Promise<void> {
  await redis.select(5);
  for (const prefix of PREFIXES) {
    const raw = `${prefix}:raw`;
    expect(await ask(redis, 'TS.RANGE', raw, '-', '+', 'COUNT', 1)).to.deep.equal([[1_490, { ok: '149' }]]);
    expect(await ask(redis, 'TS.ADD', raw, 6_491, 649.25)).to.equal(6_490);
    expect(await ask(redis, 'TS.ADD', raw, 7_000, 700)).to.equal(7_000);
    expect(await ask(redis, 'TS.MGET', 'FILTER', `place=${prefix}`)).to.deep.equal([
      [`${prefix}:avg`, {}, [6_000, { ok: '624.5' }]],
      [raw, {}, [7_000, { ok: '700' }]],
      [`${prefix}:twa`, {}, [6_000, { ok: '650' }]],
    ]);
  }
}

export async function checkVectorSets(redis: Redis): Promise<void> {
  await redis.select(5);
  for (const prefix of PREFIXES) {
    expect(await ask(redis, 'VEMB', `${prefix}:bits`, 'a')).to.deep.equal(['1', '-1', '1']);
    expect(await ask(redis, 'VEMB', `${prefix}:floats`, 'a')).to.deep.equal(['0', '3']);
    expect(await ask(redis, 'VCARD', `${prefix}:paged`)).to.equal(600);
    const search = ['VALUES', 3, 0, 100, 1, 'FILTER', '.n in [0, 599]'];
    expect(await ask(redis, 'VSIM', `${prefix}:paged`, ...search)).to.deep.equal(['m0', 'm599']);
  }
}

export async function checkSuggestions(redis: Redis): Promise<void> {
  await redis.select(5);
  for (const prefix of PREFIXES) {
    const few = await redis.call('FT.SUGGET', `${prefix}:few`, 'GRÖ', 'WITHPAYLOADS');
    expect(few).to.deep.equal(['Größe', 'size']);
    expect(await redis.call('FT.SUGLEN', `${prefix}:many`)).to.equal(2_000);
    const best = await redis.call('FT.SUGGET', `${prefix}:many`, 'name 1', 'MAX', 2);
    expect(best).to.deep.equal(['Name 1999', 'Name 1998']);
  }
}

/** Each index has an English document from FT.ADD, and a Chinese one. */
export async function checkTextOptions(redis: Redis): Promise<void> {
  expect(await redis.info('server')).to.contain('redis_version:8.4');
  for (const prefix of PREFIXES) {
    const search = async (...args: readonly string[]): Promise<string> =>
      JSON.stringify(await redis.call('FT.SEARCH', `${prefix}-alias`, ...args, 'NOCONTENT'));
    expect(await search('bill jon', 'WITHPAYLOADS')).to.match(new RegExp(`"${prefix}:1".*"first"`));
    expect(await search('喜欢', 'LANGUAGE', 'chinese')).to.contain(`"${prefix}:2"`);
    const words = Array.from({ length: 200 }, (_, index) => `word${index}`);
    expect(await redis.call('FT.DICTDUMP', `${prefix}-words`)).to.have.members(words);
  }
}
