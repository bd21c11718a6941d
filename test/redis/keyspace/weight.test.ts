/** What data counts for `maxmemory`, beside what it takes in Valkey 9.1. */
import { expect } from 'chai';
import fc from 'fast-check';

import { key, keyElsewhere, PAGES } from '../../../src/common/ids.ts';
import { weightOf } from '../../../src/redis/keyspace/weight.ts';
import { checkTallies } from '../../../src/slave/serving/writes/eviction.ts';
import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';

/** A command that is run for `j` from 1 on, and by how much `used_memory` of Valkey rises for each such key. */
const SHAPES: readonly (readonly [command: string, times: number, bytes: number])[] = [
  ["'set',k,'0123456789'", 1, 54],
  ["'set',k,string.rep('x',100),'ex',9000", 1, 180],
  ["'hset',k,'field'..j,'value'..j", 5, 145],
  ["'hset',k,'field'..j,'value'..j", 300, 6_204],
  ["'hset',k,'field'..j,'value'..j", 2_000, 77_000],
  ["'sadd',k,j+10000", 500, 1_083],
  ["'sadd',k,j+1000000000", 500, 2_107],
  ["'sadd',k,'member'..j", 20, 271],
  ["'sadd',k,'member'..j", 300, 9_227],
  ["'zadd',k,j,'member'..j", 20, 304],
  ["'zadd',k,j,'member'..j", 2_000, 136_000],
  ["'rpush',k,'member'..j", 2_000, 24_000],
  ["'xadd',k,'*','sensor',j%100,'temperature',21,'unit','c'", 10, 4_301],
  ["'xadd',k,'*','sensor',j%100,'temperature',21,'unit','c'", 2_000, 41_000],
];

describe('the weight of data', () => {
  for (const [command, times, bytes] of SHAPES)
    it(`is about as in Valkey for ${times} of ${command}, and nothing is left of it`, () => {
      const dispatcher = new SlaveDispatcher();
      const { bench } = dispatcher;
      bench.control({
        kind: 'users',
        version: 1,
        lines: [],
        maxmemory: { bytes: 1e9, policy: 'noeviction' },
      });
      dispatcher.say(`EVAL local\tk=KEYS[1]\tfor\tj=1,${times}\tdo\tredis.call(${command})end 1 key:100001`);
      bench.fill();
      checkTallies(bench.state);
      const used = bench.replica.table.bytes;
      expect(used / bytes).to.be.within(0.75, 1.3);
      expect(Number(dispatcher.say('MEMORY USAGE key:100001')[0]?.slice(1)) / used).to.be.within(0.8, 1.2);
      dispatcher.say('DEL key:100001');
      bench.control({ kind: 'users', version: 2, lines: [], maxmemory: { bytes: 1, policy: 'noeviction' } });
      bench.tick();
      bench.persist();
      bench.fill();
      expect([bench.replica.table.bytes, bench.state.share?.usedBytes]).to.deep.equal([0, 0]);
    });

  it('is above 0 for any bytes', () => {
    const name = key(Buffer.from('k'));
    const bytes = fc.array(fc.oneof(fc.nat(18), fc.nat(255)), { maxLength: 60, size: 'max' });
    fc.assert(
      fc.property(bytes, fc.constantFrom(name, keyElsewhere(PAGES, name)), (all, place) => {
        expect(weightOf(place, { value: Buffer.from(all), isCollection: true })).to.be.above(0);
      }),
    );
  });
});
