/** What waits for the pages of a store that is not in memory, beside the keys of commands. */
import { expect } from 'chai';

import { slotOf } from '../../../../src/common/slot.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { SERVER } from '../../../../src/redis/acl/user.ts';
import { PlainWrites } from '../../../../src/slave/serving/commands/plain-writes.ts';
import { prefetchCounts } from '../../../../src/slave/serving/prefetch/cold-counts.ts';
import { readingCommandOf, readsReplaced } from '../../../../src/slave/serving/prefetch/cold-keys.ts';
import { prefetchPages } from '../../../../src/slave/serving/prefetch/cold-pages.ts';
import { countKeys } from '../../../../src/slave/tables/tables.ts';
import { configuration, wireView } from '../../../support/fakes/slave-bench.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

/** A record arrives with the next `deliver` after it was asked for. A read of any other counts as a page fault. */
function coldDispatcher(...lines: readonly string[]) {
  const dispatcher = new SlaveDispatcher();
  dispatcher.say(...lines);
  dispatcher.bench.fill();
  const { tables } = dispatcher.bench;
  const [asked, arrived] = [new Set<string>(), new Set<string>()];
  const disk = { dispatcher, faults: 0, deliver: () => asked.forEach((name) => arrived.add(name)) };
  const get = tables.get.bind(tables);
  Object.assign(tables, {
    isCold: true,
    prefetch(key: Buffer) {
      const name = key.toString('latin1');
      asked.add(name);
      return arrived.has(name) ? undefined : { isDone: () => arrived.has(name) };
    },
    get(key: Buffer) {
      if (!asked.has(key.toString('latin1'))) disk.faults += 1;
      return get(key);
    },
  });
  return disk;
}

const LIST = `RPUSH list ${Array.from({ length: 3_000 }, (_, at) => `${at}`.padEnd(100, 'x')).join(' ')}`;

describe('a collection that is not in memory', () => {
  it('has the pages of a command fetched before it runs, which changes nothing', () => {
    const disk = coldDispatcher(LIST);
    const { bench } = disk.dispatcher;
    const { seq } = bench.replica.log.end;
    const command = readingCommandOf(
      'LSET list 1500 new'.split(' ').map((arg) => Buffer.from(arg)),
      0,
    );
    const awaited = prefetchPages(bench.state, command);
    let rounds = 0;
    for (; !awaited.isDone() && rounds < 50; rounds += 1) disk.deliver();
    expect([rounds > 2 && rounds < 10, bench.replica.log.end.seq]).to.deep.equal([true, seq]);
    expect(disk.dispatcher.say('LSET list 1500 new')).to.deep.equal(['+OK']);
    expect(disk.faults).to.equal(0);
  });

  it('is read ahead when a command goes through it', () => {
    const disk = coldDispatcher(LIST);
    expect(disk.dispatcher.bench.run('LPOS list missing')).to.equal('(absent)');
    expect(disk.faults).to.be.within(1, 60);
  });

  it('hides no key of another partition that a refused command names beside it', () => {
    const dispatcher = new SlaveDispatcher({ partitions: 2 });
    const { bench } = dispatcher;
    const view = wireView(configuration(3, 'a'), bench.settings);
    const configurations = view.configurations.map(() => view.configurations[0]);
    bench.control({
      kind: 'registered',
      clusterId: 'c'.repeat(32),
      view: { ...view, configurations },
    });
    bench.persist();
    dispatcher.say(LIST.replace('list', 'big0'), 'SET n2 1000');
    bench.fill();
    Object.assign(bench.tables, { isCold: true, prefetch: () => undefined });
    expect(dispatcher.say('EXISTS big0 n2')[0]).to.include('CROSSSLOT');
    expect(dispatcher.say('INCR n2')).to.deep.equal([':1001']);
  });
});

describe('a scan of a store that is not in memory', () => {
  it('asks for the range that it reads, and one that is refused for none', () => {
    const { dispatcher } = coldDispatcher(...Array.from({ length: 50 }, (_, at) => `SET {a}${at} v`));
    const { tables, state } = dispatcher.bench;
    const [asked, read] = [[], []];
    const range = tables.checkedRange.bind(tables);
    const noted = (list, from, to, { records }) => void list.push([from, to, records]);
    tables.prefetchScan = (...span) => noted(asked, ...span);
    tables.checkedRange = (...span) => noted(read, ...span) ?? range(...span);
    const slot = slotOf('{a}');
    dispatcher.say(
      `SCAN ${slot} COUNT 7`,
      `PIAZZA KEYSPART 0 ${slot} 9 * {a}3`,
      'PIAZZA IN 2 PIAZZA KEYSPART 0 0 9 *',
      'PIAZZA SCANPART 0 AAAA 5',
      'PIAZZA KEYSPART 9 0 9 *',
      'PIAZZA KEYSPART',
      'SCAN x',
    );
    expect(state.host.damage).to.equal(undefined);
    expect(asked).to.have.length(3);
    expect(asked).to.have.deep.members(read);
  });

  for (const command of ['KEYS {a}4999', 'SCAN 0 MATCH {a}4999 COUNT 5001'])
    it(`waits for each page of ${command}, while others are served and its own client is not`, () => {
      const { dispatcher } = coldDispatcher(
        `MSET ${Array.from({ length: 5_000 }, (_, at) => `{a}${at} ${'v'.repeat(500)}`).join(' ')}`,
      );
      const { tables } = dispatcher.bench;
      const other = new DispatcherClient(dispatcher.commands.dispatcher, { id: 2 });
      const pages = { asked: 0, arrived: 0, read: 0 };
      const range = tables.checkedRange.bind(tables);
      tables.prefetch = () => undefined;
      // Time passes while the slave looks for a page. Otherwise it would look again in each turn, for ever.
      const isDone = () => ((dispatcher.bench.now += 1), pages.arrived === pages.asked);
      tables.prefetchScan = () => ((pages.asked += 1), { isDone });
      tables.checkedRange = (...span) => ((pages.read += 1), range(...span));
      const heard = [...dispatcher.say(command, 'DEL {a}4999')];
      while (heard.length === 0 && pages.arrived < 10) {
        expect([pages.read, other.say('EXISTS {a}4999')]).to.deep.equal([pages.arrived, [':1']]);
        pages.arrived += 1;
        dispatcher.clock.advance(1);
        heard.push(...dispatcher.say());
      }
      expect([pages.arrived, heard.length, heard[1]]).to.deep.equal([3, 2, ':1']);
      expect(heard[0]).to.include('{a}4999');
    });
});

describe('a plain SET', () => {
  it('waits for its key while the keys with pages are not known', () => {
    const { state, replica } = coldDispatcher(LIST).dispatcher.bench;
    expect(readsReplaced(state)).to.equal(false);
    replica.table.paged.isPartial = true;
    expect(readsReplaced(state)).to.equal(true);
    const bytes = encodeCommand(['SET', 'k', 'v']);
    const session = { database: 0, user: SERVER, protocol: 2 } as const;
    expect(new PlainWrites(state).next({ bytes, at: 0, end: bytes.length }, session)).to.equal(undefined);
  });
});

describe('a count of keys without an index', () => {
  function afterWrites() {
    const disk = coldDispatcher(...Array.from({ length: 100 }, (_, at) => `SET k${at} old`));
    Object.assign(disk.dispatcher.bench.tables, { isCold: false, lacksIndex: true });
    disk.dispatcher.say(...Array.from({ length: 200 }, (_, at) => `SET k${at} new`));
    return Object.assign(disk, { faults: 0 });
  }

  it('is prepared a slice at a time, when its records have arrived', () => {
    const disk = afterWrites();
    const { state, replica } = disk.dispatcher.bench;
    const awaited = prefetchCounts(state);
    const uncounted = [];
    for (; !awaited.isDone(); disk.deliver()) uncounted.push(replica.table.memtables.uncounted);
    expect([uncounted, disk.faults]).to.deep.equal([[200, 136, 72, 8], 0]);
    expect(countKeys(state.host.tables, replica.table)).to.equal(200);
  });

  it('asks for many records together if it cannot wait', () => {
    const disk = afterWrites();
    const { tables, replica } = disk.dispatcher.bench;
    Object.assign(tables, { isCold: true });
    expect([countKeys(tables, replica.table), disk.faults]).to.deep.equal([200, 0]);
  });
});

describe('expired keys that are not in memory', () => {
  it('are swept when their records have arrived', () => {
    const disk = coldDispatcher(...Array.from({ length: 200 }, (_, at) => `SET k${at} v PX 20000`));
    const { bench } = disk.dispatcher;
    const removed = [1, 2, 3].map(() => {
      bench.wait(20_000);
      bench.tick();
      const { faults } = disk;
      bench.persist();
      disk.deliver();
      return [bench.state.host.expiredKeys, faults];
    });
    expect(removed.map(([keys]) => keys)).to.deep.equal([0, 128, 200]);
    expect(removed[0][1]).to.equal(0);
  });
});
