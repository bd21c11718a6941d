/** The sweep keeps up with one partition, in slices. */
import { expect } from 'chai';

import { wakeAt } from '../../../src/slave/slave.ts';
import { URGENT_TICK_MS } from '../../../src/slave/state.ts';
import { countKeys } from '../../../src/slave/tables/tables.ts';
import { FILL_MS, type SlaveBench } from '../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';

const KEYS = 10_000;

/** All keys expire at one instant, which has just passed. */
function withExpired(isStored: boolean): SlaveBench {
  const dispatcher = new SlaveDispatcher();
  dispatcher.say(`EVAL for\ti=1,${KEYS}\tdo\tredis.call('set',i,'x','px',${FILL_MS + 1})end 0`);
  if (isStored) dispatcher.bench.fill();
  else dispatcher.bench.wait(FILL_MS);
  dispatcher.bench.wait(100);
  return dispatcher.bench;
}

const countOf = ({ tables, replica }: SlaveBench): number => countKeys(tables, replica.table);

/** The next tick. Only the log reaches the disk, so what is removed stays in the index. */
function tick(bench: SlaveBench): void {
  bench.wait(Math.max(0, wakeAt(bench.state) - bench.now));
  bench.tick();
  while (bench.disk.pending > 0) bench.disk.completeNext();
  while (bench.state.host.checkpoints.length > 0) bench.tick();
}

describe('the sweep', () => {
  for (const isStored of [true, false])
    it(`removes thousands of keys at each tick, and hurries (${isStored ? 'stored' : 'in memory'})`, () => {
      const bench = withExpired(isStored);
      const since = bench.now;
      const counts = Array.from({ length: 5 }, () => (tick(bench), countOf(bench)));
      expect(counts).to.deep.equal([7_952, 5_904, 3_856, 1_808, 0]);
      expect(bench.now - since).to.equal(4 * URGENT_TICK_MS);
    });

  it('passes removed keys in the index once', () => {
    const bench = withExpired(true);
    const range = bench.tables.range.bind(bench.tables);
    let read = 0;
    bench.tables.range = (...what) => {
      const records = range(...what);
      read += records.length;
      return records;
    };
    for (let ticks = 0; ticks < 8; ticks += 1) tick(bench);
    expect(countOf(bench)).to.equal(0);
    expect(read).to.be.within(KEYS, 2.5 * KEYS);
  });

  it('logs nothing more while its last removal is not committed, and goes on then', () => {
    const bench = withExpired(true);
    const { seq } = bench.replica.log.end;
    for (let ticks = 0; ticks < 5; ticks += 1) {
      bench.tick();
      bench.wait(URGENT_TICK_MS);
    }
    expect([bench.replica.log.end.seq, bench.state.host.expiredKeys]).to.deep.equal([seq + 1, 2_048]);
    bench.persist();
    tick(bench);
    expect(countOf(bench)).to.equal(5_904);
  });

  it('removes the pages of a deleted collection', () => {
    const dispatcher = new SlaveDispatcher();
    dispatcher.say(`EVAL for\ti=1,3000\tdo\tredis.call('rpush','q',string.rep('x',1000))end 0`);
    dispatcher.bench.fill();
    expect(countOf(dispatcher.bench)).to.be.above(1_000);
    dispatcher.say('DEL q');
    for (let ticks = 0; ticks < 12; ticks += 1) tick(dispatcher.bench);
    expect(countOf(dispatcher.bench)).to.equal(0);
  });
});
