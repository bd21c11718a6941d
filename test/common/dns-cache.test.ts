import { expect } from 'chai';

import { type Found, DnsCache } from '../../src/common/dns-cache.ts';
import { HandClock } from '../support/fakes/hand-clock.ts';

const [DENIED, FAILED] = [new Error('no such name'), new Error('no answer')];

function cacheOf(holdsOn: boolean) {
  const clock = new HandClock();
  const lookups: [string, (found: Found) => void][] = [];
  const cache = new DnsCache({
    now: () => clock.now(),
    after: (ms, then) => clock.after(ms, then),
    lookup: (name, done) => void lookups.push([name, done]),
    isDenial: (error) => error === DENIED,
    onChange: () => undefined,
  });
  cache.holdsOn = holdsOn;
  /** What a dial gets, and after how long. */
  const dial = (name = 'a'): [Found | undefined, number] => {
    let [found, waitedMs] = [undefined, 0];
    cache.resolve(name, (one) => (found = one));
    for (; found === undefined && waitedMs < 5_000; waitedMs += 10) clock.advance(10);
    return [found, waitedMs];
  };
  const answer = (found: Found, name = 'a'): void => {
    cache.refresh(name);
    lookups.splice(
      lookups.findIndex(([one]) => one === name),
      1,
    )[0][1](found);
  };
  answer(['1']);
  cache.noteReached('a', '1');
  return { cache, clock, lookups, dial, answer };
}

describe('the addresses of names', () => {
  it('are given at once while DNS is silent, but for the first dial, with one lookup for each name', () => {
    const { cache, clock, lookups, dial, answer } = cacheOf(true);
    expect(dial()).to.deep.equal([['1'], 100]);
    for (let seconds = 1; seconds < 100; seconds += 1) {
      clock.advance(1_000);
      if (seconds % 10 === 0) answer(FAILED);
      expect(dial()).to.deep.equal([['1'], 0]);
    }
    expect([lookups.length, cache.troubleOf('a')]).to.deep.equal([1, 'slow']);
  });

  it('make a client wait longer, once, and are not given to it when they are old', () => {
    const { cache, clock, dial } = cacheOf(false);
    clock.advance(3_600_000);
    cache.noteOpen('a', '1');
    expect([dial(), dial()]).to.deep.equal([
      [['1'], 1_000],
      [['1'], 0],
    ]);
    clock.advance(3_600_000);
    expect(dial()).to.deep.equal([undefined, 5_000]);
  });

  it('are not changed by whoever merely accepts a connection', () => {
    const { cache, answer } = cacheOf(true);
    answer(['2']);
    for (const address of ['1', '2']) cache.noteOpen('a', address);
    expect(cache.addressesOf('a')).to.deep.equal(['2', '1']);
  });

  it('make the first dial wait for DNS, and give it the error', () => {
    const { cache, answer } = cacheOf(true);
    const found = [];
    for (const _ of [1, 2]) cache.resolve('b', (one) => found.push(one));
    expect(found).to.deep.equal([]);
    answer(DENIED, 'b');
    expect(found).to.deep.equal([DENIED, DENIED]);
  });

  it('follow a move, and keep the last good address behind the new one', () => {
    const { cache, answer } = cacheOf(true);
    answer(['2']);
    expect(cache.addressesOf('a')).to.deep.equal(['2', '1']);
    cache.noteReached('a', '2');
    expect([cache.addressesOf('a'), cache.troubleOf('a')]).to.deep.equal([['2'], undefined]);
  });

  it('outlive a restart while DNS is wrong', () => {
    const [before, after] = [cacheOf(true), cacheOf(true)];
    before.answer(['2']);
    after.cache.restore(
      'b',
      before.cache.keptOf('a').map((address) => `${address}0`),
    );
    after.answer(['20'], 'b');
    expect(after.cache.addressesOf('b')).to.deep.equal(['20', '10']);
  });

  it('say for a while that an answer has led nowhere, and still try it first', () => {
    const { cache, clock, answer } = cacheOf(true);
    answer(['2']);
    cache.noteReached('a', '1');
    expect([cache.addressesOf('a'), cache.troubleOf('a')]).to.deep.equal([['2', '1'], 'wrong']);
    clock.advance(30_000);
    expect(cache.troubleOf('a')).to.equal(undefined);
  });

  it("do not lead to another server, whether DNS lies or that one has taken the name's address", () => {
    const { cache, answer } = cacheOf(true);
    answer(['2'], 'b');
    cache.noteReached('b', '2');
    answer(['2']);
    expect(cache.addressesOf('a')).to.deep.equal(['1', '2']);
    answer(['1'], 'b');
    expect([cache.addressesOf('a')[0], cache.addressesOf('b')[0]]).to.deep.equal(['2', '1']);
    cache.noteReached('b', '1');
    expect(cache.addressesOf('a')).to.deep.equal(['2']);
  });

  it('are tried in turn while greetings are refused, as when DNS rotates the names of three servers', () => {
    const { cache, answer } = cacheOf(true);
    for (const [name, address] of ['b2', 'c3']) {
      answer([address], name);
      cache.noteReached(name, address);
    }
    for (const [name, address] of ['a2', 'b3', 'c1']) answer([address], name);
    const tried = [1, 2, 3, 4].map(() => {
      const [first] = cache.addressesOf('b');
      cache.noteRefused('b', first);
      return first;
    });
    expect(tried).to.deep.equal(['3', '2', '3', '2']);
    expect([cache.noteAnswered('b', '3'), cache.keptOf('b')]).to.deep.equal([false, ['2', '3']]);
    cache.noteReached('b', '2');
    expect([cache.addressesOf('b'), cache.troubleOf('b')]).to.deep.equal([['2', '3'], 'wrong']);
  });

  it('outlast a denial or a move only at servers, and a failure of DNS everywhere', () => {
    const after = (holdsOn: boolean, found: Found): readonly string[] => {
      const { cache, answer } = cacheOf(holdsOn);
      answer(found);
      return cache.addressesOf('a');
    };
    expect([after(true, DENIED), after(true, FAILED), after(false, FAILED)]).to.deep.equal([
      ['1'],
      ['1'],
      ['1'],
    ]);
    expect([after(false, DENIED), after(false, ['2'])]).to.deep.equal([[], ['2']]);
  });
});
