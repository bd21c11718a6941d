/** Pages follow COUNT, at a slave, for its gateways, and in scripts and transactions, which all share their cursors. */
import { expect } from 'chai';

import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const numbered = (count: number, prefix: string): readonly string[] =>
  Array.from({ length: count }, (_, number) => `${prefix}${number}`);

/** A line has blanks only between its arguments. */
const script = (text: string): string => `EVAL ${text.trim().replace(/\s+/g, '\t')} 0`;

function filled(names: readonly string[]): SlaveDispatcher {
  const dispatcher = new SlaveDispatcher();
  dispatcher.say(`MSET ${names.join(' v ')} v`);
  dispatcher.bench.fill();
  return dispatcher;
}

/** The texts and numbers of the last reply. */
const argsOf = (replies: readonly string[]): readonly string[] =>
  (replies.at(-1) ?? '').split(' ').flatMap((arg) => (/^[*$]/.test(arg) ? [] : arg.replace(/^:/, '')));

describe('SCAN within one slot', () => {
  it('gives pages of COUNT keys, whoever asks for the next one', () => {
    const all = [...numbered(90, '{t}:'), ...numbered(10, `{t}${'x'.repeat(2_000)}`)];
    const dispatcher = filled(all);
    const ways = [
      (cursor: string) => argsOf(dispatcher.say(`PIAZZA CURSORPART 0 ${cursor} 7 *`)).toSpliced(1, 1),
      (cursor: string) => argsOf(dispatcher.say(`SCAN ${cursor} COUNT 7`)),
      (cursor: string) => argsOf(dispatcher.say('MULTI', `SCAN ${cursor} COUNT 7`, 'EXEC')),
      (cursor: string) => argsOf(dispatcher.say(script(`return redis.call('scan', ${cursor}, 'count', 7)`))),
    ];
    const pages: (readonly string[])[] = [];
    let cursor = '0';
    do {
      const [next = '0', ...keys] = ways[pages.length % ways.length](cursor);
      pages.push(keys);
      cursor = next;
    } while (cursor !== '0' && pages.length < 20);
    expect(pages.map(({ length }) => length)).to.deep.equal([...new Array(14).fill(7), 2]);
    expect(pages.flat()).to.have.members(all);
  });

  it('lets a script unpack each page of 30,000 keys into UNLINK', () => {
    const dispatcher = filled(numbered(30_000, '{t}:'));
    const cleaner = script(`
      local cursor, pages = '0', 0
      repeat
        local page = redis.call('scan', cursor, 'match', '{t}:*', 'count', 1000)
        cursor, pages = page[1], pages + 1
        redis.call('unlink', unpack(page[2]))
      until cursor == '0'
      return pages`);
    expect(dispatcher.say(cleaner, 'DBSIZE')).to.deep.equal([':30', ':0']);
  });

  it('shows a script each key once, among them those that it has written, also between its pages', () => {
    const dispatcher = filled([...numbered(50, '{t}:'), ...numbered(50, 'k')]);
    const counter = script(`
      redis.call('scan', 0)
      for n = 25, 74 do redis.call('set', '{t}:' .. n, 'new') redis.call('sadd', 's' .. n, 'm') end
      redis.call('del', '{t}:1', '{t}:30', 's30')
      redis.call('select', 1) redis.call('set', 'elsewhere', 1) redis.call('select', 0)
      local cursor, seen, count = '0', {}, 0
      repeat
        local page = redis.call('scan', cursor, 'count', 3)
        cursor = page[1]
        for _, name in ipairs(page[2]) do
          if seen[name] or #page[2] > 3 then error(name) end
          seen[name], count = true, count + 1
          redis.call('expire', name, 1000)
        end
      until cursor == '0'
      return count`);
    expect(dispatcher.say(counter, 'DBSIZE')).to.deep.equal([':172', ':172']);
  });

  it('refuses a gateway a cursor of another partition, or none', () => {
    const replies = new SlaveDispatcher({ partitions: 2 }).say(
      ...['9000', '-1', 'x'].map((cursor) => `PIAZZA CURSORPART 0 ${cursor} 7 *`),
    );
    expect(replies).to.deep.equal(new Array(3).fill('-ERR invalid position in the partition'));
  });
});

describe('RANDOMKEY', () => {
  for (const [where, command] of [
    ['by itself', 'RANDOMKEY'],
    ['in a script', script("return redis.call('randomkey')")],
  ])
    it(`comes to the keys of one slot as often as to others, ${where}`, () => {
      const dispatcher = filled([...numbered(300, '{t}:'), ...numbered(100, 'k')]);
      const drawn = Array.from({ length: 400 }, () => argsOf(dispatcher.say(command))[0]);
      expect(drawn.filter((name) => name.startsWith('k')).length).to.be.within(70, 130);
      expect(drawn.filter((name) => /^\{t}:[5-9]/.test(name)).length).to.be.above(0);
    });
});
