/** OBJECT IDLETIME and FREQ, hits and misses: what an owner knows of the uses of its keys. The figures are those of Valkey 9.1. */
import { expect } from 'chai';

import { epoch, key } from '../../../src/common/ids.ts';
import { LFU_PRESET, NO_MAXMEMORY, type Policy } from '../../../src/common/maxmemory.ts';
import { instant } from '../../../src/common/time.ts';
import { prng } from '../../../src/common/util/prng.ts';
import { KeyUses } from '../../../src/slave/owner-state/key-uses.ts';
import { UseTable } from '../../../src/slave/owner-state/use-table.ts';
import { payloadOf } from '../../../src/redis/dumps/payload.ts';
import { configuration, P } from '../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';

const PAYLOAD = payloadOf({ value: Buffer.from('v'), isCollection: false });

describe('the uses of keys', () => {
  let dispatcher: SlaveDispatcher;

  function begin(policy: Policy): void {
    dispatcher = new SlaveDispatcher();
    dispatcher.bench.control({ kind: 'users', version: 1, lines: [], maxmemory: { bytes: 0, policy } });
    dispatcher.bench.feed({ kind: 'lfu', lfu: { logFactor: 0, decayMinutes: 2 } });
    dispatcher.say('SET s 1', 'HSET h f 1', 'RPUSH l a');
  }

  const ask = (line: string): string | undefined => dispatcher.say(line)[0];

  it('say for how long a key is idle, whatever only looks at it', () => {
    begin('noeviction');
    dispatcher.bench.wait(7_000);
    dispatcher.say(
      'EXISTS s',
      'TYPE s',
      'TTL s',
      'OBJECT ENCODING s',
      'MEMORY USAGE s',
      'WATCH get s',
      'KEYS *',
      'HLEN h',
    );
    dispatcher.say(
      'CLIENT NO-TOUCH ON',
      'GET s',
      'INCR s',
      'MULTI',
      'GET s',
      'EXEC',
      'TOUCH l',
      'RESET',
      'PIAZZA IN 0T GET s',
    );
    dispatcher.bench.wait(2_000);
    expect(dispatcher.say(...['s', 'h', 'l'].map((name) => `OBJECT IDLETIME ${name}`))).to.deep.equal([
      ':9',
      ':2',
      ':2',
    ]);
    expect(ask('OBJECT FREQ s')).to.match(/^-ERR An LFU maxmemory policy is not selected/);
    expect(dispatcher.say('GET s', 'OBJECT IDLETIME s').at(-1)).to.equal(':0');
    expect(dispatcher.say('MULTI', 'SADD new a', 'OBJECT IDLETIME new', 'EXEC').at(-1)).to.equal('*2 :1 :0');
  });

  it('count each command once, fall with time, and begin anew after a deletion', () => {
    begin('allkeys-lfu');
    dispatcher.say(
      'GET s',
      'SET s 2',
      'INCR s',
      'SET s 2 XX',
      "EVAL return(redis.call('get','s')) 1 s",
      'EXISTS s',
    );
    expect(dispatcher.say('OBJECT FREQ s', 'OBJECT FREQ h')).to.deep.equal([':10', ':5']);
    dispatcher.bench.wait(4 * 60_000);
    expect(ask('OBJECT FREQ s')).to.equal(':8');
    expect(dispatcher.say('DEL s', 'SET s 1', 'OBJECT FREQ s').at(-1)).to.equal(':5');
    expect(ask('OBJECT IDLETIME s')).to.match(/^-ERR An LFU maxmemory policy is selected/);
  });

  it('begin anew for a key that takes the place of an expired one', () => {
    begin('noeviction');
    dispatcher.say('SADD from a', 'SET a 1 PX 5000', 'SET b 1 PX 5000');
    dispatcher.bench.wait(7_000);
    dispatcher.say('GETSET a 2', 'SMOVE from b a');
    expect(dispatcher.say('OBJECT IDLETIME a', 'OBJECT IDLETIME b')).to.deep.equal([':0', ':0']);
  });

  it('are what RESTORE says', () => {
    for (const [policy, word] of [
      ['allkeys-lfu', 'FREQ'],
      ['allkeys-lru', 'IDLETIME'],
    ] as const) {
      begin(policy);
      dispatcher.client.sayArgs(['RESTORE', 'a', '0', PAYLOAD, word, '100'].map((one) => Buffer.from(one)));
      expect(dispatcher.say(`OBJECT ${word} a`)).to.deep.equal(['+OK', ':100']);
    }
  });

  it('outlast a new configuration, but not a time in which another slave was the owner', () => {
    begin('noeviction');
    const adopt = (number: number, members: string): void => {
      const configurations = [{ partition: P, configuration: configuration(number, members) }];
      dispatcher.bench.control({
        kind: 'view',
        epoch: epoch(100 + number),
        slaves: [],
        gone: [],
        configurations,
      });
      dispatcher.bench.persist();
    };
    dispatcher.bench.wait(7_000);
    adopt(4, 'a');
    expect(ask('OBJECT IDLETIME s')).to.equal(':7');
    adopt(5, 'ba');
    adopt(6, 'a');
    expect(ask('OBJECT IDLETIME s')).to.equal(':0');
  });

  it('are hits and misses for all types, also in scripts and transactions', () => {
    begin('noeviction');
    const { host } = dispatcher.bench.state;
    const counted = (...lines: readonly string[]): readonly number[] => {
      host.hits = host.misses = 0;
      dispatcher.say(...lines);
      return [host.hits, host.misses];
    };
    const script = "EVAL return(redis.call('get','s')) 1 s";
    expect(counted('HGET h f', 'LRANGE l 0 -1', script, 'HGETALL no', 'SMEMBERS no')).to.deep.equal([3, 2]);
    expect(counted('WATCH s', 'MULTI', 'MGET s s no', 'INCR s', 'LPOP no', 'EXEC')).to.deep.equal([2, 1]);
    expect(counted('SET s 1 GET', 'GETEX s', 'COPY s h', 'SUNIONSTORE u no')).to.deep.equal([3, 1]);
    dispatcher.say('SET short 1 PX 5');
    dispatcher.bench.wait(10);
    expect(counted('GET short')).to.deep.equal([0, 1]);
  });

  it('rise with the logarithm', () => {
    const rules = { maxmemory: { bytes: 0, policy: 'allkeys-lfu' }, lfu: LFU_PRESET } as const;
    const uses = new KeyUses(new UseTable(1, () => true), rules, prng(1), instant(0));
    const name = key(Buffer.from('k'));
    for (let count = 0; count < 100_000; count += 1) uses.touch(name, instant(0));
    expect(uses.frequencyOf(name, instant(0))).to.be.within(130, 160);
  });

  it('make no key older than it is when there is no room for all', () => {
    const uses = new KeyUses(
      new UseTable(1, () => false),
      { maxmemory: NO_MAXMEMORY, lfu: LFU_PRESET },
      prng(1),
      instant(0),
    );
    const names = Array.from({ length: 200 }, (_, at) => key(Buffer.from(`${at}`)));
    for (const [at, name] of names.entries()) uses.touch(name, instant(at));
    for (const [at, name] of names.entries())
      expect(uses.idleMsOf(name, instant(200))).to.be.within(1, 200 - at);
  });
});
