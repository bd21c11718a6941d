/** Vector sets at one `piazza-server`, and at the gateway of a ring. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { Address } from '../../../../src/common/address.ts';
import { Conversation } from '../../../support/clients/conversation.ts';
import { HOST } from '../../../support/processes/cluster-processes.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import { sharedCluster } from '../../../support/processes/shared-cluster.ts';

describe('vector sets', () => {
  const ends: (() => void)[] = [];
  let server: PiazzaServer;

  before(async () => {
    [server] = await startPiazzaServers(1);
  });

  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  after(() => removeAll([server]));

  async function talkTo(address: Address, protocol = 2): Promise<Conversation> {
    const talk = new Conversation(address);
    ends.push(() => talk.close());
    await talk.say(`HELLO ${protocol}`);
    return talk;
  }

  const ring = async (): Promise<Address> => ({ host: HOST, port: (await sharedCluster()).ports.port });

  for (const [protocol, yes, found] of [
    [2, ':1', '*3 $1 a $1 1 $-1'],
    [3, '#t', '%1 $1 a *2 ,1 _'],
  ] as const)
    it(`are answered in RESP${protocol} in both modes, also in transactions and scripts, and expire`, async () => {
      const search = 'VSIM vs ELE a COUNT 1 WITHSCORES WITHATTRIBS';
      for (const address of [server, await ring()]) {
        const talk = await talkTo(address, protocol);
        expect(await talk.say('VADD vs VALUES 2 1 0 a', search)).to.deep.equal([yes, found]);
        const script = "EVAL return(redis.call('VREM','vs','b')) 1 vs";
        const lines = [
          'VADD other-vs VALUES 1 1 a',
          'VADD vs VALUES 2 0 1 b',
          search,
          script,
          'DEL other-vs',
        ];
        expect((await talk.say('MULTI', ...lines, 'EXEC')).at(-1)).to.equal(
          `*5 ${yes} ${yes} ${found} :1 :1`,
        );
        await talk.say('PEXPIRE vs 20');
        await until('expired', async () => (await talk.say('VCARD vs'))[0] === ':0');
      }
    });

  it('are only read by a user who may only read, and tell of their changes', async () => {
    const [admin, reader, listener] = await Promise.all([talkTo(server), talkTo(server), talkTo(server, 3)]);
    await admin.say('ACL SETUSER reader on nopass %R~* +@read', 'CONFIG SET notify-keyspace-events Kd');
    await listener.say('SUBSCRIBE __keyspace@0__:read');
    await admin.say('VADD read VALUES 1 1 a');
    await listener.hears('vadd');
    const [, found, refusal] = await reader.say('AUTH reader any', 'VSIM read ELE a', 'VREM read a');
    expect([found, refusal.split(' ')[0]]).to.deep.equal(['*1 $1 a', '-NOPERM']);
  });

  it('only shrink at maxmemory, or are evicted', async () => {
    const talk = await talkTo(server);
    await talk.say('VADD full VALUES 1 1 a', 'VADD full VALUES 1 1 b', 'CONFIG SET maxmemory 1');
    await until('full', async () => (await talk.say('VADD full VALUES 1 1 b'))[0].startsWith('-OOM'));
    expect(await talk.say('VREM full b')).to.deep.equal([':1']);
    await talk.say('CONFIG SET maxmemory-policy allkeys-lru');
    await until('evicted', async () => (await talk.say('VCARD full'))[0] === ':0');
    await talk.say('CONFIG SET maxmemory 0');
  });

  it('come back from a backup when they are too large for one part', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-vectors-'));
    ends.push(() => rmSync(dir, { recursive: true, force: true }));
    const talk = await talkTo(server);
    const adding = (at: number): string =>
      `VADD large REDUCE 2 VALUES 3 1 ${at} -7 m${at} SETATTR {"a":${at}}`;
    await talk.say(...Array.from({ length: 9_000 }, (_, at) => adding(at)));
    const looks = ['VINFO large', 'VSIM large VALUES 3 1 5 -7 WITHSCORES FILTER .a%2', 'VEMB large m8999'];
    const before = await talk.say(...looks);
    expect((await server.client('backup', join(dir, 'dump.rdb'))).status).to.equal(0);
    await talk.say('FLUSHALL');
    expect((await server.client('restore', join(dir, 'dump.rdb'))).status).to.equal(0);
    expect(await talk.say(...looks)).to.deep.equal(before);
  });
});
