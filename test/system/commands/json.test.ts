/** JSON documents at a machine that is not the master, and at the gateway of a ring. */
import { expect } from 'chai';
import { createClient } from 'redis';

import type { Address } from '../../../src/common/address.ts';
import { Conversation } from '../../support/clients/conversation.ts';
import { HOST } from '../../support/processes/cluster-processes.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';

const LEVELS = 127;

describe('JSON documents', () => {
  const ends: (() => void)[] = [];

  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  async function talkTo(address: Address, protocol = 2): Promise<Conversation> {
    const talk = new Conversation(address);
    ends.push(() => talk.close());
    await talk.say(`HELLO ${protocol}`);
    return talk;
  }

  async function checkDeepest(talk: Conversation): Promise<void> {
    await talk.say(`JSON.SET deep $ ${'['.repeat(LEVELS)}${']'.repeat(LEVELS)}`);
    const reply = `*1 ${'*2 +[ '.repeat(LEVELS - 1)}*1 +[`;
    expect(await talk.say('JSON.RESP deep $')).to.deep.equal([reply]);
    const script = "EVAL return(redis.call('JSON.RESP','deep','$')) 1 deep";
    expect((await talk.say('MULTI', 'PING', script, 'EXEC'))[3]).to.equal(`*2 +PONG ${reply}`);
  }

  describe('at three machines', () => {
    let servers: readonly PiazzaServer[] = [];
    let master: PiazzaServer;
    let other: PiazzaServer;

    before(async () => {
      servers = await startPiazzaServers(3);
      const [where] = await (await talkTo(servers[0])).say('PIAZZA WHERE a');
      master = servers.find(({ host }) => where.includes(`"owner":"${host}-`)) ?? expect.fail(where);
      other = servers.find((server) => server !== master);
    });

    after(() => removeAll(servers));

    for (const RESP of [2, 3] as const)
      it(`serve node-redis in RESP${RESP}`, async () => {
        const redis = await createClient({ socket: { host: other.host, port: other.port }, RESP }).connect();
        ends.push(() => redis.destroy());
        expect(await redis.moduleList()).to.have.nested.property('[0].name', 'ReJSON');
        expect(await redis.info('modules')).to.include('module:name=ReJSON,ver=20809,');
        expect(await redis.json.set('user', '$', { name: 'Ada', visits: 1, tags: [] })).to.equal('OK');
        expect(await redis.json.set('user', '$', 1, { NX: true })).to.equal(null);
        expect(await redis.json.numIncrBy('user', '$.*', 2)).to.deep.equal([null, 3, null]);
        expect(await redis.json.mGet(['user', 'none'], '$.name')).to.deep.equal([['Ada'], null]);
        const transaction = redis.multi().json.arrAppend('user', '$.tags', 'new').json.get('user');
        expect(await transaction.exec()).to.deep.equal([[1], { name: 'Ada', visits: 3, tags: ['new'] }]);
      });

    it('are answered in the protocol of each client, at every port', async () => {
      const lines = ['JSON.NUMINCRBY n $.* 0', 'JSON.TYPE n .a', 'JSON.MGET none n .a', 'JSON.GET none'];
      const expected = {
        2: ['$8 [1,null]', '$7 integer', '*2 $-1 $1 1', '$-1'],
        3: ['*2 :1 _', '*1 $7 integer', '*2 _ $1 1', '_'],
      };
      for (const address of [master, other])
        for (const [protocol, replies] of Object.entries(expected)) {
          const talk = await talkTo(address, Number(protocol));
          await talk.say('JSON.SET n $ {"a":1,"b":"x"}');
          expect(await talk.say(...lines)).to.deep.equal(replies);
          expect((await talk.say('MULTI', ...lines, 'EXEC')).at(-1)).to.equal(`*4 ${replies.join(' ')}`);
          expect((await talk.say('MULTI', lines[2], 'EXEC')).at(-1)).to.equal(`*1 ${replies[2]}`);
        }
      const reader = await talkTo({ host: other.host, port: other.readPort }, 3);
      await until('read at the replica', async () => (await reader.say('EXISTS n'))[0] === ':1');
      expect(await reader.say(...lines.slice(1))).to.deep.equal(expected[3].slice(1));
    });

    it('count an error that only RESP2 has', async () => {
      const talk = await talkTo(master);
      await talk.say('JSON.SET text $ "x"', 'CONFIG RESETSTAT');
      expect((await talk.say('JSON.NUMMULTBY text . 2'))[0]).to.match(/^-/);
      expect((await talk.say('INFO commandstats'))[0]).to.match(/json.nummultby:\S*failed_calls=1/);
    });

    it('end a watch, a cached read and a wait for an event when they change', async () => {
      const [writer, watcher, cache, listener] = await Promise.all([
        talkTo(master),
        talkTo(other),
        talkTo(other, 3),
        talkTo(other),
      ]);
      await writer.say('CONFIG SET notify-keyspace-events Kd', 'JSON.SET seen $ [1]');
      await watcher.say('WATCH seen');
      await cache.say('CLIENT TRACKING ON', 'JSON.MGET seen $');
      await listener.say('SUBSCRIBE __keyspace@0__:seen');
      await writer.say('JSON.ARRAPPEND seen $ 2');
      expect((await watcher.say('MULTI', 'JSON.DEL seen', 'EXEC'))[2]).to.equal('*-1');
      await cache.hears('invalidate *1 $4 seen');
      await listener.hears('json.arrappend');
    });

    it('keep their time to live through a change, and expire', async () => {
      const talk = await talkTo(other);
      await talk.say('JSON.SET brief $ {}', 'EXPIREAT brief 4102444800');
      const replies = await talk.say('JSON.SET brief $.a 1', 'JSON.SET brief $ 2', 'EXPIRETIME brief');
      expect(replies).to.deep.equal(['+OK', '+OK', ':4102444800']);
      await talk.say('PEXPIRE brief 20');
      await until('expired', async () => (await talk.say('JSON.GET brief'))[0] === '$-1');
    });

    it('pass a gateway with all their levels', async () => checkDeepest(await talkTo(other)));

    it('only shrink at maxmemory', async () => {
      const talk = await talkTo(other);
      await talk.say('JSON.SET full $ [1,2]');
      await talk.say('CONFIG SET maxmemory 1');
      await until('full', async () => (await talk.say('JSON.SET more $ 1'))[0].startsWith('-OOM'));
      const [grown, ...others] = await talk.say(
        'JSON.ARRAPPEND full $ 3',
        'JSON.ARRPOP full',
        'JSON.DEL full',
      );
      await talk.say('CONFIG SET maxmemory 0');
      expect(grown).to.match(/^-OOM/);
      expect(others).to.deep.equal(['$1 2', ':1']);
    });
  });

  describe('in a ring', () => {
    let gateway: Address;

    before(async () => {
      gateway = { host: HOST, port: (await sharedCluster()).ports.port };
    });

    it('are read from several partitions at once', async () => {
      const names = Array.from({ length: 10 }, (_, index) => `doc${index}`);
      const values = names.map((_, index) => `$3 [${index}]`).join(' ');
      for (const protocol of [2, 3]) {
        const talk = await talkTo(gateway, protocol);
        await talk.say(...names.map((name, index) => `JSON.SET ${name} $ {"n":${index}}`));
        expect(await talk.say(`JSON.MGET ${names.join(' ')} none $.n`)).to.deep.equal([
          `*11 ${values} ${protocol === 3 ? '_' : '$-1'}`,
        ]);
      }
    });

    it('are set together, in any partitions', async () => {
      const talk = await talkTo(gateway);
      expect((await talk.say('JSON.MSET a $ 1 b $.missing 2'))[0]).to.match(/^-ERR /);
      expect(await talk.say('EXISTS a b', 'JSON.MSET a $ 1 b $ 2', 'JSON.MGET a b .')).to.deep.equal([
        ':0',
        '+OK',
        '*2 $1 1 $1 2',
      ]);
    });

    it('pass the gateway with all their levels', async () => checkDeepest(await talkTo(gateway)));
  });
});
