/** What Redis 8 has added to keyspace notifications, INFO and CONFIG, in one Redis and in a ring. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const MANY = Array.from({ length: 300 }, (_, at) => `field-${1_000 + at}`);

/** The fields of a large hash expire in any order. */
const withSortedFields = (message: string): string =>
  message.replace(/(?<=hexpired\|).*/, (list) => list.split(',').sort().join());

for (const partitions of [1, 4])
  describe(`the additions of Redis 8 with --partitions ${partitions}`, () => {
    let servers: readonly PiazzaServer[];
    let client: Redis;
    let listener: Redis;
    const heard: string[] = [];

    const ask = async (line: string): Promise<string> => {
      const [name = '', ...args] = line.split(' ');
      return [await client.call(name, ...args).catch(String)].flat().join(' ');
    };

    /** The commands must cause these messages, and no others before them. */
    async function expectEvents(lines: string, ...expected: readonly string[]): Promise<void> {
      for (const line of lines.split('; ')) expect(await ask(line)).not.to.include('Error');
      await until(lines, () => Promise.resolve(heard.length >= expected.length), {
        now: () => heard.join('\n'),
      });
      expect(heard.splice(0).map(withSortedFields), lines).to.deep.equal(expected);
    }

    const want = (classes: string): Promise<string> => ask(`CONFIG SET notify-keyspace-events ${classes}`);

    before(async () => {
      servers = await startPiazzaServers(1, ['--partitions', `${partitions}`]);
      [client, listener] = [0, 1].map(() => new Redis(`${servers[0]?.host}:${servers[0]?.port}`)) as [
        Redis,
        Redis,
      ];
      listener.on('pmessage', (_, channel, payload) =>
        heard.push(`${channel.replace('__keyevent@0__:', '')} ${payload}`),
      );
      await listener.psubscribe('__*');
    });

    after(async () => {
      client.disconnect();
      listener.disconnect();
      await removeAll(servers);
    });

    it('tells of overwritten keys and changed types', async () => {
      await want('EA');
      await expectEvents('SET a 1; SET a 2', 'set a', 'set a');
      await want('Eo$');
      await expectEvents('SET a 3 NX; INCR a; SET a 3', 'incrby a', 'overwritten a', 'set a');
      await want('Eoc');
      await expectEvents('SADD s 1; SUNIONSTORE a s', 'overwritten a', 'type_changed a');
      await expectEvents('COPY s a REPLACE', 'overwritten a');
      await expectEvents('MULTI; DEL a; SADD a 1; SET a 1; EXEC', 'overwritten a', 'type_changed a');
      await expectEvents('RENAME s a', 'overwritten a', 'type_changed a');
    });

    it('names the fields of a hash on four kinds of channels', async () => {
      await want('hSTIV');
      await expectEvents(
        'HSET h a 1 b,c 2',
        '__subkeyspace@0__:h hset|1:a,3:b,c',
        '__subkeyevent@0__:hset 1:h|1:a,3:b,c',
        '__subkeyspaceitem@0__:h\na hset',
        '__subkeyspaceitem@0__:h\nb,c hset',
        '__subkeyspaceevent@0__:hset|h 1:a,3:b,c',
      );
    });

    it('names only the fields that have changed', async () => {
      await want('hS');
      for (const [lines, ...payloads] of [
        ['HSETNX h a 1; HINCRBY h n 1', 'hincrby|1:n'],
        ['HDEL h n none n', 'hdel|1:n'],
        ['HGETDEL h FIELDS 2 none b,c', 'hdel|3:b,c'],
        ['HSETEX h FIELDS 1 x 1 EX 100', 'hset|1:x', 'hexpire|1:x'],
        ['HEXPIRE h 100 NX FIELDS 2 a x', 'hexpire|1:a'],
        ['HGETEX h FIELDS 2 none a PERSIST', 'hpersist|1:a'],
        ["EVAL redis.call('hpersist',KEYS[1],'fields',2,'a','x') 1 h", 'hpersist|1:x'],
        ['HPEXPIRE h 1 FIELDS 1 x', 'hexpire|1:x', 'hexpired|1:x'],
        ['HPEXPIRE h 1 FIELDS 1 a', 'hexpire|1:a', 'hexpired|1:a'],
      ] as const)
        await expectEvents(lines, ...payloads.map((payload) => `__subkeyspace@0__:h ${payload}`));
    });

    it('names the fields of a large hash that expires as a whole', async () => {
      const list = MANY.map((field) => `10:${field}`).join();
      await expectEvents(
        `HSETEX large PX 50 FIELDS ${MANY.length} ${MANY.join(' a-value ')} a-value`,
        ...['hset', 'hexpire', 'hexpired'].map((event) => `__subkeyspace@0__:large ${event}|${list}`),
      );
    });

    it('has the fields of INFO, and CLUSTER KEYSLOT in a script', async () => {
      if (partitions === 1) await ask('FT.CREATE i SCHEMA t TEXT');
      expect(await ask('INFO search')).to.include(`search_number_of_indexes:${partitions === 1 ? 1 : 0}`);
      expect(await ask('INFO'))
        .to.match(/^master_replid:(?!0{8})[\da-f]{40}\r$/m)
        .and.match(/^total_reads_processed:[1-9]/m);
      expect(await client.eval("return redis.call('cluster', 'keyslot', KEYS[1])", 1, 'a')).to.equal(15_495);
    });

    it("has the modules' settings, and takes rules for commands that it lacks", async () => {
      expect(await ask('CONFIG SET bf-error-rate 0.010 search-gc-scan-size 5')).to.equal('OK');
      expect(await ask('CONFIG GET ts-retention-policy search-gc-*')).to.equal(
        'search-gc-scan-size 5 ts-retention-policy 0',
      );
      expect(await ask('CONFIG SET ts-retention-policy 5')).to.include('give each series its RETENTION');
      expect(await ask('ACL SETUSER u +@all -trimslots -vadd -arset')).to.equal('OK');
      expect(await ask('ACL SETUSER u -hotkey')).to.include('Unknown command');
    });
  });
