/** An owner keeps to `maxmemory`, by each policy. */
import { expect } from 'chai';

import type { Policy } from '../../../../src/common/maxmemory.ts';
import { checkTallies } from '../../../../src/slave/serving/writes/eviction.ts';
import { recoverTable } from '../../../../src/slave/tables/table-recovery.ts';
import { cluster, configuration, exchange, P, type SlaveBench } from '../../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const OOM = "-OOM command not allowed when used memory > 'maxmemory'.";

/** With a name of five letters, a key counts 100 bytes. */
const VALUE = 'v'.repeat(51);

const names = (letter: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, at) => `${letter}${`${at}`.padStart(4, '0')}`);

const bound = (bench: SlaveBench, bytes: number, policy: Policy): void =>
  bench.control({ kind: 'users', version: 1, lines: [], maxmemory: { bytes, policy } });

function dispatcherWith(bytes: number, policy: Policy): SlaveDispatcher {
  const dispatcher = new SlaveDispatcher();
  bound(dispatcher.bench, bytes, policy);
  return dispatcher;
}

/** Twenty at a time. Each must be done. */
function write(dispatcher: SlaveDispatcher, keys: readonly string[], options = ''): void {
  for (let at = 0; at < keys.length; at += 20) {
    const sets = keys.slice(at, at + 20).map((key) => `SET ${key} ${VALUE}${options}`);
    expect(dispatcher.say(...sets)).to.deep.equal(sets.map(() => '+OK'));
  }
  checkTallies(dispatcher.bench.state);
}

const countOf = (dispatcher: SlaveDispatcher, keys: readonly string[]): number =>
  Number(dispatcher.say(`EXISTS ${keys.join(' ')}`)[0]?.slice(1));

const usedBy = ({ bench }: SlaveDispatcher): number | undefined => bench.state.share?.usedBytes;

describe('maxmemory', () => {
  it('is not looked after without a bound', () => {
    const dispatcher = dispatcherWith(0, 'allkeys-lru');
    write(dispatcher, names('k', 5));
    expect(dispatcher.bench.state.share).to.equal(undefined);
  });

  it('refuses what needs space with noeviction, also in scripts and transactions', () => {
    const dispatcher = dispatcherWith(250, 'noeviction');
    write(dispatcher, names('k', 3));
    expect(dispatcher.say('SET a 1', 'RPUSH a 1', 'STRLEN k0000')).to.deep.equal([OOM, OOM, ':51']);
    expect(dispatcher.say('MULTI', 'DEL k0000', 'SET a 1', 'EXEC').at(-1)).to.equal(
      `-EXECABORT Transaction discarded because of: ${OOM.slice(1)}`,
    );
    expect(dispatcher.say("EVAL redis.call('set','a',1) 0")[0]).to.include(OOM);
    expect(dispatcher.say('EVAL #!lua\nreturn(1) 1 a')).to.deep.equal([OOM]);
    expect(dispatcher.say("EVAL #!lua\tflags=allow-oom\nreturn(redis.call('incr','a')) 0")).to.deep.equal([
      ':1',
    ]);
    expect(dispatcher.say('DEL k0000 a', 'SET b 1')).to.deep.equal([':2', '+OK']);
  });

  for (const policy of ['noeviction', 'allkeys-lru'] as const)
    it(`refuses even the first key with ${policy} if no key can fit`, () => {
      const dispatcher = dispatcherWith(1, policy);
      expect(dispatcher.say('SET a 1', 'EXISTS a', 'DEL a')).to.deep.equal([OOM, ':0', ':0']);
      expect(dispatcher.say("EVAL redis.call('set','a',1) 1 a")[0]).to.include(OOM);
    });

  for (const policy of ['allkeys-lru', 'allkeys-lfu', 'allkeys-lrm', 'allkeys-random'] as const)
    it(`keeps the data at the bound with ${policy}, before and after checkpoints`, () => {
      const dispatcher = dispatcherWith(20_000, policy);
      for (const letter of 'abcd') {
        write(dispatcher, names(letter, 300));
        expect(usedBy(dispatcher)).to.be.within(20_000, 20_100);
        if (letter > 'a') dispatcher.bench.fill();
      }
      dispatcher.bench.fill();
      expect([dispatcher.say('DBSIZE'), dispatcher.bench.state.host.evictedKeys]).to.deep.equal([
        [':200'],
        1_000,
      ]);
      expect(
        recoverTable(dispatcher.bench.tables, P, dispatcher.bench.replica.table.incarnation).bytes,
      ).to.equal(20_000);
    });

  it('keeps the keys that are read with allkeys-lru', () => {
    const dispatcher = dispatcherWith(40_000, 'allkeys-lru');
    const hot = names('h', 40);
    write(dispatcher, hot);
    for (const letter of 'abcdefghij'.toUpperCase()) {
      write(dispatcher, names(letter, 100));
      dispatcher.say(`MGET ${hot.join(' ')}`);
    }
    expect(countOf(dispatcher, hot)).to.equal(40);
    expect(countOf(dispatcher, names('A', 100))).to.be.below(10);
  });

  it('keeps the keys that were read often with allkeys-lfu, however many others are written once', () => {
    const dispatcher = dispatcherWith(40_000, 'allkeys-lfu');
    const hot = names('h', 40);
    write(dispatcher, hot);
    for (let times = 0; times < 3; times += 1) dispatcher.say(`MGET ${hot.join(' ')}`);
    write(dispatcher, names('k', 1_200));
    expect(countOf(dispatcher, hot)).to.equal(40);
  });

  it('keeps the keys that are changed with allkeys-lrm, and not those that are read', () => {
    const dispatcher = dispatcherWith(40_000, 'allkeys-lrm');
    const [changed, read] = [names('c', 40), names('r', 40)];
    write(dispatcher, [...changed, ...read]);
    for (const letter of 'ABCDEFGHIJ') {
      write(dispatcher, names(letter, 100));
      dispatcher.say(...changed.map((key) => `SETRANGE ${key} 0 ${letter}`), `MGET ${read.join(' ')}`);
    }
    expect(changed.map((key) => dispatcher.say(`STRLEN ${key}`)[0])).to.deep.equal(changed.map(() => ':51'));
    expect(countOf(dispatcher, read)).to.be.below(4);
  });

  for (const lasting of [20, 600])
    it(`evicts only keys that expire with volatile-lru, among ${lasting} others, and then refuses`, () => {
      const dispatcher = dispatcherWith(100 * (lasting + 20), 'volatile-lru');
      write(dispatcher, names('k', lasting));
      write(dispatcher, names('a', 60), ' EX 1000');
      dispatcher.bench.fill();
      write(dispatcher, names('b', 10), ' EX 1000');
      write(dispatcher, names('c', 21));
      expect(dispatcher.say('SET a 1', 'DBSIZE')).to.deep.equal([OOM, `:${lasting + 21}`]);
      expect(countOf(dispatcher, [...names('k', lasting), ...names('c', 21)])).to.equal(lasting + 21);
    });

  it('evicts what expires first with volatile-ttl', () => {
    const dispatcher = dispatcherWith(20_000, 'volatile-ttl');
    write(dispatcher, names('a', 100), ' EX 9000');
    write(dispatcher, names('b', 100), ' EX 1000');
    write(dispatcher, names('c', 90), ' EX 5000');
    expect([countOf(dispatcher, names('a', 100)), countOf(dispatcher, names('c', 90))]).to.deep.equal([
      100, 90,
    ]);
  });

  it('frees the pages of an evicted collection before it takes another key', () => {
    const dispatcher = dispatcherWith(300_000, 'volatile-ttl');
    dispatcher.say(
      "EVAL for\ti=1,250\tdo\tredis.call('rpush','q',string.rep('x',1100))end 0",
      'EXPIRE q 100',
    );
    write(dispatcher, names('k', 1_000), ' EX 1000');
    expect([countOf(dispatcher, names('k', 1_000)), dispatcher.bench.state.host.evictedKeys]).to.deep.equal([
      1_000, 1,
    ]);
  });

  it('evicts in other databases, and tells the event', () => {
    const dispatcher = dispatcherWith(150, 'allkeys-lru');
    dispatcher.say('SELECT 3', `SET k0000 ${VALUE}`, 'SELECT 0', `SET k0001 ${VALUE}`);
    dispatcher.bench.feed({ kind: 'notifications', wanted: 'all' });
    bound(dispatcher.bench, 1, 'allkeys-lru');
    dispatcher.bench.tick();
    dispatcher.bench.persist();
    const changes = dispatcher.bench.effects.flatMap((effect) =>
      effect.kind === 'notifications' ? effect.changes : [],
    );
    expect(changes.map(({ events }) => events)).to.deep.equal([['evicted'], ['evicted']]);
  });

  it('takes writes at once when the bound is lowered far, and comes down by and by', () => {
    const dispatcher = dispatcherWith(0, 'allkeys-lru');
    dispatcher.say("EVAL for\ti=10000,15999\tdo\tredis.call('set',i,string.rep('v',51))end 0");
    bound(dispatcher.bench, 10_000, 'allkeys-lru');
    write(dispatcher, names('k', 20));
    expect(usedBy(dispatcher)).to.be.within(600_000, 600_100);
    for (let ticks = 0; ticks < 20; ticks += 1) {
      dispatcher.bench.tick();
      dispatcher.bench.persist();
    }
    expect(usedBy(dispatcher)).to.equal(10_000);
  });

  it('makes room for a large value by and by, and lets small writes pass meanwhile', () => {
    const dispatcher = dispatcherWith(600_000, 'allkeys-lru');
    dispatcher.say("EVAL for\ti=10000,15999\tdo\tredis.call('set',i,string.rep('v',51))end 0");
    dispatcher.say("EVAL redis.call('set','large',string.rep('v',500000)) 0");
    write(dispatcher, names('k', 20));
    expect(dispatcher.bench.state.host.evictedKeys).to.be.below(30);
    for (let ticks = 0; ticks < 20; ticks += 1) {
      dispatcher.bench.tick();
      dispatcher.bench.persist();
    }
    expect(usedBy(dispatcher)).to.be.at.most(600_000);
  });

  it('parks a write while all victims are uncommitted, and evicts the same keys at every replica', () => {
    const benches = cluster(configuration(3, 'abc'));
    const [owner] = benches as [SlaveBench];
    bound(owner, 1_000 * owner.settings.partitions, 'allkeys-lru');
    owner.ask(...names('{f}', 8).map((key) => `SET ${key} ${VALUE.repeat(8)}`));
    expect(owner.state.parked.size).to.equal(1);
    for (let ticks = 0; ticks < 12; ticks += 1) {
      exchange(benches);
      for (const bench of benches) bench.wait(20);
      owner.tick();
    }
    expect([owner.state.parked.size, owner.state.host.evictedKeys]).to.deep.equal([0, 6]);
    const live = ({ replica }: SlaveBench): readonly string[] =>
      [...replica.table.memtables.values()].filter(({ isDeleted }) => !isDeleted).map(({ key }) => key);
    expect(benches.map(live)).to.deep.equal([live(owner), live(owner), live(owner)]);
  });
});
