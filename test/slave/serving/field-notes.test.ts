/** Fields that expire, at a slave: when they may be called gone, and how the sweep finds them. */
import { expect } from 'chai';

import { wakeAt } from '../../../src/slave/slave.ts';
import { countKeys } from '../../../src/slave/storage/tables.ts';
import { SlaveDesk } from '../../support/fakes/slave-desk.ts';

const recordsIn = ({ bench }: SlaveDesk): number => countKeys(bench.tables, bench.replica.table);

function tick({ bench }: SlaveDesk, times = 1): void {
  for (let done = 0; done < times; done += 1) {
    bench.wait(Math.max(0, wakeAt(bench.state) - bench.now));
    bench.tick();
    bench.persist();
  }
}

function afterExpiry(...lines: readonly string[]): SlaveDesk {
  const desk = new SlaveDesk();
  desk.say('HSET h stays 1', 'HSETEX h PX 100 FIELDS 1 goes 2', ...lines);
  desk.bench.wait(101);
  return desk;
}

describe('a field whose time has come', () => {
  for (const line of ['HGET h goes', 'HLEN h', 'HDEL h goes', 'DUMP h'])
    it(`is called gone by ${line} only behind an entry of that time, and one is enough (H1)`, () => {
      const desk = afterExpiry();
      const { log } = desk.bench.replica;
      const before = log.end.seq;
      desk.say('HGET h stays');
      expect(log.end.seq).to.equal(before);
      desk.say(line);
      expect(log.end.seq).to.equal(before + 1);
      desk.say('HGET h goes', 'HGETALL h');
      expect(log.end.seq).to.equal(before + 1);
    });

  it('is removed unread, wherever its hash has gone (H2)', () => {
    const desk = afterExpiry('COPY h copy', 'COPY h far DB 3', 'RENAME h moved', 'MOVE moved 2');
    expect(recordsIn(desk)).to.equal(6);
    tick(desk);
    expect([recordsIn(desk), desk.bench.state.host.expiredFields]).to.eql([3, 3]);
  });

  it('is left out of an answer that comes in parts', () => {
    const fill = `for\ti=1,6000\tdo\tredis.call('hsetex','h','px',i%2==0\tand\t100\tor\t1e6,'fields',1,'n'..i,i)end`;
    const desk = afterExpiry(`EVAL ${fill} 0`);
    const names =
      desk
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
      const desk = new SlaveDesk();
      desk.say('HSETEX h EX 9999 FIELDS 1 goes 2');
      desk.bench.fill();
      desk.say(line, 'DEL h');
      expect(recordsIn(desk)).to.equal(0);
    });

  it('brings the sweep back until thousands of fields are gone, and their pages with the last one', () => {
    const fill = `for\ti=1,5000\tdo\tredis.call('hsetex','h','px',50+i%50,'fields',1,i,i)end`;
    const desk = afterExpiry(`EVAL ${fill} 0`, 'HEXPIRE h 60 FIELDS 1 stays');
    const { host } = desk.bench.state;
    tick(desk);
    expect(host.expiredFields).to.be.within(500, 1_100);
    tick(desk, 12);
    expect(host.expiredFields).to.equal(5_001);
    desk.bench.wait(60_000);
    tick(desk, 4);
    expect([recordsIn(desk), host.expiredFields, host.expiredKeys]).to.eql([0, 5_002, 0]);
  });
});
