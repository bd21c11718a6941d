import { expect } from 'chai';

import { RecentGateways } from '../../src/gateway/recent-gateways.ts';
import { MISSING_MS_MAX } from '../../src/redis/mesh/mesh.ts';
import { HandClock } from '../support/fakes/hand-clock.ts';

describe("a gateway that has left the leader's list", () => {
  const listed = new Map([['g', { host: '10.0.0.1', port: 7000 }]]);
  let clock: HandClock;
  let gateways: RecentGateways;
  let expiries: number;

  beforeEach(() => {
    [clock, expiries] = [new HandClock(), 0];
    gateways = new RecentGateways(clock, () => void (expiries += 1));
    gateways.follow(listed);
    gateways.follow(new Map());
    clock.advance(MISSING_MS_MAX - 1);
  });

  it('is kept for a bounded time', () => {
    gateways.follow(new Map());
    expect([gateways.all, expiries]).to.deep.equal([listed, 0]);
    clock.advance(1);
    expect([gateways.all.size, expiries]).to.deep.equal([0, 1]);
  });

  it('stays if it returns', () => {
    gateways.follow(listed);
    clock.advance(MISSING_MS_MAX);
    expect([gateways.all, expiries]).to.deep.equal([listed, 0]);
  });
});
