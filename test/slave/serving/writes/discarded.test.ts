/** A large FLUSHDB beside another database: one log entry, after which the sweep deletes the keys. */
import { expect } from 'chai';

import { DATABASES_MAX } from '../../../../src/common/ids.ts';
import { UNSWAPPED } from '../../../../src/redis/keyspace/database-map.ts';
import { hasDiscarded } from '../../../../src/slave/replication/discarded-databases.ts';
import { dataSpan } from '../../../../src/slave/log/store-layout.ts';
import { configuration, type SlaveBench } from '../../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const KEYS = 12_000;

const manyOf = (prefix: string, count: number): string =>
  Array.from({ length: count }, (_, at) => `${prefix}${at} ${at}`).join(' ');

function filled(options = {}): SlaveDispatcher {
  const dispatcher = new SlaveDispatcher(options);
  dispatcher.say('SELECT 1', 'SET k1 other', 'SELECT 0');
  for (const prefix of 'abck') dispatcher.say(`MSET ${manyOf(prefix, KEYS / 4)}`);
  dispatcher.say(`HSET paged ${manyOf('field', 2_000)}`, 'HEXPIRE paged 1000 FIELDS 1 field1');
  dispatcher.bench.fill();
  return dispatcher;
}

function sweep(bench: SlaveBench, times: number): void {
  for (let left = times; left > 0; left -= 1) {
    bench.wait(100);
    bench.tick();
    bench.persist();
  }
}

/** After a checkpoint, with the hidden ones. */
function recordsOf(bench: SlaveBench): number {
  bench.fill();
  const { from, to } = dataSpan(bench.replica.table.id);
  return bench.tables.range(from, to, { records: 1e6, bytes: 1e9 }).length;
}

describe('a discarded database', () => {
  it('is empty after one log entry, and keeps what is written afterwards', () => {
    const dispatcher = filled();
    const { bench } = dispatcher;
    const { seq } = bench.replica.log.end;
    expect(dispatcher.say('FLUSHDB', 'DBSIZE', 'GET k1')).to.deep.equal(['+OK', ':0', '$-1']);
    expect(bench.replica.log.end.seq).to.equal(seq + 1);
    dispatcher.say('SET k1 new');
    expect(dispatcher.say('PIAZZA DATABASES 0').join()).not.to.include(`${DATABASES_MAX - 1}`);
    sweep(bench, 40);
    expect(hasDiscarded(bench.replica)).to.equal(false);
    expect(recordsOf(bench), 'two keys and the map').to.equal(3);
    expect(dispatcher.say('STRLEN k1', 'SELECT 1', 'STRLEN k1')).to.deep.equal([':3', '+OK', ':5']);
  });

  it('is cleared by the next owner after a crash at any point', () => {
    for (const times of [0, 1, 6, 7, 8]) {
      const dispatcher = filled();
      dispatcher.say('FLUSHDB', 'SET k1 new');
      sweep(dispatcher.bench, times);
      const bench = dispatcher.bench.restart();
      bench.register(configuration(4, 'a', 'a.2'));
      bench.persist();
      expect([bench.run('GET k1'), bench.run('GET k2')]).to.deep.equal(['new', '(absent)']);
      sweep(bench, 40);
      expect([hasDiscarded(bench.replica), recordsOf(bench)], `${times}`).to.deep.equal([false, 3]);
    }
  });

  for (const flush of ['FLUSHDB', 'FLUSHALL'])
    it(`is what ${flush} makes in a transaction, together with its other writes`, () => {
      const dispatcher = filled();
      dispatcher.say('MULTI', 'SET before 1', flush, 'SET after 1', 'EXEC');
      expect(hasDiscarded(dispatcher.bench.replica)).to.equal(true);
      const others = flush === 'FLUSHDB' ? ':1' : ':0';
      const asked = ['DBSIZE', 'EXISTS after', 'SELECT 1', 'DBSIZE'];
      expect(dispatcher.say(...asked)).to.deep.equal([':1', ':1', '+OK', others]);
    });

  it('makes room at once under maxmemory, at the cost of no other key', () => {
    const dispatcher = filled();
    dispatcher.bench.state.maxmemory = { bytes: 200_000, policy: 'noeviction' };
    expect(dispatcher.say('SET new 1')[0]).to.match(/^-OOM/);
    dispatcher.say('FLUSHDB');
    const heard = [...dispatcher.say('SET new 1')];
    sweep(dispatcher.bench, 10);
    expect([...heard, ...dispatcher.say('SELECT 1', 'DBSIZE')]).to.deep.equal(['+OK', '+OK', ':1']);
  });

  it('ends a WATCH of its keys, and not of others', () => {
    const dispatcher = filled();
    const after = (key: string): string =>
      dispatcher.say(`WATCH ${key}`, 'FLUSHDB', `MSET ${manyOf('k', 2_000)}`, 'MULTI', 'EXEC').at(-1);
    expect([after('k1'), after('absent')]).to.deep.equal(['*-1', '*0']);
  });

  it('is not made where clients can select every database', () => {
    const dispatcher = filled({ databases: DATABASES_MAX });
    expect(dispatcher.say('FLUSHDB', 'DBSIZE')).to.deep.equal(['+OK', ':0']);
    expect(dispatcher.bench.replica.table.databaseMap.isSwapped).to.equal(false);
  });

  it('gives way to the number of its own once that is cleared, and never to one with keys', () => {
    const last = DATABASES_MAX - 1;
    const once = UNSWAPPED.discarding(0, 16, new Set([0, last]));
    expect([once.stored(0), once.discarded]).to.deep.equal([last - 1, [0]]);
    expect(once.discarding(last - 1, 16, new Set([last])).stored(0)).to.equal(last - 2);
    const twice = once.cleared(0).discarding(last - 1, 16, new Set([last - 1]));
    expect([twice.stored(0), twice.discarded]).to.deep.equal([0, [last - 1]]);
    expect(twice.cleared(last - 1).isSwapped).to.equal(false);
  });
});
