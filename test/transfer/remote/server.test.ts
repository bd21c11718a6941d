import { expect } from 'chai';

import { aboutDataServer } from '../../../src/transfer/remote/server.ts';

const serverWith = (sections: Record<string, Record<string, string>>) => ({
  name: 'old:26379',
  info: (section: string) => Promise.resolve(new Map(Object.entries(sections[section] ?? {}))),
});

describe('a side of a move', () => {
  it('may be a Redis or a node of a cluster', async () => {
    for (const mode of ['standalone', 'cluster'])
      expect((await aboutDataServer(serverWith({ server: { redis_mode: mode } }))).size).to.equal(1);
  });

  for (const field of ['redis_mode', 'server_mode'])
    it(`is no Sentinel, whose masters are named instead (${field})`, async () => {
      const sentinel = {
        sentinel_masters: '2',
        master0: 'name=mymaster,status=ok,address=10.0.0.1:6379,slaves=1,sentinels=3',
        master1: 'name=jobs,status=ok,address=10.0.0.2:6380,slaves=1,sentinels=3',
      };
      const server = serverWith({ server: { [field]: 'sentinel' }, sentinel });
      expect(await aboutDataServer(server).catch(({ message }) => message)).to.equal(
        'old:26379 is a Sentinel, which has no keys; name the master: 10.0.0.1:6379 (mymaster), 10.0.0.2:6380 (jobs)',
      );
    });
});
