/** With no option but its partitions, a ring gives the results of one Redis. The deep tier has many more cases. */
import { expect } from 'chai';

import {
  expectAllOrNoneDeleted,
  expectWrittenBeforeJobs,
  here,
  named,
  RACES,
  there,
  withRing,
} from './ring-as-one-scene.ts';

describe('a ring as one Redis', () => {
  withRing();

  it("keeps a connection's order for a worker at another gateway, which finds what SET wrote before its job", () =>
    expectWrittenBeforeJobs((key) => [['SET', key, 'data']]));

  it('shows no half of a transaction to DEL', () => expectAllOrNoneDeleted('DEL', RACES / 5));

  it('runs KEYS on all keys in a script that deletes by prefix', async () => {
    const script =
      "local k = redis.call('KEYS', ARGV[1]) for _, n in ipairs(k) do redis.call('DEL', n) end return #k";
    await here.mset([...named('chat:', 40), 'other'].flatMap((key) => [key, 'a']));
    expect(await here.eval(script, 0, 'chat:*')).to.equal(40);
    expect(await there.keys('*')).to.deep.equal(['other']);
  });
});
