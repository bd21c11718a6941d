import { expect } from 'chai';

import { MIB, withMemory } from '../../../support/fakes/hand-memory.ts';
import { changedByAll } from '../../../../src/redis/acl/rules.ts';
import { NO_RULES, userWith } from '../../../../src/redis/acl/user.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';
import { documents, SearchingSlave } from '../search/searching-slave.ts';
import { fingerprintOf } from '../../../../src/slave/quarantine/fingerprints.ts';
import { ScriptCache } from '../../../../src/redis/frontend/scripting/script-cache.ts';
import { GatewayCommands } from '../../../../src/gateway/commands/gateway-commands.ts';
import { decodeReply } from '../../../../src/redis/resp/decoder.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { OVER_LIMIT } from '../../../../src/redis/search/index/index-manager.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

const CREATE = 'FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC';
const COUNT = 'FT.SEARCH i * LIMIT 0 0';

function indexed(count: number, options?: ConstructorParameters<typeof SearchingSlave>[0]): SearchingSlave {
  const slave = new SearchingSlave(options);
  slave.say(CREATE, ...documents(count), COUNT);
  return slave;
}

describe('a search', () => {
  it('finds the writes before it in a pipeline, and none behind it', () => {
    const heard = new SearchingSlave().say(
      ...documents(30),
      CREATE,
      COUNT,
      'DEL d:1 d:2 d:3',
      COUNT,
      'DEL d:4',
    );
    expect(heard.slice(-4)).to.deep.equal(['*1 :30', ':3', '*1 :27', ':1']);
  });

  for (const recordBytes of [4_096, 0])
    it(`shows the documents of its beginning, with records of ${recordBytes} bytes`, () => {
      const slave = indexed(200, { recordBytes });
      const query = 'FT.AGGREGATE i * LOAD *';
      const before = slave.say(query);
      const client = slave.client();
      expect(client.say(query)).to.deep.equal([]);
      slave.write('HSET d:199 n -1', 'DEL d:198', 'HSET d:new n 1');
      slave.slave.bench.feed({ kind: 'checkpoint', partitions: [0] });
      slave.turn();
      slave.write('DEL d:197', 'FLUSHALL');
      expect([slave.state.search.jobs.size, slave.hear(client, 1)]).to.deep.equal([1, before]);
      expect(slave.state.search.pool.bytes).to.equal(0);
    });

  for (const query of [
    'SEARCH i * LIMIT 0 30',
    'SEARCH i * SORTBY t LIMIT 0 1',
    'SEARCH i * SCORER HAMMING LIMIT 0 1',
    'AGGREGATE i * LOAD 1 t GROUPBY 1 @t',
  ])
    it(`can pause after each document that FT.${query} reads`, () => {
      const slave = new SearchingSlave({ sliceSteps: 25 });
      slave.say(`${CREATE} t TAG`, ...documents(30), COUNT);
      expect([slave.client().say(`FT.${query}`), slave.state.search.jobs.size]).to.deep.equal([[], 1]);
    });

  it('gives no reply that a gateway would reject', () => {
    const slave = indexed(1, { sliceSteps: Infinity });
    const name = 'a'.repeat(70_000);
    const nesting = ' GROUPBY 0 REDUCE RANDOM_SAMPLE 2 @n 1 AS n'.repeat(160);
    expect(slave.say(`FT.AGGREGATE i *${nesting}`)[0]).to.match(/^-LIMIT .*GROUPBY/);
    expect(slave.say(`FT.CREATE j SCHEMA ${name} TAG`, 'FT.INFO j')[1]).to.include(` ${name} `);
  });

  it('is charged for a large hash before it lists the fields', () => {
    const slave = indexed(1, { sliceSteps: Infinity });
    slave.write(`HSET d:0 ${Array.from({ length: 2_000 }, (_, n) => `f${n} 1`).join(' ')}`);
    slave.state.search.pool.bytesMax = 1_000_000;
    expect(slave.say('FT.SEARCH i *', 'FT.SEARCH i * RETURN 1 n').join()).to.match(
      /^-LIMIT .*memory.*,\*3 :1 d:0/,
    );
  });

  it('is charged for what HIGHLIGHT and FT.MGET hold while they pause', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity });
    const fields = Array.from({ length: 100 }, (_, n) => `f${n} 1`).join(' ');
    slave.say(
      'FT.CREATE i SCHEMA t TEXT',
      `HSET d t hello u ${'x'.repeat(600_000)}`,
      `HSET k ${fields}`,
      COUNT,
    );
    slave.state.search.pool.bytesMax = 1_000_000;
    for (const query of ['FT.SEARCH i hello HIGHLIGHT', `FT.MGET i${' k'.repeat(100)}`])
      expect(slave.say(query)[0]).to.match(/^-LIMIT .*memory/);
  });

  it('fails when the heap is full, whatever it was charged, and frees its memory', () => {
    const slave = indexed(200);
    const client = slave.client();
    client.say('FT.AGGREGATE i * LOAD *');
    slave.slave.bench.lookMs = 10;
    withMemory((memory) => {
      memory.liveHeapBytes = 400 * MIB;
      expect(slave.hear(client, 1)[0]).to.match(/^-LIMIT .*holds the memory/);
    });
    expect(slave.state.search.pool.bytes).to.equal(0);
  });

  it('copies a long sort key only once', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity });
    const values = ['a', 'z'.repeat(5_000), ...Array.from({ length: 300 }, (_, n) => `b${100 + n}`), '0'];
    slave.say(
      'FT.CREATE i SCHEMA t TAG SORTABLE',
      COUNT,
      ...values.map((t, n) => `HSET d:${n} t ${t}`),
      COUNT,
    );
    const { fields } = slave.indexNamed('i').segment;
    const read = fields.sortValueOf.bind(fields);
    const rows: number[] = [];
    fields.sortValueOf = (field, row) => {
      rows.push(row);
      return read(field, row);
    };
    expect(slave.say('FT.SEARCH i * SORTBY t DESC NOCONTENT LIMIT 0 2')).to.deep.equal(['*3 :303 d:1 d:301']);
    expect(rows.filter((row) => row === 1)).to.have.length(1);
  });

  it('leaves nothing behind when its client has gone', () => {
    const slave = indexed(200);
    const { jobs, pool } = slave.state.search;
    const client = slave.client();
    client.say('FT.AGGREGATE i * LOAD *');
    client.leave();
    expect(jobs.size).to.equal(1);
    slave.slave.bench.realClock = () => 1e9;
    slave.turn();
    expect([jobs.size, pool.bytes]).to.deep.equal([0, 0]);
  });

  it('waits for its turn among more long queries than can be paused', () => {
    const slave = indexed(100);
    const query = 'FT.SEARCH i * LIMIT 0 100';
    const clients = Array.from({ length: 40 }, () => slave.client());
    for (const client of clients) client.say(query);
    expect(slave.state.search.jobs.size).to.equal(32);
    const { uses } = slave.indexNamed('i');
    const gateway = slave.client();
    gateway.say(`PIAZZA READER ${FOR_PROTOCOL}`);
    const step = ['FT.SEARCH', '\0step a queued', 'i', '*'].map((word) => Buffer.from(word));
    expect(gateway.sayArgs(step)).to.deep.equal(['+STEP wait queued']);
    expect(slave.indexNamed('i').uses, 'queued queries do not begin again').to.equal(uses);
    expect([...new Set(clients.flatMap((client) => slave.hear(client, 1)))]).to.deep.equal(slave.say(query));
  });

  it('fails at its TIMEOUT, and shows no part of its results', () => {
    const slave = indexed(200);
    slave.slave.bench.lookMs = 1;
    expect(slave.say('FT.AGGREGATE i * LOAD * TIMEOUT 2')).to.deep.equal(['-Timeout limit was reached']);
  });

  it('counts its pauses towards its TIMEOUT', () => {
    const slave = indexed(200);
    const client = slave.client();
    client.say('FT.AGGREGATE i * LOAD * TIMEOUT 100');
    const later = slave.state.search.clock() + 101;
    slave.slave.bench.realClock = () => later;
    expect(slave.hear(client, 1)).to.deep.equal(['-Timeout limit was reached']);
  });

  it('has one fingerprint for the quarantine in all its attempts', () => {
    const [first, second, other] = [
      ['a', '*'],
      ['b', '*'],
      ['a', 'x'],
    ].map(([token, query]) =>
      fingerprintOf(
        ['FT.SEARCH', `\0step ${token} `, 'i', query].map((word) => Buffer.from(word)),
        new ScriptCache(),
      ),
    );
    expect(first).to.equal(second).and.not.equal(other);
  });

  it('sees the writes of its transaction, and nobody sees those of a script that was undone', () => {
    const slave = indexed(2);
    const query = 'FT.SEARCH i * NOCONTENT SORTBY n';
    const script = "redis.call('HSET','d:8','n',8);redis.call('FT.SEARCH','i','*');error('undone')";
    expect(slave.say('MULTI', 'DEL d:0', 'HSET d:7 n 7', query, 'EXEC').at(-1)).to.equal(
      '*3 :1 :1 *3 :2 d:1 d:7',
    );
    expect(slave.say(`EVAL ${script} 0`, query).join()).to.match(/^-.*undone.*,\*3 :2 d:1 d:7$/);
  });

  it('can use an index that its transaction has created', () => {
    const slave = new SearchingSlave();
    expect(slave.say(...documents(3), 'MULTI', CREATE, 'DEL d:0', COUNT, 'EXEC').at(-1)).to.equal(
      '*3 +OK :1 *1 :2',
    );
    slave.turn();
    expect(slave.state.search.pool.bytes).to.equal(0);
  });

  for (const expire of ['PEXPIRE d:0 50', 'HPEXPIRE d:0 50 FIELDS 1 n'])
    it(`omits what has expired once the log has that time, after ${expire}`, () => {
      const slave = indexed(2, { sliceSteps: Infinity });
      const { table } = slave.state.replicas[0];
      slave.write('HSET d:0 other 1', expire);
      const expiresAt = table.stamp + 50;
      slave.slave.bench.now += 60;
      expect(slave.slave.say('FT.SEARCH i @n:[0\t9] LIMIT 0 0')).to.deep.equal(['*1 :1']);
      expect(table.stamp).to.be.at.least(expiresAt);
    });

  it('says what to do in a ring', () => {
    expect(new SlaveDispatcher({ partitions: 4 }).say(COUNT)[0]).to.include('send it to the gateway');
  });
});

describe('a cursor', () => {
  const opened = (slave: SearchingSlave): string =>
    slave.say('FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 2')[0].split(':').at(-1);

  it('gives the rows of one moment, and is gone after the last', () => {
    const slave = indexed(3);
    const read = `FT.CURSOR READ i ${opened(slave)}`;
    expect(slave.say('DEL d:2', read, read).join()).to.match(/^:1,.* n 2 :0,-Cursor not found$/);
    expect(slave.state.search.pool.bytes).to.equal(0);
  });

  it('skips no page for a read that was abandoned, and gives two readers different pages', () => {
    const slave = indexed(2_500);
    const id = slave.say('FT.AGGREGATE i * LOAD 1 n WITHCURSOR COUNT 1')[0].split(':').at(-1);
    const [gone, ...readers] = [slave.client(), slave.client(), slave.client()];
    expect(gone.say(`FT.CURSOR READ i ${id} COUNT 1000`)).to.deep.equal([]);
    gone.leave();
    for (const reader of readers) reader.say(`FT.CURSOR READ i ${id}`);
    expect(readers.map((reader) => / n (\d+)/.exec(slave.hear(reader, 1)[0])[1])).to.have.members([
      '1',
      '1001',
    ]);
  });

  it('gives the same page to a read that a gateway repeats', () => {
    const slave = indexed(9, { sliceSteps: Infinity });
    const id = opened(slave);
    const gateway = slave.client();
    gateway.say(`PIAZZA READER ${FOR_PROTOCOL}`);
    const read = (token: string): string =>
      gateway.sayArgs(['FT.CURSOR', `\0step ${token} `, 'READ', 'i', id].map((word) => Buffer.from(word)))[0];
    expect(['a', 'b', 'a', 'c'].map((token) => /n \$1 (\d)/.exec(read(token))[1])).to.deep.equal([
      '2',
      '4',
      '2',
      '6',
    ]);
    const page = read('c');
    slave.say(`FT.CURSOR READ i ${id} COUNT 1`);
    expect(read('c')).to.equal(page);
  });
});

describe('FT.DROPINDEX DD', () => {
  it('deletes the documents in batches, and the definition last', () => {
    const slave = indexed(2_100, { sliceSteps: Infinity });
    const client = slave.client();
    slave.write('SET d:text 1', 'HSET d:failed n x', 'FT.ALIASADD a i');
    client.say('FT.DROPINDEX a DD');
    slave.write();
    expect(slave.slave.say(COUNT)).to.deep.equal(['*1 :52']);
    expect([...slave.hear(client, 1), ...slave.say('DBSIZE', 'FT._CATALOG')]).to.deep.equal([
      '+OK',
      ':2',
      '*0',
    ]);
  });

  it('deletes nothing for a client of another database', () => {
    const slave = indexed(3);
    expect(slave.say('SELECT 1', 'FT.DROPINDEX i DD', 'FT.DROP i', 'SELECT 0', 'DBSIZE').join()).to.match(
      /^\+OK(,-ERR [^,]* in database 0[^,]*){2},\+OK,:3$/,
    );
  });

  it('spares the documents that SWAPDB brings', () => {
    const slave = indexed(2_100, { sliceSteps: Infinity });
    const client = slave.client();
    slave.say('SELECT 1', 'HSET d:other n 1');
    client.say('FT.DROPINDEX i DD');
    slave.write('SWAPDB 0 1');
    expect([...slave.hear(client, 1), ...slave.say('EXISTS d:other')].join()).to.match(
      /^-ERR .* swapped.*,:1$/,
    );
  });

  it('says that some documents are gone if a later batch fails', () => {
    const slave = indexed(2_100, { sliceSteps: Infinity });
    const client = slave.client();
    client.say('FT.DROPINDEX i DD');
    slave.write();
    slave.indexNamed('i').unloaded = OVER_LIMIT;
    expect(slave.hear(client, 1)[0]).to.match(/^-ERR only some of the documents were deleted.*LIMIT/);
  });

  it('deletes nothing after its user is deleted', () => {
    const slave = indexed(2_100, { sliceSteps: Infinity });
    const client = slave.client();
    client.say('FT.DROPINDEX i DD');
    client.connection.suspended.interrupt('user-deleted');
    expect([...slave.hear(client, 1), ...slave.say('DBSIZE')].join()).to.match(
      /^-ERR only some .*NOPERM.*,:52$/,
    );
  });

  it('deletes nothing during CLIENT PAUSE', () => {
    const slave = indexed(2_100, { sliceSteps: Infinity });
    const client = slave.client();
    client.say('FT.DROPINDEX i DD');
    slave.write('CLIENT PAUSE 1000 WRITE');
    for (let turn = 0; turn < 5; turn += 1) slave.turn();
    expect([...slave.say('DBSIZE'), ...slave.hear(client, 1)]).to.deep.equal([':52', '+OK']);
  });

  it('spares another index that its alias has come to mean', () => {
    const slave = indexed(2_100, { sliceSteps: Infinity });
    const client = slave.client();
    slave.write('FT.ALIASADD a i', 'FT.CREATE j PREFIX 1 e: SCHEMA n NUMERIC', 'HSET e:1 n 1');
    client.say('FT.DROPINDEX a DD');
    slave.write('FT.ALIASUPDATE a j');
    expect([...slave.hear(client, 1), ...slave.say('EXISTS e:1')].join()).to.match(
      /^-ERR the index was changed.*,:1$/,
    );
  });
});

describe('the right to an index', () => {
  function isAllowed(rules: string, line: string): boolean {
    const slave = indexed(1);
    const client = slave.client();
    client.connection.user = userWith('u', changedByAll(NO_RULES, rules.split(' '), {}));
    return !slave.sayAs(client, line)[0].includes('NOPERM');
  }

  it('covers its synonyms, and a dictionary needs the right to the keys that begin with its name', () => {
    const reads = ['FT.SYNDUMP i', 'FT.SPELLCHECK i x', 'FT.DICTDUMP d:words'];
    const writes = ['FT.SYNUPDATE i 1 a b', 'FT.DICTADD d:words a', 'FT.DICTDEL d:words a'];
    const lines = [...reads, ...writes, 'FT.DICTDUMP words', 'FT.SPELLCHECK i x TERMS INCLUDE words'];
    const allowedBy = (keys: string): string[] => lines.filter((line) => isAllowed(`+@all ${keys}`, line));
    expect(['~e:*', '%R~d:*', '~d:*'].map(allowedBy)).to.deep.equal([[], reads, [...reads, ...writes]]);
  });

  it('needs a pattern for all keys under its prefixes', () => {
    const patterns = [
      '~*',
      '~d*',
      '~d:*',
      '%R~?:*',
      '~d:',
      '~d:0*',
      '~d:\\*',
      '~d[:*',
      '%W~*',
      '~* db=1',
      '~x (~* +get)',
    ];
    expect(patterns.filter((one) => isAllowed(`+@all ${one}`, COUNT))).to.deep.equal(patterns.slice(0, 4));
  });

  for (const line of [
    COUNT,
    `PIAZZA TRACE ${COUNT}`,
    'PIAZZA ONCE 0123456789abcdef 1 9999999999999 FT.DROPINDEX i DD',
  ])
    it(`is checked behind a gateway, which names the user of ${line}`, () => {
      const sent: string[] = [];
      const feed = ({ commands = [] }) =>
        sent.push(...commands.map(({ bytes }) => decodeReply(bytes).join(' ')));
      const { dispatcher } = new GatewayCommands(
        { changes: {}, feed },
        { ...dispatcherOptionsOf(new HandClock()), partitions: 1 },
      );
      const client = new DispatcherClient(dispatcher, { id: 1 });
      client.connection.user = userWith('u', changedByAll(NO_RULES, ['+@all', '~x*'], {}));
      client.say(line);
      expect(sent.join()).to.match(/^PIAZZA AS u /);
    });

  it('is needed for an alias of the same name', () => {
    const script = (alias: string): string =>
      `EVAL redis.call('FT.CREATE','j','PREFIX',1,'x','SCHEMA','n','TAG');redis.call('FT.ALIASADD','${alias}','j') 0`;
    expect(['a', 'i'].filter((alias) => isAllowed('+@all ~x*', script(alias)))).to.deep.equal(['a']);
  });

  it('holds in scripts, and changes need the right to write', () => {
    const changes = [
      'FT.DROPINDEX i DD',
      'FT.ALIASADD a i',
      'FT.ALTER i SCHEMA ADD m TAG',
      'FT.CREATE j SCHEMA n TAG',
      'FT.CONFIG SET MAXSEARCHRESULTS 0',
    ];
    expect(changes.filter((line) => isAllowed('+@all %R~*', line))).to.deep.equal([]);
    expect(isAllowed('+@all ~x*', "EVAL return(redis.call('FT.SEARCH','i','*')) 0")).to.equal(false);
  });
});
