/** Work that ends a `piazza-server` without a handler neither spreads nor recurs (B4, B6). */
import { expect } from 'chai';
import type { Redis } from 'ioredis';

import { pause, until } from '../../../support/processes/program.ts';
import { Supervised } from '../../../support/processes/supervised.ts';

const REFUSED = /refused for a minute/;
const NUMBERS = JSON.stringify(Array.from({ length: 500_000 }, () => 1));

const command =
  (line: string, ...more: readonly string[]) =>
  (redis: Redis): Promise<unknown> => {
    const [name = '', ...args] = line.split(' ');
    return redis.call(name, ...args, ...more);
  };

for (const count of [1, 3])
  describe(`${count} supervised machine(s) without a memory account`, () => {
    let cluster: Supervised;

    before(async () => {
      cluster = await Supervised.start(count);
      await cluster.insist(command('SET kept value'), /OK/);
    });

    after(() => cluster.end());

    /** The number of processes that end while `play` runs. Afterwards, each machine must serve the keys. */
    async function deathsIn(play: () => Promise<void>): Promise<number> {
      const before = cluster.deaths.length;
      await play();
      if (count > 1) await cluster.untilSafe();
      for (const server of cluster.servers) await cluster.insist(command('GET kept'), /value/, server);
      return cluster.deaths.length - before;
    }

    /** Writes a document that ends each server, and deletes it as the errors say. */
    async function writeAndDelete(index: string, document: string): Promise<void> {
      const search = command(`FT.SEARCH ${index} * LIMIT 0 0`);
      const schema = 'SCHEMA $.g[*] AS g TAG $.h[*] AS h TAG';
      await cluster.insist(command(`FT.CREATE ${index} ON JSON PREFIX 1 ${index}: ${schema}`), /OK/);
      await cluster.insist(command(`JSON.SET ${index}:2 $ {"g":["b"]}`), /OK/);
      await cluster.insist(command(`JSON.SET ${index}:1 $`, document), /OK/);
      await cluster.untilAllSay(`crashed while it indexed the key "${index}:1"`);
      await cluster.insist(search, new RegExp(`the key "${index}:1": delete that key`));
      await cluster.insist(command('GET kept'), /value/);
      await cluster.untilDoctorSays(`crashed while indexing a document of index ${index}`);
      await cluster.insist(command(`DEL ${index}:1`), /^[01]$/);
      await cluster.insist(search, /^\[1\]$/);
    }

    it('lose one process to a JSON command that fills the heap, however often it is sent', async () => {
      await cluster.insist(command('JSON.SET numbers $', NUMBERS), /OK/);
      const master = count > 1 ? await cluster.masterThatLeads(false) : undefined;
      const follower = cluster.servers.find((server) => server !== master);
      const send = command('JSON.NUMINCRBY numbers $[*] 1');
      expect(await deathsIn(() => cluster.insist(send, REFUSED, follower)), cluster.story).to.equal(1);
      for (const server of cluster.servers) expect(await cluster.ask(server, send)).to.match(REFUSED);
    });

    it('lose one process to a transaction, which takes its gateway and the leader with it', async () => {
      const master = count > 1 ? await cluster.masterThatLeads(true) : undefined;
      const send = (redis: Redis): Promise<unknown> =>
        redis.multi().set('kept', 'changed').eval('return math.cosh(1)', 1, 'kept').exec();
      expect(await deathsIn(() => cluster.insist(send, REFUSED, master)), cluster.story).to.equal(1);
    });

    it('lose one process to a script without keys, which runs at the gateway', async () => {
      const send = command('EVAL', 'return math.cosh(2)', '0');
      expect(await deathsIn(() => cluster.insist(send, REFUSED)), cluster.story).to.equal(1);
    });

    it('lose one process each to a document that fills the heap, and get the index back without it', async () => {
      const document = '{"g":["EXHAUST"]}';
      expect(await deathsIn(() => writeAndDelete('large', document)), cluster.story).to.equal(count);
    });

    if (count === 1)
      it('leave the crash loop of a document that ends the process at once', async () => {
        const deaths = await deathsIn(() => writeAndDelete('sudden', '{"g":["SEGFAULT"]}'));
        expect(deaths, cluster.story).to.be.within(3, 5);
      });
    else
      it('pass a long, innocent transaction on to the next master after kill -9', async () => {
        await cluster.untilSafe();
        const master = await cluster.master();
        const follower = cluster.servers.find((server) => server !== master) ?? master;
        // It goes on for as long as it runs in this master's process.
        const script = `redis.log(redis.LOG_WARNING, 'the script has begun') while math.sinh(0) == ${master.program.pid} do end`;
        const send = (redis: Redis): Promise<unknown> => redis.multi().incr('n').eval(script, 1, 'n').exec();
        const reply = cluster.ask(follower, send);
        await until('begun', () => master.program.tail.includes('the script has begun'));
        // eslint-disable-next-line eslint-js/no-restricted-syntax -- The work must last until the watchdog has seen it.
        await pause(300);
        await master.kill();
        expect(await reply, cluster.story).to.equal('[[null,1],[null,null]]');
        expect(cluster.story.split('the script has begun').length - 1, 'runs of the script').to.be.above(1);
      });
  });
