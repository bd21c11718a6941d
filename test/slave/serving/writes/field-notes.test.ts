/** Fields that expire, at a slave: when they may be called gone, and how the sweep finds them. */
import { expect } from 'chai';

import { wakeAt } from '../../../../src/slave/slave.ts';
import { countKeys } from '../../../../src/slave/tables/tables.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const recordsIn = ({ bench }: SlaveDispatcher): number => countKeys(bench.tables, bench.replica.table);

function tick({ bench }: SlaveDispatcher, times = 1): void {
  for (let done = 0; done < times; done += 1) {
    bench.wait(Math.max(0, wakeAt(bench.state) - bench.now));
    bench.tick();
    bench.persist();
  }
}

function afterExpiry(...lines: readonly string[]): SlaveDispatcher {
  const dispatcher = new SlaveDispatcher();
  dispatcher.say('HSET h stays 1', 'HSETEX h PX 100 FIELDS 1 goes 2', ...lines);
  dispatcher.bench.wait(101);
  return dispatcher;
}

describe('a field whose time has come', () => {
  for (const line of ['HGET h goes', 'HLEN h', 'HDEL h goes', 'DUMP h'])
    it(`is called gone by ${line} only behind an entry of that time, and one is enough (H1)`, () => {
      const dispatcher = afterExpiry();
      const { log } = dispatcher.bench.replica;
      const before = log.end.seq;
      dispatcher.say('HGET h stays');
      expect(log.end.seq).to.equal(before);
      dispatcher.say(line);
      expect(log.end.seq).to.equal(before + 1);
      dispatcher.say('HGET h goes', 'HGETALL h');
      expect(log.end.seq).to.equal(before + 1);
    });

  it('is removed unread, wherever its hash has gone (H2)', () => {
    const dispatcher = afterExpiry('COPY h copy', 'COPY h far DB 3', 'RENAME h moved', 'MOVE moved 2');
    expect(recordsIn(dispatcher)).to.equal(6);
    tick(dispatcher);
    expect([recordsIn(dispatcher), dispatcher.bench.state.host.expiredFields]).to.eql([3, 3]);
  });

  it('is left out of a reply that comes in parts', () => {
    const fill = `for\ti=1,6000\tdo\tredis.call('hsetex','h','px',i%2==0\tand\t100\tor\t1e6,'fields',1,'n'..i,i)end`;
    const dispatcher = afterExpiry(`EVAL ${fill} 0`);
    const names =
      dispatcher
        .say('HKEYS h')
        .join()
        .match(/(?<=n)\d+/g) ?? [];
    expect(names.map(Number).sort((a, b) => a - b)).to.eql(
      Array.from({ length: 3_000 }, (_, index) => 2 * index + 1),
    );
  });
});

describe('the note of a hash', () => {
  for (const line of ['DEL h', 'SET h x', 'HPERSIST h FIELDS 1 goes', 'FLUSHALL'])
    it(`goes with ${line}`, () => {
      const dispatcher = new SlaveDispatcher();
      dispatcher.say('HSETEX h EX 9999 FIELDS 1 goes 2');
      dispatcher.bench.fill();
      dispatcher.say(line, 'DEL h');
      expect(recordsIn(dispatcher)).to.equal(0);
    });

  it('brings the sweep back until thousands of fields are gone, and their pages with the last one', () => {
    const fill = `for\ti=1,5000\tdo\tredis.call('hsetex','h','px',50+i%50,'fields',1,i,i)end`;
    const dispatcher = afterExpiry(`EVAL ${fill} 0`, 'HEXPIRE h 60 FIELDS 1 stays');
    const { host } = dispatcher.bench.state;
    tick(dispatcher);
    expect(host.expiredFields).to.be.within(500, 1_100);
    tick(dispatcher, 12);
    expect(host.expiredFields).to.equal(5_001);
    dispatcher.bench.wait(60_000);
    tick(dispatcher, 4);
    expect([recordsIn(dispatcher), host.expiredFields, host.expiredKeys]).to.eql([0, 5_002, 0]);
  });
});
