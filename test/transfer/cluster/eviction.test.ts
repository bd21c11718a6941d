import { expect } from 'chai';

import { PiazzaError } from '../../../src/client/errors.ts';
import { watchingEviction } from '../../../src/transfer/cluster/eviction.ts';

const info = (evicted, used, policy = 'allkeys-lru') =>
  Buffer.from(
    `evicted_keys:${evicted}\r\nused_memory:${used}\r\nmaxmemory:100\r\nmaxmemory_policy:${policy}\r\n`,
  );

async function load(...replies) {
  let waits = 0;
  const context = {
    cluster: {
      command: () =>
        replies[0] instanceof Error ? Promise.reject(replies.shift()) : Promise.resolve(replies.shift()),
    },
    call: {},
    world: { sleep: () => Promise.resolve((waits += 1)) },
  };
  const omissions = await watchingEviction(context, true, () => Promise.resolve([]));
  const evicts = omissions.some(({ kind }) => kind === 'left-out');
  return { said: omissions.map(({ text }) => text), evicts, waits };
}

describe('a load into a cache', () => {
  for (const [what, after, warnings] of [
    ['that fits', info(7, 90), 0],
    ['during which keys were evicted', info(8, 90), 1],
    ['after which they will be', info(7, 110), 1],
    ['beyond a bound that evicts nothing', info(7, 110, 'noeviction'), 0],
  ] as const)
    it(`${what} gives ${warnings} omissions`, async () => {
      const { said, evicts } = await load(info(7, 0), after);
      expect([said.length, evicts]).to.deep.equal([warnings, warnings > 0]);
    });

  it('says that evictions are unknown if INFO fails, unless the policy is known to evict nothing', async () => {
    const refusal = new PiazzaError('NOPERM', 'no permission', true);
    for (const replies of [
      [refusal, refusal],
      [info(7, 0), refusal],
      [refusal, info(7, 0)],
    ])
      expect((await load(...replies)).said.join()).to.match(/unknown whether .* no permission/);
    expect(await load(refusal, info(7, 110))).to.include({ evicts: true });
    expect(await load(info(7, 0, 'noeviction'), refusal)).to.deep.include({ said: [], waits: 0 });
  });
});
