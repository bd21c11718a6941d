import { expect } from 'chai';

import { watchingEviction } from '../../../src/transfer/cluster/eviction.ts';

const info = (evicted, used, policy = 'allkeys-lru') =>
  Buffer.from(
    `evicted_keys:${evicted}\r\nused_memory:${used}\r\nmaxmemory:100\r\nmaxmemory_policy:${policy}\r\n`,
  );

describe('a load into a cache', () => {
  for (const [what, after, warnings] of [
    ['that fits', info(7, 90), 0],
    ['during which keys were evicted', info(8, 90), 1],
    ['after which they will be', info(7, 110), 1],
    ['beyond a bound that evicts nothing', info(7, 110, 'noeviction'), 0],
  ] as const)
    it(`${what} gives ${warnings} warnings`, async () => {
      const replies = [info(7, 0), after];
      const said: string[] = [];
      const cluster = { command: () => Promise.resolve(replies.shift()) };
      const context = {
        cluster,
        call: {},
        world: { sleep: () => Promise.resolve(), complain: (line) => said.push(line) },
      };
      const { evicts } = await watchingEviction(context, () => Promise.resolve(true));
      expect([said.length, evicts]).to.deep.equal([warnings, warnings > 0]);
    });
});
