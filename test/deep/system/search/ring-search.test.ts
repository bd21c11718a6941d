/** Search at a ring's gateway, beside one Redis. `SEARCH_SEED` and `SEARCH_QUERIES` choose other and more queries. */
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';
import { createClient } from 'redis-4';

import { prng } from '../../../../src/common/util/prng.ts';
import { indexRowsOf } from '../../../../src/status/text/indexes-text.ts';
import { agentJob, ordersJob, retrievalJob } from '../../../support/clients/search-jobs.ts';
import { LONG_PAUSE } from '../../../support/moving/trial.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { Program, until } from '../../../support/processes/program.ts';
import { type Command, EXPANSIONS_MAX, RandomSearches } from '../../../support/random-searches.ts';

const SEED = Number(process.env['SEARCH_SEED'] ?? 1);
const QUERIES = Number(process.env['SEARCH_QUERIES'] ?? 100);
const DOCUMENTS = 300;

const send = (redis: Redis, [name, ...args]: Command): Promise<unknown> =>
  redis.call(String(name), ...args).catch((error: Error) => `error: ${error.message}`);

const textOf = (reply: unknown): string =>
  JSON.stringify(reply).replace(/"execution_time"[,:]"?[\d.e-]+/, '');

describe('search in a ring', () => {
  const clients: Redis[] = [];
  const generators = [false, true].map(
    (isJson) => new RandomSearches(prng(SEED), isJson ? 'j' : 'h', isJson),
  );
  let cluster: ClusterProcesses, single: PiazzaServer, ring: Redis;

  function connect(
    { host = HOST, port }: { host?: string; port: number },
    options: { protocol?: 2 | 3; username?: string; password?: string } = {},
  ): Redis {
    return clients[clients.push(new Redis({ host, port, protocol: 2, ...options })) - 1];
  }

  const say = (line: string, redis = ring): Promise<unknown> => send(redis, line.split(' '));

  /** One Redis gets the documents in the order of their keys, so its ties are those of a ring. */
  async function fill(redis: Redis, commands: readonly Command[]): Promise<void> {
    await say(`FT.CONFIG SET MAXPREFIXEXPANSIONS ${EXPANSIONS_MAX}`, redis);
    const replies = await Promise.all(commands.map((command) => send(redis, command)));
    expect(replies.join()).not.to.include('error');
  }

  async function expectEqualAnswers(count: number): Promise<void> {
    for (const protocol of [2, 3] as const) {
      const [one, other] = [connect(single, { protocol }), connect(cluster.ports, { protocol })];
      for (let left = count; left > 0; left -= 1) {
        const query = generators[left % 2].query();
        const [wanted, found] = await Promise.all([send(one, query), send(other, query)]);
        expect(textOf(found), query.map((arg) => (typeof arg === 'string' ? arg : '…')).join(' ')).to.equal(
          textOf(wanted),
        );
      }
    }
  }

  async function client(...args: readonly string[]): Promise<void> {
    const program = new Program('piazza-client', ['--connect', `${HOST}:${cluster.ports.port}`, ...args]);
    expect((await program.ended).status, program.tail).to.equal(0);
  }

  before(async () => {
    [cluster, [single]] = await Promise.all([
      ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '16', '--allow-flush', 'yes'] }),
      startPiazzaServers(1),
    ]);
    ring = connect(cluster.ports);
    const commands = generators.flatMap((generator) => [
      generator.definition,
      ...Array.from({ length: DOCUMENTS }, (_, number) => generator.document(number)),
    ]);
    await Promise.all([ring, connect(single)].map((redis) => fill(redis, commands)));
  });

  after(async () => {
    for (const redis of clients) redis.disconnect();
    await Promise.all([cluster?.end(), single && removeAll([single])]);
  });

  it('answers seeded queries as one Redis does', () => expectEqualAnswers(QUERIES));

  it('counts each document once in the status', async () => {
    const [{ definition }] = generators;
    const [total] = (await say(`FT.SEARCH ${String(definition[1])} * LIMIT 0 0`)) as number[];
    await until('the status has all documents', async () => {
      const rows = indexRowsOf(JSON.parse(String(await say('PIAZZA STATUS'))));
      return rows.find(({ index }) => index.name === definition[1])?.index.documents === total;
    });
  });

  it('answers as one Redis does while a slave dies and another joins, and LangGraph, Redis OM and LangChain see no error', async () => {
    const library = await createClient({ url: `redis://${HOST}:${cluster.ports.port}` }).connect();
    const jobs = await Promise.all([agentJob, ordersJob, retrievalJob].map((jobOf) => jobOf(library)));
    const [victim] = cluster.ids;
    const events = [() => cluster.kill(victim), () => cluster.addSlave(), () => cluster.startSlave(victim)];
    try {
      for (const [round, event] of events.entries()) {
        await Promise.all([event(), ...jobs.map((job) => job(2 * round))]);
        await Promise.all([expectEqualAnswers(QUERIES / 5), ...jobs.map((job) => job(2 * round + 1))]);
      }
    } finally {
      await library.disconnect();
    }
  });

  it('has the synonyms, sounds and corrections of one Redis', async () => {
    const texts = ['john car', 'jon auto', 'joan cart', '我们喜欢北京', 'card car', 'care'];
    const filling = [
      'FT.CREATE w PREFIX 1 w: LANGUAGE_FIELD l SCHEMA t TEXT PHONETIC dm:en'.split(' '),
      ...texts.map((text, at) => ['HSET', `w:${at}`, 't', text, 'l', at === 3 ? 'chinese' : 'english']),
      'FT.SEARCH w auto'.split(' '),
      'FT.SYNUPDATE w 1 car auto'.split(' '),
      'FT.DICTADD slang carp carz'.split(' '),
    ];
    await Promise.all([ring, connect(single)].map((redis) => fill(redis, filling)));
    for (const protocol of [2, 3] as const) {
      const pair = [connect(single, { protocol }), connect(cluster.ports, { protocol })];
      for (const line of [
        'FT.SEARCH w auto|jon WITHSCORES SCORER BM25STD HIGHLIGHT',
        'FT.SEARCH w 北京喜欢 LANGUAGE chinese WITHSCORES',
        'FT.SPELLCHECK w carx|auto|carz|jonn TERMS INCLUDE slang',
        'FT.SPELLCHECK w carx|carz TERMS EXCLUDE slang',
        'FT.SYNDUMP w',
        'FT.DICTDUMP slang',
      ]) {
        const [wanted, found] = (await Promise.all(pair.map((redis) => say(line, redis)))).map(textOf);
        expect(found, line)
          .to.equal(wanted)
          .and.match(/car|w:3/)
          .and.not.include('error');
      }
    }
  });

  it('answers as one Redis does after a backup, a flush and a restore', async () => {
    const file = join(cluster.dir, 'all.rdb');
    await client('backup', file);
    expect([await say('FLUSHALL'), await say('FT._LIST')]).to.deep.equal(['OK', []]);
    await client('restore', file);
    await expectEqualAnswers(QUERIES / 5);
  });

  it('does so after one Redis has moved into the ring, with a change on the way', async () => {
    await say('FLUSHALL');
    const moving = [
      '--connect',
      `${single.host}:${single.port}`,
      'move-out',
      '--dir',
      join(cluster.dir, 'spool'),
    ];
    const mover = new Program('piazza-client', [...moving, '--to', `redis://${HOST}:${cluster.ports.port}`]);
    try {
      await mover.line('caught up');
      await say('FT.ALIASADD moved h', connect(single));
      const cutOver = new Program('piazza-client', [...moving, '--cut-over', ...LONG_PAUSE]);
      expect((await cutOver.ended).status, cutOver.tail).to.equal(0);
    } finally {
      await mover.kill();
    }
    expect(await say('FT.SEARCH moved * LIMIT 0 0')).to.deep.equal([DOCUMENTS]);
    expect(await say('FT.DICTDUMP slang')).to.deep.equal(['carp', 'carz']);
    expect(await say('FT.SYNDUMP w')).to.deep.equal(['car', ['1'], 'auto', ['1']]);
    await expectEqualAnswers(QUERIES / 5);
  });

  it('takes its commands from piazza-client', async () => {
    await client('FT.CREATE', 'c', 'PREFIX', '1', 'c:', 'SCHEMA', 'n', 'NUMERIC');
    await client('HSET', 'c:1', 'n', '1');
    await client('FT.SEARCH', 'c', '*');
    await client('FT.DROPINDEX', 'c', 'DD');
    expect(await say('KEYS c:*')).to.deep.equal([]);
  });

  it('counts each document and each failure once, and gives all rows through a cursor', async () => {
    await say('HSET h:bad n text');
    const info = (await say('FT.INFO h')) as unknown[];
    const counts = ['num_docs', 'hash_indexing_failures'].map((name) => info[info.indexOf(name) + 1]);
    expect(counts).to.deep.equal([DOCUMENTS, 1]);
    const names = new Set<string>();
    for (let line = 'FT.AGGREGATE h * LOAD 1 @name WITHCURSOR COUNT 70'; !line.endsWith(' 0');) {
      const [[, ...rows], cursor] = (await say(line)) as [string[][], number];
      for (const [, name] of rows) names.add(name);
      line = `FT.CURSOR READ h ${cursor}`;
    }
    expect(names.size).to.equal(DOCUMENTS);
  });

  it('fails while a document has more indexed values than an index takes', async () => {
    await say('FT.CREATE large PREFIX 1 large: SCHEMA t TEXT');
    await say('HSET large:1 t tea');
    await say(`HSET large:2 t ${'a'.repeat(17 << 20)}`);
    expect(String(await say('FT.SEARCH large tea'))).to.match(/LIMIT .* the document "large:2"/);
    expect(String(await say('FT.INFO large'))).to.include('large:2');
    await say('DEL large:2');
    expect(await say('FT.SEARCH large tea NOCONTENT')).to.deep.equal([1, 'large:1']);
    await say('FT.DROPINDEX large DD');
  });

  it('finds the writes before it in a pipeline, and none behind it', async () => {
    const writes = Array.from({ length: 40 }, (_, at) => `HSET p:${at} n ${at}`);
    const count = 'FT.SEARCH other * LIMIT 0 0';
    const lines = [
      'FT.CREATE p PREFIX 1 p: SCHEMA n NUMERIC',
      'FT.ALIASADD other p',
      ...writes,
      count,
      'DEL p:1',
      'FT.DEL p p:2',
      count,
    ];
    const replies = await Promise.all(lines.map((line) => say(line)));
    expect(replies.slice(-4)).to.deep.equal([[40], 1, 1, [38]]);
  });

  it('adds documents with FT.ADD, for a user who has no other command', async () => {
    await say('FT.CREATE a PREFIX 1 a: SCHEMA count AS n NUMERIC');
    await say('ACL SETUSER adder on >secret ~a:* +ft.add +info');
    const adder = connect(cluster.ports, { username: 'adder', password: 'secret' });
    const lines = [
      ...Array.from({ length: 8 }, (_, at) => `FT.ADD a a:${at} 0.5 PAYLOAD p${at} FIELDS count ${at}`),
      'FT.ADD a a:1 1 FIELDS count 9',
      'FT.ADD a a:1 1 REPLACE IF @n>1 FIELDS count 9',
      'FT.ADD a a:2 1 REPLACE PARTIAL IF @n>1 FIELDS count 10',
    ];
    const replies = await Promise.all(lines.map((line) => say(line, adder)));
    expect(replies.slice(7)).to.deep.equal(['OK', 'error: Document already exists', 'NOADD', 'OK']);
    expect(await say('FT.ADD a other 1 FIELDS count 1', adder)).to.include('NOPERM');
    await say('ACL SETUSER other on >secret ~* +@all -ft.add');
    const other = connect(cluster.ports, { username: 'other', password: 'secret' });
    expect(await say('FT._ADDHASH a:1 0 1 REPLACE FIELDS count 0', other)).to.include('NOPERM');
    expect(await say('FT.SEARCH a @n:[9,10] WITHPAYLOADS')).to.deep.equal([1, 'a:2', 'p2', ['count', '10']]);
    expect(await say('FT.EXPLAIN a *')).to.equal('<WILDCARD>\n');
  });

  it('has suggestions as ordinary keys, also in transactions and scripts', async () => {
    const names = ['s:1', 's:2', 's:3', 's:4'];
    await ring.multi(names.map((name) => ['call', 'FT.SUGADD', name, 'Shirt', '2'])).exec();
    for (const name of names)
      expect(await ring.eval('return redis.call("FT.SUGGET", KEYS[1], "sh")', 1, name)).to.deep.equal([
        'Shirt',
      ]);
  });

  it('drops an index with all its documents, and spares other keys', async () => {
    await say('FT.CREATE d PREFIX 1 d: FILTER @n>=0 SCHEMA n NUMERIC');
    await Promise.all(Array.from({ length: 9_000 }, (_, at) => say(`HSET d:${at} n ${at - 1}`)));
    await say('SET d:text x');
    expect(await say('FT.DROPINDEX d DD')).to.equal('OK');
    expect(await say('KEYS d:*')).to.have.members(['d:0', 'd:text']);
    expect(await say('FT.SEARCH d *')).to.include('no such index');
  });

  it('needs the right to the keys of the index', async () => {
    await say('ACL SETUSER reader on >secret %R~h:* +@all');
    const reader = connect(cluster.ports, { username: 'reader', password: 'secret' });
    expect(await say('FT.SEARCH h * LIMIT 0 0', reader)).to.deep.equal([DOCUMENTS]);
    for (const line of [
      'FT.SEARCH j *',
      'FT.DROPINDEX h DD',
      'FT.DROPINDEX h',
      'FT.CREATE mine SCHEMA t TAG',
    ])
      expect(await say(line, reader), line).to.include('NOPERM');
  });

  it('stops a drop whose user loses the right to the keys', async () => {
    await say('ACL SETUSER dropper on >secret ~* +@all');
    const dropper = connect(cluster.ports, { username: 'dropper', password: 'secret' });
    await Promise.all([say('PING', dropper), say('FT.CREATE k PREFIX 1 k: SCHEMA n NUMERIC')]);
    await Promise.all(Array.from({ length: 30_000 }, (_, at) => say(`HSET k:${at} n 1`)));
    const dropping = say('FT.DROPINDEX k DD', dropper);
    await say('ACL SETUSER dropper resetkeys');
    expect(await dropping).to.include('NOPERM');
    expect(((await say('FT.SEARCH k * LIMIT 0 0')) as number[])[0]).to.be.above(0);
  });

  it('is refused in a script, and at a slave', async () => {
    expect(await say("EVAL return(redis.call('FT.SEARCH','h','*')) 0")).to.include(
      'not supported in transactions',
    );
    expect(await say('FT.SEARCH h *', connect(cluster.location(cluster.ids[1])))).to.include(
      'send it to the gateway',
    );
  });

  it('builds an index at all slaves before its first search, and frees it after a drop', async () => {
    const slavesWith = async (name: string): Promise<number> =>
      (await cluster.status()).slaves.filter(({ indexes }) =>
        indexes?.listed.some((index) => index.name === name),
      ).length;
    await say('FT.CREATE unused SCHEMA t TAG');
    await until('all slaves have the index', async () => (await slavesWith('unused')) === cluster.ids.length);
    await say('FT.DROPINDEX unused');
    await until('no slave has the index', async () => (await slavesWith('unused')) === 0);
  });
});
