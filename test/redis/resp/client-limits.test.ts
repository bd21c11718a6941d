/** Which clients have to go under the limits of an operator. */
import { expect } from 'chai';

import { evictedAmong, SoftLimits } from '../../../src/redis/resp/client-limits.ts';

const client = (unreadBytes: number, more = {}) => ({
  unreadBytes,
  inputBytes: 0,
  subscriptions: 0,
  isNoEvict: false,
  ...more,
});

describe('the limits of clients', () => {
  it('let a client stay above the soft limit of its class for a while, anew each time', () => {
    const pubsub = { hardBytes: Infinity, softBytes: 100, softMs: 1_000 };
    const limits = { pubsub, normal: { ...pubsub, softBytes: Infinity }, slowMs: 0, bytesMax: Infinity };
    const [soft, subscriber] = [new SoftLimits(), client(0, { subscriptions: 1 })];
    const look = (now: number, bytes: number): number => {
      subscriber.unreadBytes = bytes;
      return soft.among([subscriber, client(1e9)], now, limits).length;
    };
    expect([look(0, 100), look(900, 99), look(1_100, 100), look(2_100, 100), look(2_101, 100)]).to.deep.equal(
      [0, 0, 0, 0, 1],
    );
  });

  it('evict the largest clients until the rest fits, but none with NO-EVICT', () => {
    const clients = [
      client(10),
      client(500, { isNoEvict: true }),
      client(0, { inputBytes: 40 }),
      client(30),
      client(0),
    ];
    const evicted = (bytesMax: number) => evictedAmong(clients, bytesMax).map((one) => clients.indexOf(one));
    expect([580, 579, 520, 1].map(evicted)).to.deep.equal([[], [2], [2, 3], [2, 3, 0]]);
  });
});
