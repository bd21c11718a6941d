/** A flush of many keys: one log entry, and a new table beside the old one. */
import { expect } from 'chai';

import { DATABASES_MAX } from '../../../../src/common/ids.ts';
import { flush } from '../../../../src/redis/commands/generic/flush-command.ts';
import { emptyingWrite, flushWrite } from '../../../../src/slave/serving/writes/flush.ts';
import { dataSpan, tableIdsOf } from '../../../../src/slave/log/store-layout.ts';
import { configuration, FILL_MS, P, SlaveBench } from '../../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const KEYS = 2_500;

const MANY = `MSET ${Array.from({ length: KEYS }, (_, at) => `k${at} ${at}`).join(' ')}`;

/** In each generation. */
const recordsOf = ({ tables }: SlaveBench): readonly number[] =>
  tableIdsOf(P)
    .map(dataSpan)
    .map(({ from, to }) => tables.range(from, to, { records: 1e6, bytes: 1e9 }).length);

function checkpointed(databases = 16): SlaveDispatcher {
  const dispatcher = new SlaveDispatcher({ databases });
  dispatcher.say(MANY);
  dispatcher.bench.fill();
  return dispatcher;
}

describe('FLUSHALL of more than a page of keys', () => {
  it('answers before the records are deleted, which follows the next checkpoint', () => {
    const dispatcher = checkpointed();
    dispatcher.say('GET k1', 'FLUSHALL', 'SET k2 new');
    expect(dispatcher.say('DBSIZE', 'EXISTS k1 k2 k2400')).to.deep.equal([':1', ':1']);
    expect(recordsOf(dispatcher.bench)).to.deep.equal([KEYS, 0, 0]);
    dispatcher.bench.fill();
    expect(recordsOf(dispatcher.bench)).to.deep.equal([0, 1, 0]);
  });

  it('keeps swapped databases swapped, so that it can say OK', () => {
    const dispatcher = checkpointed();
    expect(dispatcher.say('SWAPDB 0 1', 'FLUSHALL', 'SELECT 1', 'DBSIZE')).to.deep.equal([
      '+OK',
      '+OK',
      '+OK',
      ':0',
    ]);
    expect(dispatcher.bench.replica.table.id).not.to.equal(P);
  });
});

describe('FLUSHDB of more than a page of keys', () => {
  it('leaves the other databases alone', () => {
    const dispatcher = checkpointed();
    dispatcher.say('SELECT 1', 'SET k1 other', 'SELECT 0', 'FLUSHDB');
    expect(dispatcher.say('DBSIZE', 'SELECT 1', 'DBSIZE')).to.deep.equal([':0', '+OK', ':1']);
  });

  it('ends a scan with a flush of the rest, since keys may be renamed meanwhile', () => {
    const scatterGather = flush(1, 0);
    const asked = [scatterGather.next().value];
    const replyTo = ({ kind }) => ({ flush: 0, databases: [[0, 1]], delete: 1 })[kind] ?? [undefined, 0, []];
    for (let next = scatterGather.next([0]); !next.done; next = scatterGather.next(next.value.map(replyTo)))
      asked.push(next.value);
    expect(asked.length).to.be.above(2);
    expect([asked[0], asked.at(-1)].flat().map(({ kind }) => kind)).to.deep.equal(['flush', 'flush']);
  });

  it('is one log entry beside another database if none is spare, up to a bound', () => {
    const dispatcher = checkpointed(DATABASES_MAX);
    dispatcher.say('SWAPDB 0 2', 'SET k1 other', 'SELECT 2');
    const { seq } = dispatcher.bench.replica.log.end;
    expect(dispatcher.say('FLUSHDB', 'DBSIZE', 'SELECT 0', 'DBSIZE')).to.deep.equal([
      '+OK',
      ':0',
      '+OK',
      ':1',
    ]);
    expect(dispatcher.bench.replica.log.end.seq).to.equal(seq + 1);
  });

  it('takes no database that was swapped in behind its scan', () => {
    const dispatcher = checkpointed();
    dispatcher.say('SELECT 1', 'SET k1 other', 'SWAPDB 0 1');
    const { bench } = dispatcher;
    const request = bench.request(
      'DEL k1',
      emptyingWrite(bench.state, { partition: P, database: 0, swaps: -1 }),
    );
    bench.feed({ kind: 'requests', requests: [{ ...request, ticket: 1_000 }] });
    bench.persist();
    expect(dispatcher.say('SELECT 0', 'DBSIZE')).to.deep.equal(['+OK', ':1']);
  });

  it('goes by a scan above that bound if no database is spare, also where databases are swapped', () => {
    const dispatcher = checkpointed(DATABASES_MAX);
    for (const set of 'abcd') dispatcher.say(MANY.replaceAll(' k', ` ${set}`));
    dispatcher.say('SWAPDB 0 2', 'SET k1 other', 'SELECT 2');
    expect(dispatcher.say('FLUSHDB', 'DBSIZE', 'SELECT 0', 'DBSIZE')).to.deep.equal([
      '+OK',
      ':0',
      '+OK',
      ':1',
    ]);
  });

  it('does not read a few large values, but takes a new table', () => {
    const dispatcher = new SlaveDispatcher();
    dispatcher.say(...['a', 'b', 'c'].map((name) => `SET ${name} ${'x'.repeat(500_000)}`));
    dispatcher.bench.fill();
    dispatcher.say('FLUSHDB');
    expect(dispatcher.bench.replica.table.id).not.to.equal(P);
  });

  it('takes a new table if there are no others', () => {
    const dispatcher = checkpointed();
    expect(dispatcher.say('FLUSHDB', 'DBSIZE')).to.deep.equal(['+OK', ':0']);
    expect(dispatcher.bench.replica.table.id).not.to.equal(P);
  });
});

describe('a flush at the owner', () => {
  function owner(): SlaveBench {
    const bench = new SlaveBench('a');
    bench.register(configuration(3, 'a'));
    bench.run('SET f old');
    bench.fill();
    return bench;
  }

  const flushOf = (bench: SlaveBench) => bench.request('DEL f', flushWrite(bench.state, P, undefined));

  it('is seen by the writes behind it before it is committed, and takes those before it', () => {
    const bench = owner();
    const requests = [
      bench.request('SET g 5'),
      flushOf(bench),
      bench.request('INCR g'),
      bench.request('APPEND f !'),
    ];
    bench.feed({ kind: 'requests', requests });
    bench.persist();
    expect(requests.map(({ ticket }) => bench.replies.get(ticket))).to.deep.equal(['OK', '1', '1', '1']);
  });

  it('holds after a crash at any point, however many follow each other', () => {
    for (let commits = 0; commits < 12; commits += 1) {
      let bench = owner();
      for (let round = 0; round < 4; round += 1) {
        bench.feed({ kind: 'requests', requests: [flushOf(bench), bench.request(`SET g ${round}`)] });
        while (bench.disk.pending > 0) bench.disk.completeNext();
        bench.wait(FILL_MS);
        bench.tick();
      }
      for (let done = 0; done < commits && bench.tables.pending > 0; done += 1) bench.tables.completeNext();
      bench = bench.restart();
      bench.register(configuration(4, 'a', 'a.2'));
      bench.fill();
      bench.fill();
      expect([bench.run('GET f'), bench.run('GET g')]).to.deep.equal(['(absent)', '3']);
      expect(recordsOf(bench).toSorted()).to.deep.equal([0, 0, 1]);
    }
  });
});
