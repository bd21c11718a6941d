/** The events of a Sentinel, in the words that Redis 7.0 has for them. */
import { expect } from 'chai';

import { eventsBetween } from '../../../../src/redis/frontend/sentinel/events.ts';
import { topologyOf } from '../../../support/topologies.ts';

const between = (before: string, after: string): readonly string[] =>
  eventsBetween(topologyOf(before), topologyOf(after), 'shop').map((event) => event.join(' '));

describe('the events of a Sentinel', () => {
  it('are none while slaves are only suspect, as all are for a new leader', () => {
    expect(between('a b c', 'a? b? c?')).to.deep.equal([]);
  });

  it('say that the master is down, and that it is back', () => {
    expect(between('a b', 'a! b')).to.deep.equal([
      '+sdown master shop a 6379',
      '+odown master shop a 6379 #quorum 1/1',
    ]);
    expect(between('a! b', 'a b')).to.deep.equal(['-sdown master shop a 6379', '-odown master shop a 6379']);
  });

  it('name the new master, and then its replicas', () => {
    expect(between('a! b c', 'b c')).to.deep.equal([
      '+new-epoch 1',
      '+failover-end master shop a 6379',
      '+switch-master shop a 6379 b 6379',
      '+slave slave c:16381 c 16381 @ shop b 6379',
    ]);
  });

  it('end with one that node-redis hears also if no replica is left', () => {
    expect(between('a b', 'b').at(-1)).to.equal('+sdown slave a:6379 a 6379 @ shop b 6379');
  });

  it('follow a replica that dies, returns, leaves and joins', () => {
    const replica = 'slave b:16381 b 16381 @ shop a 6379';
    expect(between('a b', 'a b!')).to.deep.equal([`+sdown ${replica}`]);
    expect(between('a b!', 'a b')).to.deep.equal([`-sdown ${replica}`]);
    expect(between('a b', 'a')).to.deep.equal([`+sdown ${replica}`]);
    expect(between('a b!', 'a')).to.deep.equal([]);
    expect(between('a', 'a b')).to.deep.equal([`+slave ${replica}`]);
  });

  it('follow the other Sentinels', () => {
    const events = eventsBetween(topologyOf('a', ['b']), topologyOf('a', ['c']), 'shop');
    expect(events.map((event) => event.join(' ').replace(/[0-9a-f]{40}/, 'ID'))).to.deep.equal([
      '+sdown sentinel ID b 26379 @ shop a 6379',
      '+sentinel sentinel ID c 26379 @ shop a 6379',
    ]);
  });
});
