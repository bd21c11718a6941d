/** Commands on borrowed pages do what they do in one partition, and cost what their calls cost. */
import { expect } from 'chai';

import { below, prng } from '../../../../../src/common/util/prng.ts';
import { CountedRing } from '../../../../support/costs/counted-ring.ts';

const wordsOf = (line: string): string[] => line.split(' ');

/** Runs its arguments as commands, which a `;` ends. */
const SCRIPT = `local replies, command = {}, {}
for _, arg in ipairs(ARGV) do
  if arg ~= ';' then table.insert(command, arg)
  else local reply = redis.pcall(unpack(command)) table.insert(replies, reply or 'nil') command = {} end
end
return replies`;

const KINDS = ['l', 's', 'z', 'h', 't'];
const KEYS = KINDS.flatMap((kind) => [0, 1, 2].map((place) => `${kind}${place}`));

/** `L` is any list, and so on. `#` is a number, `E` an element, and `*` is many of what follows it. */
const FORMS = [
  'RPUSH L * E',
  'LPUSH L * E',
  'LMOVE L L LEFT RIGHT',
  'LTRIM L # -#',
  'LINSERT L BEFORE E E',
  'LPOP L #',
  'SADD S * E',
  'SREM S * E',
  'SMOVE S S E',
  'SUNIONSTORE S S S',
  'SINTERCARD 2 S S',
  'SDIFFSTORE S S S',
  'ZADD Z * # E',
  'ZREMRANGEBYRANK Z # -#',
  'ZUNIONSTORE Z 2 Z Z',
  'ZRANGESTORE Z Z # -#',
  'ZPOPMIN Z #',
  'HSET H * E E',
  'HDEL H * E',
  'HEXPIREAT H 4000000000 FIELDS 2 E E',
  'HGET H E',
  'SETRANGE T #00 E',
  'APPEND T E',
  'BITOP XOR T T T',
  'STRLEN T',
  'SORT L ALPHA STORE L',
  'DEL L Z',
  'DEL S H T',
  'DBSIZE',
  ...[...'LSZHT'].flatMap((key) => [`RENAME ${key} ${key}`, `COPY ${key} ${key} REPLACE`]),
];

const READS = {
  l: 'LRANGE K 0 -1',
  s: 'SORT K ALPHA',
  z: 'ZRANGE K 0 -1 WITHSCORES',
  h: 'HGETALL K',
  t: 'GET K',
};

function commandsOf(seed: number): string[][] {
  const random = prng(seed);
  const wordFor = (word: string): string => {
    if (/^[LSZHT]$/.test(word)) return `${word.toLowerCase()}${below(random, 3)}`;
    return word === 'E'
      ? `${below(random, 1_500)}`.padEnd(60, '.')
      : word.replace('#', `${1 + below(random, 300)}`);
  };
  const command = (): string[] => {
    const [head, many] = FORMS[below(random, FORMS.length)].split(' * ');
    const tail = Array.from({ length: many === undefined ? 0 : 1 + below(random, 700) }, () => wordsOf(many));
    return [wordsOf(head), ...tail].flat().map(wordFor);
  };
  const some = Array.from({ length: 1 + below(random, 8) }, command);
  const way = below(random, 3);
  if (way === 0) return [['EVAL', SCRIPT, '0', ...some.flatMap((one) => [...one, ';'])]];
  return way === 1 ? [['MULTI'], ...some, ['EXEC']] : some;
}

describe('commands on borrowed data', () => {
  it('give the replies and the values of one partition, and leave no page behind', () => {
    const [ring, single] = [new CountedRing(3, 16), new CountedRing(3, 1)];
    for (let seed = 1; seed <= 80; seed += 1) {
      const commands = commandsOf(seed);
      if (seed % 20 === 0)
        commands.push(...KEYS.map((key) => wordsOf(READS[key[0]].replace(' K', ` ${key}`))));
      expect(ring.say(commands), `seed ${seed}`).to.deep.equal(single.say(commands));
      for (const one of [ring, single]) one.rest(10);
    }
    expect(ring.pages).to.be.above(100);
    ring.say([['DEL', ...KEYS]]);
    ring.rest(3_000);
    expect(ring.pages).to.equal(0);
  });

  function sentFor(ring: CountedRing, ...commands: string[][]): { sent: number; frames: number } {
    const { sent, frames } = ring.sums;
    expect(ring.say(commands).join('')).not.to.match(/^-/m);
    return { sent: ring.sums.sent - sent, frames: ring.sums.frames - frames };
  }

  function filled(length: number): CountedRing {
    const ring = new CountedRing(3, 16);
    const elements = Array.from({ length }, (_, place) => `${place}`.padEnd(40, '.'));
    for (const key of ['a', 'b']) ring.say([['RPUSH', key, ...elements]]);
    return ring;
  }

  it('move an element in as many steps between long lists as between short ones', () => {
    const [short, long] = [200, 50_000].map((length) =>
      sentFor(filled(length), wordsOf('LMOVE a b LEFT RIGHT')),
    );
    expect(long.frames).to.equal(short.frames);
    expect(long.sent).to.be.below(40_000);
  });

  it('leave a long string with its owner, unless they need its bytes', () => {
    const ring = new CountedRing(3, 16);
    ring.say(['a', 'b', 'c'].map((key) => ['SET', key, 'x'.repeat(1e6)]));
    const script = "return redis.call('EXISTS', unpack(KEYS))";
    expect(sentFor(ring, ['EVAL', script, '3', 'a', 'b', 'c']).sent).to.be.below(10_000);
  });

  it('find a random key, also if the sample wraps around', () => {
    const ring = new CountedRing(3, 16);
    ring.say([['MSET', ...Array.from({ length: 500 }, (_, id) => [`{b}${id}`, '1']).flat()]]);
    for (let turn = 0; turn < 12; turn += 1)
      expect(ring.say([['MULTI'], ['RANDOMKEY'], ['EXEC']]).at(-1)).to.match(/\{b\}\d+/);
  });

  it('see no key expire that KEYS has listed', () => {
    const ring = new CountedRing(3, 16);
    ring.delay({ link: () => 1, flush: () => 0, client: () => 0 });
    const script = `local names = redis.call('KEYS', 'k*')
      for turn = 1, 40 do redis.call('GET', turn .. redis.sha1hex(turn)) end
      return {#names, redis.call('EXISTS', unpack(names))}`;
    ring.say(['ka', 'kb', 'kc', 'kd'].map((key) => ['SET', key, '1', 'PX', '40']));
    expect(ring.say([['EVAL', script, '0']])).to.deep.equal(['*2\r\n:4\r\n:4\r\n']);
  });

  for (const first of ['DBSIZE', 'PING'])
    it(`count a key once that they set over an expired one, after ${first}`, () => {
      const ring = new CountedRing(3, 16);
      const keys = ['a', 'b', 'c', 'd'];
      ring.say(keys.map((key) => ['SET', key, '1', 'PX', '1']));
      // The keys expire while the script is on its way, before their owners look for expired keys.
      ring.delay({ link: () => 2, flush: () => 0, client: () => 0 });
      const script = `redis.call('${first}')
        for _, key in ipairs(ARGV) do redis.call('SET', key, '2') end
        return redis.call('DBSIZE')`;
      expect(ring.say([['EVAL', script, '0', ...keys]])).to.deep.equal([':4\r\n']);
    });

  it('keep the idle time that RESTORE gives, until the key is used', () => {
    const ring = new CountedRing(3, 16);
    const script = `local dump = redis.call('DUMP', 'a')
      for _, key in ipairs({'b', 'c'}) do redis.call('RESTORE', key, 0, dump, 'IDLETIME', 500) end
      redis.call('GET', 'c')
      redis.call('SWAPDB', 0, ARGV[1])
      redis.call('SELECT', ARGV[1])
      return {redis.call('OBJECT', 'IDLETIME', 'b'), redis.call('OBJECT', 'IDLETIME', 'c')}`;
    for (const database of ['0', '1']) {
      ring.say(['SELECT 0', 'DEL b c', 'SET a 1'].map(wordsOf));
      expect(ring.say([['EVAL', script, '0', database]])).to.deep.equal(['*2\r\n:500\r\n:0\r\n']);
      expect(
        ring.say([`SELECT ${database}`, 'OBJECT IDLETIME b', 'OBJECT IDLETIME c'].map(wordsOf)),
      ).to.deep.equal(['+OK\r\n', ':500\r\n', ':0\r\n']);
    }
  });

  it('leave no idle time of a RESTORE that is undone', () => {
    const ring = new CountedRing(3, 16);
    ring.say([wordsOf('MSET a 1 b 2')]);
    const script = `redis.call('RESTORE', 'b', 0, redis.call('DUMP', 'a'), 'REPLACE', 'IDLETIME', 500) error('no')`;
    ring.say([['EVAL', script, '2', 'a', 'b']]);
    expect(ring.say(['OBJECT IDLETIME b', 'GET b'].map(wordsOf))).to.deep.equal([':0\r\n', '$1\r\n2\r\n']);
  });

  it('rename a list that is stored in several parts', () => {
    const ring = filled(120_000);
    const { pages } = ring;
    expect(ring.say(['RENAME a b', 'LLEN b', 'LINDEX b 77777'].map(wordsOf))).to.deep.equal([
      '+OK\r\n',
      ':120000\r\n',
      `$40\r\n${'77777'.padEnd(40, '.')}\r\n`,
    ]);
    ring.rest(5_000);
    expect(ring.pages).to.equal(pages / 2);
  });

  for (const [name, count, fields] of [
    ['small', 1_000, 0],
    ['paged', 60, 1_500],
  ] as const)
    it(`fetch the strings and ${name} hashes of SORT's patterns in a few steps`, () => {
      const ring = new CountedRing(3, 16);
      const ids = Array.from({ length: count }, (_, id) => `${id}`);
      const filler = Array.from({ length: fields }, (_, at) => [`f${at}`, 'x'.repeat(40)]).flat();
      ring.say([
        ['RPUSH', 'ids', ...ids],
        ['MSET', ...ids.flatMap((id) => [`name:${id}`, `n${id}`])],
      ]);
      ring.say(ids.map((id) => ['HSET', `item:${id}`, 'f500x', `-${id}`, ...filler]));
      const sort = wordsOf('SORT ids BY item:*->f500x GET name:* GET # STORE sorted');
      expect(sentFor(ring, sort).frames).to.be.below(80);
      expect(ring.say(['LINDEX sorted 0', 'LINDEX sorted -1'].map(wordsOf))).to.deep.equal([
        `$${`n${count - 1}`.length}\r\nn${count - 1}\r\n`,
        '$1\r\n0\r\n',
      ]);
    });

  it('fetch the pages of many sets in a few steps', () => {
    const ring = new CountedRing(3, 16);
    const keys = Array.from({ length: 100 }, (_, id) => `set:${id}`);
    const members = Array.from({ length: 1_000 }, (_, at) => `${at}`.padEnd(40, '.'));
    ring.say(keys.map((key) => ['SADD', key, key, ...members]));
    expect(sentFor(ring, ['SUNIONSTORE', 'all', ...keys]).frames).to.be.below(80);
    expect(ring.say([['SCARD', 'all']])).to.deep.equal([':1100\r\n']);
  });

  it('fetch the keys that a script names after the elements of a list in a few steps', () => {
    const ring = new CountedRing(3, 16);
    const ids = Array.from({ length: 1_000 }, (_, id) => `${id}`);
    ring.say([
      ['RPUSH', 'ids', ...ids],
      ['MSET', ...ids.flatMap((id) => [`item:${id}:price`, id])],
    ]);
    const sum = `local sum = 0
      for _, id in ipairs(redis.call('LRANGE', KEYS[1], 0, -1)) do sum = sum + redis.call('GET', 'item:' .. id .. ':price') end
      return sum`;
    expect(ring.say([['EVAL', sum, '1', 'ids']])).to.deep.equal([':499500\r\n']);
    expect(sentFor(ring, ['EVAL', sum, '1', 'ids']).frames).to.be.below(40);
  });
});
