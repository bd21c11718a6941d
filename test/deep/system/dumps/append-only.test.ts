/** The append-only files of a Redis in the directory of `piazza-server`. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { Crc64 } from '../../../../src/redis/rdb/crc64.ts';
import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';
import { askOnce } from '../../../support/clients/asking.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const logged = (...lines: readonly string[]): Buffer =>
  Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));

const LIBRARY = "#!lua name=l\nredis.register_function('f', function() return 7 end)";

function base(): Buffer {
  const writer = new DumpWriter();
  const records = ['kept', 'gone'].map((name) => ({
    key: Buffer.from(name),
    value: Buffer.from('1'),
    expiresAtMs: 5,
  }));
  return Buffer.concat([
    writer.begin({ 'aof-base': '1' }, [Buffer.from(LIBRARY)]),
    writer.records(records),
    writer.end(),
  ]);
}

/** The release candidates of Redis 7.0 have logged libraries in these forms, which later versions pass over. */
function earlyFunctions(): Buffer {
  const body = Buffer.from('\xf6\x01e\x03LUA\x00\x04code\x0a\x00', 'latin1');
  const payload = Buffer.concat([body, new Crc64().update(body).bytes]);
  return Buffer.concat([
    encodeCommand(['FUNCTION', 'RESTORE', payload]),
    logged('FUNCTION LOAD LUA early code'),
  ]);
}

const COMMANDS = Buffer.concat([
  earlyFunctions(),
  logged(
    'INCR kept',
    'PERSIST kept',
    'INCR gone',
    'LPUSH kept wrong',
    'SELECT 1',
    'SET moved 1',
    'SET flushed 1',
    'MOVE moved 2',
  ),
  Buffer.from('#TS:1700000000\r\n'),
  logged(
    'FLUSHDB',
    'SWAPDB 2 1',
    'MULTI',
    "EVAL redis.call('incr','moved') 0",
    'XADD s MAXLEN = 5 LIMIT 9 1-1 a b',
    'EXEC',
  ),
]);

const CUT = logged('MULTI', 'SET unfinished 1', 'SET cut 1').subarray(0, -3);

async function contentsAt({ host, port }: PiazzaServer): Promise<string> {
  const ask = (...commands: readonly string[]): Promise<string> => askOnce({ host, port }, ...commands);
  const replies = [
    ask('MGET kept gone unfinished'),
    ask('FCALL f 0'),
    ask('SELECT 1', 'MGET moved flushed unfinished'),
    ask('SELECT 1', 'XLEN s'),
  ];
  return (await Promise.all(replies)).join(' | ');
}

const CONTENTS = '*3 $1 2 $-1 $-1 | :7 | *3 $1 2 $-1 $-1 | :1';

describe('the append-only files of a Redis', () => {
  let servers: readonly PiazzaServer[] = [];
  afterEach(() => removeAll(servers));

  it('stop the start while they are damaged, and are loaded instead of the dump when only their end is cut off', async () => {
    servers = piazzaServers(1, ['--appendonly', 'yes']);
    const [server] = servers as [PiazzaServer];
    const folder = join(server.dir, 'appendonlydir');
    mkdirSync(folder);
    writeFileSync(join(server.dir, 'dump.rdb'), 'older');
    writeFileSync(
      join(folder, 'appendonly.aof.manifest'),
      'file h seq 1 type h\nfile b seq 2 type b\nfile i seq 2 type i\n',
    );
    writeFileSync(join(folder, 'b'), base());
    writeFileSync(join(folder, 'i'), Buffer.concat([COMMANDS, Buffer.from('junk'), CUT]));
    await server.start().catch(() => undefined);
    expect((await server.program.ended).status).to.equal(1);
    expect(server.program.errors.join()).to.include(`${folder}/i is damaged at offset ${COMMANDS.length}`);
    expect(readdirSync(server.dir)).to.have.members(['appendonlydir', 'dump.rdb']);

    const file = Buffer.concat([COMMANDS, CUT]);
    writeFileSync(join(folder, 'i'), file);
    await server.start();
    expect(await contentsAt(server)).to.equal(CONTENTS);
    expect(await askOnce({ host: server.host, port: server.port }, 'SET new 1', 'SHUTDOWN')).to.equal(
      'closed',
    );
    expect(readFileSync(`${folder}.before-piazza/i`).equals(file)).to.equal(true);
    expect(readdirSync(folder)).to.have.members(['appendonly.aof.manifest', 'appendonly.aof.1.base.rdb']);
  });

  it('stop the start at a JSON write along a path that only Redis would create', async () => {
    servers = piazzaServers(1, ['--appendonly', 'yes']);
    const [server] = servers as [PiazzaServer];
    writeFileSync(join(server.dir, 'appendonly.aof'), logged('JSON.SET k $ {}', 'JSON.SET k $.a.b 5'));
    await server.start().catch(() => undefined);
    expect((await server.program.ended).status).to.equal(1);
    expect(server.program.errors.join()).to.match(/json-auto-create-deep-paths.*BGREWRITEAOF/);
  });

  it('stop the start at a library that Redis has loaded, and Piazza cannot', async () => {
    servers = piazzaServers(1, ['--appendonly', 'yes']);
    const [server] = servers as [PiazzaServer];
    writeFileSync(join(server.dir, 'appendonly.aof'), encodeCommand(['FUNCTION', 'LOAD', '#!js name=l\n']));
    await server.start().catch(() => undefined);
    expect((await server.program.ended).status).to.equal(1);
    expect(server.program.errors.join()).to.include("FUNCTION: ERR Engine 'js' not found");
  });

  it('are loaded for three machines from a single file, and from the start after a kill', async () => {
    servers = piazzaServers(3, ['--appendonly', 'yes']);
    const [other, loader, third] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    const path = join(loader.dir, 'appendonly.aof');
    const flushes = Array.from({ length: 20_000 }, () => logged('INCR kept', 'FLUSHDB'));
    writeFileSync(path, Buffer.concat([logged('SELECT 1', 'SET moved x', 'SELECT 3'), ...flushes]));
    const killed = loader.start().catch(() => 'killed');
    await Promise.all([other.start(), third.start()]);
    const place = { host: other.host, port: other.port };
    await until('replaying', async () => / in$/.test(await askOnce(place, 'PIAZZA MOVE')));
    await loader.kill();
    expect([await killed, await askOnce(place, 'GET kept')]).to.deep.equal([
      'killed',
      '-LOADING Redis is loading the dataset in memory',
    ]);
    writeFileSync(path, Buffer.concat([base(), COMMANDS, CUT]));
    await loader.start();
    expect(await contentsAt(other)).to.equal(CONTENTS);
  });
});
