/** SWAPDB, and databases from 256 on, at a slave with real tables. */
import { expect } from 'chai';

import { below, prng } from '../../../src/common/util/prng.ts';
import { UNSWAPPED } from '../../../src/redis/keyspace/database-map.ts';
import { cluster, configuration, exchange, SETTINGS } from '../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';

const LAST = 16_383;

describe('swapped databases', () => {
  let dispatcher: SlaveDispatcher;

  beforeEach(() => {
    dispatcher = new SlaveDispatcher({ databases: LAST + 1 });
  });

  const last = (...lines: readonly string[]): string | undefined =>
    lines.map((line) => dispatcher.say(line)[0]).at(-1);

  it('need no record when all are back in their places', () => {
    expect(UNSWAPPED.swapped(1, 300).swapped(0, 1).swapped(0, 1).swapped(300, 1).isSwapped).to.equal(false);
  });

  it('hold what a list of maps would, in and outside transactions, before and after checkpoints', () => {
    const [random, numbers] = [prng(1), [0, 1, 255, 256, LAST]];
    const model = numbers.map(() => new Map<string, number>());
    let at = 0;
    const flush = (isOfAll: boolean): string => {
      for (const one of isOfAll ? model : [model[at]]) one.clear();
      return isOfAll ? 'FLUSHALL' : 'FLUSHDB';
    };
    const step = (value: number): readonly [line: string, reply: string] => {
      const [to, key, own] = [below(random, numbers.length), `k${below(random, 3)}`, model[at]];
      switch (below(random, 8)) {
        case 0:
          return [`SELECT ${numbers[(at = to)]}`, '+OK'];
        case 1:
          [model[at], model[to]] = [model[to], own];
          return [`SWAPDB ${numbers[at]} ${numbers[to]}`, '+OK'];
        case 2:
          return ['DBSIZE', `:${own.size}`];
        case 3:
          if (!own.has(key) || model[to].has(key)) return [`DEL ${key}`, `:${Number(own.delete(key))}`];
          model[to].set(key, own.get(key));
          return [`MOVE ${key} ${numbers[to]}`, `:${Number(own.delete(key))}`];
        case 4:
          if (value % 5 > 0) return [`LLEN ${key}`, `:${own.get(key) ?? 0}`];
          return [flush(value % 2 === 0), '+OK'];
        default:
          return [`RPUSH ${key} ${'x'.repeat(2_000)}`, `:${own.set(key, (own.get(key) ?? 0) + 1).get(key)}`];
      }
    };
    for (let round = 0; round < 120; round += 1) {
      const steps = Array.from({ length: 6 }, (_, index) => step(round + index));
      const [lines, replies] = [steps.map(([line]) => line), steps.map(([, reply]) => reply)];
      if (round % 3 === 0) expect(last('MULTI', ...lines, 'EXEC')).to.equal(`*6 ${replies.join(' ')}`);
      else if (lines.some((line) => /^(DBSIZE|FLUSH)/.test(line)))
        expect(lines.map((line) => last(line))).to.deep.equal(replies);
      else expect(dispatcher.say(...lines)).to.deep.equal(replies);
      if (round % 7 === 0) dispatcher.bench.fill();
    }
  });

  it('refuse what Valkey refuses', () => {
    expect(
      dispatcher.say('SWAPDB a 1', 'SWAPDB 99999 a', 'SWAPDB 0 16384', 'SWAPDB -1 0', 'SWAPDB 1 1'),
    ).to.deep.equal([
      '-ERR invalid first DB index',
      '-ERR invalid second DB index',
      '-ERR DB index is out of range',
      '-ERR DB index is out of range',
      '+OK',
    ]);
  });

  it('need one partition', () => {
    expect(new SlaveDispatcher({ partitions: 2 }).say('SWAPDB 0 1')[0]).to.match(
      /^-ERR SWAPDB is not allowed in cluster/,
    );
  });

  it('are swapped by a script, and swapped back if it is undone', () => {
    dispatcher = new SlaveDispatcher({ scriptErrors: 'undo' });
    last('SET a 1', `EVAL redis.call('swapdb',0,1);error() 0`);
    expect(last('GET a')).to.equal('$1 1');
    expect(last(`EVAL redis.call('swapdb',0,1);return(redis.call('exists','a')) 0`)).to.equal(':0');
    expect(last('SELECT 1', 'KEYS *')).to.equal('*1 $1 a');
  });

  it('end a WATCH of a key that is in either of them, and no other', () => {
    last('SET a 1', 'COPY a a DB 1');
    expect(last('WATCH a', 'SWAPDB 0 1', 'MULTI', 'GET a', 'EXEC')).to.equal('*-1');
    expect(last('WATCH b', 'SWAPDB 0 1', 'MULTI', 'GET b', 'EXEC')).to.equal('*1 $-1');
    expect(last('WATCH a', 'SWAPDB 2 1', 'MULTI', 'GET a', 'EXEC')).to.equal('*1 $1 1');
  });

  it('lose the keys and fields that expire, and those that are evicted', () => {
    last(
      'SET a 1 PX 100',
      'HSETEX h PX 100 FIELDS 1 f v',
      'HSET h g v',
      `SWAPDB 0 ${LAST}`,
      'SET a 2',
      'HSET h f v',
    );
    dispatcher.bench.fill();
    for (let round = 0; round < 3; round += 1) {
      dispatcher.bench.wait(200);
      dispatcher.bench.tick();
      dispatcher.say();
    }
    expect([
      dispatcher.bench.state.host.expiredKeys,
      dispatcher.bench.state.host.expiredFields,
    ]).to.deep.equal([1, 1]);
    expect([last('GET a'), last('HLEN h'), last(`SELECT ${LAST}`, 'DBSIZE')]).to.deep.equal([
      '$1 2',
      ':1',
      ':1',
    ]);
    dispatcher.bench.control({
      kind: 'users',
      version: 1,
      lines: [],
      maxmemory: { bytes: 1, policy: 'allkeys-random' },
    });
    dispatcher.bench.tick();
    dispatcher.say();
    expect([last('DBSIZE'), last('SELECT 0', 'DBSIZE')]).to.deep.equal([':0', ':0']);
  });

  it('are in a backup as they were when it began', () => {
    last(
      'SET a 0',
      'SELECT 300',
      'SET a 300',
      'SELECT 2',
      'SET a 2',
      'SWAPDB 0 300',
      'SWAPDB 2 7',
      'SELECT 0',
    );
    const name = last('PIAZZA SNAPSHOT OPEN 0 0123456789abcdef')?.split(' ')[1];
    const read = `PIAZZA SNAPSHOT READ 0 ${name} 0`;
    expect(last(read, read, 'SWAPDB 0 7', read)).to.equal('*3 $-1 *3 $1 a $3 300 :0 *2 :7 :300');
    dispatcher.bench.fill();
    expect(last('SELECT 7', read)).to.equal('*2 $-1 *3 $1 a $1 2 :0');
    expect(last('SELECT 300', read)).to.equal('*2 $-1 *3 $1 a $1 0 :0');
  });

  it('are swapped at the replicas, in the log and in the tables', () => {
    const benches = cluster(configuration(3, 'ab'), { settings: { ...SETTINGS, partitions: 1 } }, 'ab');
    // The second write tells the follower that the first is committed.
    for (const line of ['SWAPDB 0 1', 'SET a 1']) {
      const [ticket] = benches[0].ask(line);
      exchange(benches);
      expect(benches[0].replies.get(ticket)).to.equal('OK');
    }
    for (const bench of benches) {
      expect(bench.replica.table.databaseMap?.stored(0)).to.equal(1);
      bench.fill();
      expect(bench.restart().replica.table.databaseMap?.stored(0)).to.equal(1);
    }
  });
});
