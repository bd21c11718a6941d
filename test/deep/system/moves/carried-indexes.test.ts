/** Search indexes and their aliases go wherever the data goes. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';
import { archiveOutput, startArchiver, untilArchived } from '../../../support/archive/programs.ts';
import { LONG_PAUSE } from '../../../support/moving/trial.ts';
import {
  type PiazzaServer,
  piazzaServers,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { Program } from '../../../support/processes/program.ts';
import { itemsOf, JOBS, NOTES, REDISEARCH_DUMP } from '../../../support/search-catalogs.ts';

const FILLING = [JOBS, NOTES, 'FT.ALIASADD work jobs', 'HSET job:1 owner Ada pay 7'];

const WORDS = [
  'FT.CREATE words SCHEMA t TEXT PHONETIC dm:en',
  'FT.SYNUPDATE words 1 car auto',
  'FT.DICTADD slang toque toonie',
];

const addressOf = ({ host, port }: PiazzaServer): string => `${host}:${port}`;

/** Resolves with the last reply. */
async function call(server: PiazzaServer, ...lines: readonly string[]): Promise<unknown> {
  const redis = new Redis(addressOf(server), { protocol: 2 });
  const replies = lines.map((line) => line.split(' ')).map(([name, ...args]) => redis.call(name, ...args));
  return (await Promise.all(replies).finally(() => redis.disconnect())).at(-1);
}

describe('search indexes', () => {
  let server: PiazzaServer, other: PiazzaServer, file: string, catalog: unknown;
  let program: Program | undefined;

  async function client(...args: readonly string[]): Promise<void> {
    const { status, err } = await server.client(...args);
    expect(status, err).to.equal(0);
  }

  async function expectAllAt(target: PiazzaServer): Promise<void> {
    expect(await call(target, 'FT._CATALOG')).to.have.deep.members(catalog as unknown[]);
    expect(await call(target, 'FT.SEARCH work @owner:{Ada} NOCONTENT')).to.deep.equal([1, 'job:1']);
  }

  before(async () => {
    [server] = await startPiazzaServers(1);
  });

  beforeEach(async () => {
    [other] = piazzaServers(1);
    file = join(other.dir, 'file');
    catalog = await call(server, 'FLUSHALL', ...FILLING, 'FT._CATALOG');
  });

  afterEach(async () => {
    await program?.kill();
    await other.remove();
  });

  after(() => server.remove());

  it('come back from a backup, and replace others only when told to', async () => {
    await client('backup', '--exact', file);
    await call(server, 'FLUSHALL', 'FT.CREATE jobs SCHEMA x TAG');
    expect((await server.client('restore', file)).err).to.include('has another search index "jobs"');
    const kept = await server.client('restore', '--merge', 'keep', file);
    expect(kept.err).to.include('keeps its different search index "jobs"');
    expect(kept.err).to.include('and 1 search index;');
    expect(String(await call(server, 'FT._CATALOG'))).not.to.match(/ALIAS\w+,[^,]+,jobs/);
    await client('restore', '--merge', 'replace', file);
    await expectAllAt(server);
  });

  it('do not hide an alias of the same name unless told to', async () => {
    await client('backup', '--exact', file);
    await call(server, 'FLUSHALL', 'FT.CREATE jobs2 SCHEMA x TAG', 'FT.ALIASADD jobs jobs2');
    expect((await server.client('restore', file)).err).to.include('has another search alias "jobs"');
    await server.client('restore', '--merge', 'keep', file);
    expect(await call(server, 'FT._LIST')).to.deep.equal(['jobs2', 'notes']);
    await client('restore', '--merge', 'replace', file);
    expect(String(await call(server, 'FT._CATALOG'))).not.to.match(/ALIAS\w+,jobs,/);
  });

  it('are not dropped for a restored alias of the same name', async () => {
    await client('backup', '--exact', file);
    await call(server, 'FLUSHALL', 'FT.CREATE work SCHEMA x TAG', 'FT.ALIASADD other work');
    expect((await server.client('restore', file)).err).to.include('has another search index "work"');
    const { status, err } = await server.client('restore', '--merge', 'replace', file);
    expect([status, err].join()).to.match(/^1,[^]*until you drop/);
    await call(server, 'FT.DROPINDEX work');
    await expectAllAt(server);
  });

  it('come back with their synonyms and dictionaries', async () => {
    catalog = await call(server, ...WORDS, 'FT._CATALOG');
    for (const [save, load] of [
      ['backup', 'restore'],
      ['export', 'import'],
    ]) {
      await client(save, `${file}-${save}`);
      await call(server, 'FLUSHALL', 'FT.DICTADD slang toque');
      await client(load, `${file}-${save}`);
      await expectAllAt(server);
    }
  });

  it('come back from an export', async () => {
    await client('export', file);
    await call(server, 'FLUSHALL');
    await client('import', file);
    await expectAllAt(server);
  });

  it('come back from an export with hundreds of aliases that are named like indexes', async () => {
    const names = Array.from({ length: 150 }, (_, n) => `i${n}`);
    const lines = names.flatMap((name) => [`FT.CREATE ${name} SCHEMA x TAG`, `FT.ALIASADD ${name} jobs`]);
    catalog = await call(server, ...lines, 'FT._CATALOG');
    await client('export', file);
    await call(server, 'FLUSHALL');
    await client('import', file);
    await expectAllAt(server);
  });

  it('come from a dump of RediSearch once those that Piazza refuses are skipped', async () => {
    writeFileSync(file, REDISEARCH_DUMP);
    await call(server, 'FLUSHALL');
    expect((await server.client('restore', file)).err).to.match(
      /1 search index .*TEMPORARY.*nothing was restored/,
    );
    await client('restore', '--skip-index', 'old-*', file);
    await expectAllAt(server);
  });

  it('come back from the archive as they were before FT.DROPINDEX DD', async () => {
    const archive = join(other.dir, 'archive');
    const redis = new Redis(addressOf(server));
    try {
      program = startArchiver(
        '--connect',
        addressOf(server),
        '--to',
        archive,
        '--dir',
        join(other.dir, 'spool'),
      );
      await untilArchived(redis, program);
      catalog = await call(server, 'FT.ALTER jobs SCHEMA ADD late TAG', 'FT._CATALOG');
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- An archive is addressed by the time of day.
      const before = Date.now() + 500;
      await untilArchived(redis, program, before + 500);
      await call(server, 'FT.DROPINDEX jobs DD');
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- An archive is addressed by the time of day.
      await untilArchived(redis, program, Date.now() + 100);
      await archiveOutput('dump', file, '--from', archive, '--at', new Date(before).toISOString());
    } finally {
      redis.disconnect();
    }
    await client('restore', file);
    await expectAllAt(server);
  });

  it('are in a new server that starts with the dump of SAVE', async () => {
    await call(server, 'SAVE');
    copyFileSync(join(server.dir, 'dump.rdb'), join(other.dir, 'dump.rdb'));
    await other.start();
    await expectAllAt(other);
  });

  it('are replayed from an append-only file, in which a flush removes them', async () => {
    const writer = new DumpWriter();
    const base = [writer.begin({}), writer.catalog(itemsOf('FT.CREATE jobs SCHEMA x TAG')), writer.end()];
    const logged = FILLING.map((line) => line.replace(/^FT\.(\w+)/, '_FT._$1IFNX'));
    const lines = ['FT._ALIASADDIFNX early jobs', 'FLUSHDB', ...logged, 'SELECT 1', 'FLUSHDB'];
    writeFileSync(
      join(other.dir, 'appendonly.aof'),
      Buffer.concat([...base, ...lines.map((line) => encodeCommand(line.split(' ')))]),
    );
    other.args = ['--appendonly', 'yes'];
    await other.start();
    await expectAllAt(other);
  });

  it('are neither moved into their own cluster, nor compared with it', async () => {
    const url = `redis://${addressOf(server)}`;
    await call(server, 'FLUSHALL');
    const move = await server.client('move-out', '--to', url, '--dir', file);
    expect(move.out).to.include('are one cluster: name the source with --connect');
    expect(move.status).to.equal(1);
    expect(await call(server, 'SET still writable')).to.equal('OK');
    const comparison = await server.client('compare', '--with', url);
    expect(comparison.err).to.include('are one server').and.not.include('none differs');
    expect(comparison.status).to.not.equal(0);
  });

  it("need the source's dialect and users at the target, which the check of a move says", async () => {
    await other.start();
    const check = async () =>
      (await server.client('move-out', '--check', '--to', `redis://${addressOf(other)}`)).out;
    const setting = [
      'FT.CONFIG SET DEFAULT_DIALECT 2',
      'CONFIG SET notify-keyspace-events Ex',
      'ACL SETUSER app',
    ];
    await call(server, ...setting);
    try {
      expect((await check()).match(/(?<=only the source has ).*(?=, which)/g)).to.deep.equal([
        'the ACL users "app"',
        'notify-keyspace-events "xE"',
        'DEFAULT_DIALECT "2"',
      ]);
      await call(other, ...setting, 'CONFIG SET notify-keyspace-events AKE');
      expect(await check()).to.not.include('only the source has');
    } finally {
      await call(
        server,
        'FT.CONFIG SET DEFAULT_DIALECT 1',
        'CONFIG SET notify-keyspace-events ',
        'ACL DELUSER app',
      );
    }
  });

  it('move out with the changes made meanwhile, and are compared', async () => {
    const url = `redis://${addressOf(other)}`;
    await other.start();
    program = new Program('piazza-client', [
      '--connect',
      addressOf(server),
      'move-out',
      '--to',
      url,
      '--dir',
      file,
    ]);
    await program.line('caught up');
    catalog = await call(server, 'FT.ALTER jobs SCHEMA ADD late TAG', 'FT.DROPINDEX notes', 'FT._CATALOG');
    await client('move-out', '--dir', file, '--cut-over', ...LONG_PAUSE);
    expect(await program.line('the source stays fenced')).to.include(`--connect ${addressOf(server)}`);
    await expectAllAt(other);
    await call(other, 'FT.ALIASDEL work');
    expect(await server.client('compare', '--with', url)).to.include({
      status: 1,
      out: 'search alias "work": only here\n',
    });
  });
});
