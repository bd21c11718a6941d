import { expect } from 'chai';

import { IdleClients, type Observed } from '../../../../src/redis/frontend/connections/idle-clients.ts';
import { SERVER } from '../../../../src/redis/acl/user.ts';

const clientWith = (traits: Partial<Observed> = {}) => ({
  user: undefined,
  subscriptions: 0,
  lastCommand: 'get',
  pending: 0,
  isSuspended: false,
  commandCount: 1,
  inputBytes: 0,
  outputBytes: 0,
  ...traits,
});

/** Whether the client is idle at each of these moments, with a timeout of 1000 ms, after the change that goes with the moment. */
function idleAt(client: Observed, ...moments: readonly (readonly [number, Partial<Observed>?])[]): boolean[] {
  const idle = new IdleClients();
  return moments.map(
    ([nowMs, change]) => idle.among([Object.assign(client, change)], nowMs, 1_000).length > 0,
  );
}

describe('idle clients', () => {
  it('are those that have done nothing for longer than the timeout', () => {
    expect(idleAt(clientWith(), [0], [1_000], [1_001])).to.deep.equal([false, false, true]);
  });

  for (const change of [{ commandCount: 2 }, { inputBytes: 9 }, { outputBytes: 9 }])
    it(`get their time anew with ${JSON.stringify(change)}`, () => {
      expect(idleAt(clientWith(), [0], [900, change], [1_900], [1_901])).to.deep.equal([
        false,
        false,
        false,
        true,
      ]);
    });

  it('are never servers, subscribers, monitors, or those who wait for a reply', () => {
    const waiting = [
      { user: SERVER },
      { subscriptions: 1 },
      { lastCommand: 'monitor' },
      { pending: 1 },
      { isSuspended: true },
    ];
    for (const traits of waiting)
      expect(idleAt(clientWith(traits), [0], [9_000])).to.deep.equal([false, false]);
  });

  it('do not count the time for which they were blocked', () => {
    const moments = [[0], [5_000], [5_500, { pending: 0 }], [6_001]] as const;
    expect(idleAt(clientWith({ pending: 1 }), ...moments)).to.deep.equal([false, false, false, true]);
  });
});
