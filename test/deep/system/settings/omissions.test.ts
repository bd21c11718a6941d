/** Exit status 0 means that all was done: each command that leaves something out, or cannot verify it, says so. */
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { runArchive, startArchiver, untilArchived } from '../../../support/archive/programs.ts';
import { type PiazzaServer, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';
import { type Program, until } from '../../../support/processes/program.ts';

const LIBRARY = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";

const addressOf = ({ host, port }: PiazzaServer): string => `${host}:${port}`;

describe('the exit status', () => {
  let dir: string, file: string, server: PiazzaServer, other: PiazzaServer, here: Redis, there: Redis;
  let archiver: Program | undefined;

  /** The status, and all that was printed. */
  async function client(...args: readonly string[]): Promise<string> {
    const { status, out, err } = await server.client(...args);
    return `${status} ${out}${err}`;
  }

  /** The options with which a program logs in as a user who lacks these commands. */
  async function userWithout(...commands: readonly string[]): Promise<readonly string[]> {
    await here.acl(
      'SETUSER',
      'some',
      'reset',
      'on',
      '>secret',
      '~*',
      '&*',
      '+@all',
      ...commands.map((one) => `-${one}`),
    );
    writeFileSync(join(dir, 'password'), 'secret');
    return ['--user', 'some', '--password-file', join(dir, 'password')];
  }

  const compare = (...args: readonly string[]) =>
    client('compare', '--with', `redis://${addressOf(other)}`, ...args);

  async function archiving(...args: readonly string[]): Promise<Program> {
    archiver = startArchiver(
      '--connect',
      addressOf(server),
      '--to',
      file,
      '--dir',
      join(dir, 'spool'),
      ...args,
    );
    await untilArchived(here, archiver);
    return archiver;
  }

  async function stopped(program: Program): Promise<string> {
    program.signal('SIGTERM');
    return `${(await program.ended).status} ${program.errors.at(-1)}`;
  }

  before(async () => {
    [[server], [other]] = await Promise.all([startPiazzaServers(1), startPiazzaServers(1)]);
    [here, there] = [server, other].map((one) => new Redis(addressOf(one)));
  });

  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-omissions-'));
    file = join(dir, 'file');
    await Promise.all([here, there].flatMap((redis) => [redis.flushall(), redis.function('FLUSH')]));
  });

  afterEach(async () => {
    await archiver?.kill();
    rmSync(dir, { recursive: true });
  });

  after(async () => {
    for (const redis of [here, there]) redis.disconnect();
    await Promise.all([server.remove(), other.remove()]);
  });

  it('of a backup without functions is 1, and it is not the last backup', async () => {
    const lastBackup = async () => JSON.parse(String(await here.call('PIAZZA', 'STATUS'))).lastBackupAt;
    await here.function('LOAD', LIBRARY);
    const login = await userWithout('function|dump');
    expect(await client('backup', file, ...login)).to.match(/^1 [^]*the backup is without functions/);
    expect(await client('export', file, ...login)).to.match(/^1 [^]*the export is without functions/);
    expect(await lastBackup()).to.equal(0);
    expect(await client('backup', file, ...login, '--without-functions')).to.match(/^0 /);
    await until('recorded', async () => (await lastBackup()) > 0);
  });

  it('of a backup is 0 if INFO shows that there are no functions', async () => {
    expect(await client('backup', file, ...(await userWithout('function|dump')))).to.match(
      /^0 0 keys in \d+ bytes\n$/,
    );
  });

  it('of an import is 1 if the export was cut at the end of a line', async () => {
    await here.mset('a', 1, 'b', 2, 'c', 3, 'd', 4, 'e', 5);
    expect(await client('export', file)).to.equal('0 5 exported\n');
    expect(await client('import', file)).to.equal('0 5 stored\n');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/(.*\n){2}$/, ''));
    expect(await client('import', file)).to.match(/^1 4 stored\nthe export is cut short/);
  });

  it('of compare is 1 if the compaction rules differ', async () => {
    const rule = (redis: Redis, aggregator: string) =>
      redis.call('TS.CREATERULE', 'raw', 'hourly', 'AGGREGATION', aggregator, 3_600_000);
    for (const redis of [here, there])
      for (const key of ['raw', 'hourly']) await redis.call('TS.CREATE', key);
    await rule(here, 'avg');
    expect(await compare())
      .to.match(/^1 /)
      .and.include('"raw": other compaction rules')
      .and.include('"hourly": other');
    expect(await compare('--skip', 'hourly')).to.match(/^0 /);
    await rule(there, 'max');
    expect(await compare()).to.match(/^1 "raw": other compaction rules\ncompared/);
    await Promise.all([there.call('TS.DELETERULE', 'raw', 'hourly'), rule(there, 'avg')]);
    expect(await compare()).to.equal('0 compared 2 keys: none differs\n');
  });

  it('of compare is 4 if a busy key was never seen equal', async () => {
    await here.set('counter', 1_000_000);
    const writes = { areOver: false };
    const writing = (async () => {
      while (!writes.areOver) await there.incr('counter');
    })();
    const end = await compare().finally(() => (writes.areOver = true));
    await writing;
    expect(end).to.match(/^4 .*none differs; 1 kept changing/);
  });

  it('of compare is 4 if it cannot read functions or indexes', async () => {
    await here.function('LOAD', LIBRARY);
    const login = await userWithout('function|dump', 'ft._catalog');
    expect(await compare(...login)).to.match(
      /^4 [^]*functions were not compared[^]*indexes were not compared/,
    );
    expect(await compare(...login, '--without-functions', '--skip-index', '*')).to.match(/^0 /);
  });

  it('of a move out is 1 if it cannot read the functions', async () => {
    await here.function('LOAD', LIBRARY);
    const check = [
      'move-out',
      '--check',
      '--to',
      `redis://${addressOf(other)}`,
      ...(await userWithout('function|dump')),
    ];
    expect(await client(...check)).to.match(/^1 obstacle: .* forbids FUNCTION DUMP/);
    expect(await client(...check, '--without-functions')).to.match(/^0 /);
  });

  it('of an archiver is 1 if its uploads fail, and 0 when a later one has caught up', async () => {
    const first = await archiving();
    renameSync(file, `${file}-away`);
    writeFileSync(file, 'no directory');
    await here.set('last', 1);
    expect(await stopped(first)).to.match(/^1 .*the bucket lacks the last writes/);
    rmSync(file);
    renameSync(`${file}-away`, file);
    expect(await stopped(await archiving())).to.match(/^0 /);
  });

  it('of an archiver without users is 1, and so is that of its dump', async () => {
    expect(await stopped(await archiving(...(await userWithout('acl|list'))))).to.match(
      /^1 .*the archive is without users/,
    );
    const dump = ['dump', join(dir, 'dump.rdb'), '--from', file];
    const { status, err } = await runArchive(...dump);
    expect([status, err].join()).to.match(/^1,[^]*the dump is without users/);
    expect(await runArchive(...dump, '--without-users')).to.include({ status: 0 });
  });
});
