/** The scripts of the image, in a folder that is laid out like it. A stand-in for the server prints its user and its arguments. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { expect } from 'chai';

import { readServerCommandLine } from '../../../src/server/config/io/command-line.ts';
import { hasTool } from '../../support/processes/tools.ts';

const STAND_IN = '#!/bin/sh\nid -u\nprintf "%s\\n" "$@"\n';

const SCRIPTS = 'opt/piazza/deploy/image';

describe('the entry point of the image', () => {
  let root: string;
  let variables: Readonly<Record<string, string>>;
  const at = (name: string): string => join(root, name);

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'piazza-image-'));
    variables = {};
    chmodSync(root, 0o755);
    cpSync('deploy/image', at(SCRIPTS), { recursive: true });
    for (const folder of ['bin', 'data', 'opt/piazza/dist/server'])
      mkdirSync(at(folder), { recursive: true });
    writeFileSync(at('opt/piazza/dist/server/main.js'), STAND_IN, { mode: 0o755 });
    for (const name of ['redis', 'valkey']) symlinkSync(at(`${SCRIPTS}/server.sh`), at(`bin/${name}-server`));
    writeFileSync(at('data/redis.conf'), 'bind 127.0.0.9\nprotected-mode yes\nport 7\ndir /elsewhere\n');
  });

  afterEach(() => rmSync(root, { recursive: true, force: true }));

  function put(name: string, text = ''): string {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), text);
    return at(name);
  }

  function run(args: readonly string[]) {
    const env = { PATH: `${at('bin')}:/usr/bin:/bin`, TMPDIR: root, ...variables };
    return spawnSync(at(`${SCRIPTS}/entrypoint.sh`), args, { cwd: at('data'), env, encoding: 'utf8' });
  }

  function started(...argv: readonly string[]) {
    const { status, stdout, stderr } = run(argv);
    expect(status, stderr).to.equal(0);
    const [user = '', ...args] = stdout.replace(/\n$/, '').split('\n');
    return { user: Number(user), args };
  }

  function setupOf(...args: readonly string[]) {
    const outcome = readServerCommandLine(started(...args).args, {});
    return outcome.kind === 'setup' ? outcome.setup : expect.fail(JSON.stringify(outcome));
  }

  const configOf = (...args: readonly string[]) => setupOf(...args).config;

  function refusal(): string {
    const { status, stdout, stderr } = run([]);
    expect([status, stdout]).to.deep.equal([2, '']);
    return stderr;
  }

  it('starts a server that is open at every address, with or without its name', () => {
    const open = { bind: '* -::*', protectedMode: 'no', dir: '/data' };
    const args = ['--save', '', '--port', '8'];
    for (const first of [[], ['redis-server'], ['valkey-server']])
      expect(configOf(...first, ...args)).to.include({ ...open, port: 8 });
    expect(configOf()).to.include(open);
    expect(configOf('sh', '-c', 'redis-server --port 9')).to.include({ ...open, port: 9 });
  });

  it('lets a file overrule that, and options the file', () => {
    const wanted = { bind: '127.0.0.9', protectedMode: 'yes', dir: '/elsewhere' };
    expect(configOf('redis.conf')).to.include({ ...wanted, port: 7 });
    expect(configOf('redis-server', at('data/redis.conf'), '--port', '8')).to.include({
      ...wanted,
      port: 8,
    });
    expect(started('redis-server', '-', '--port', '8').args.slice(1)).to.deep.equal(['--port', '8', '-']);
  });

  it('gives the volume to user 999, unless user 1000 has data in it', function () {
    if (process.getuid?.() !== 0 || !hasTool('setpriv')) this.skip();
    symlinkSync(at('bin'), at('data/link'));
    expect(started().user).to.equal(999);
    expect(['data', 'data/redis.conf', 'bin'].map((name) => statSync(at(name)).uid)).to.deep.equal([
      999, 999, 0,
    ]);
    mkdirSync(at('data/piazza-server'), { mode: 0o700 });
    chownSync(at('data/piazza-server'), 1000, 1000);
    expect(started().user).to.equal(1000);
    expect(started('id', '-u').user, 'another program').to.equal(0);
  });

  it("leaves the owner of files that are not Redis' or Piazza's, and follows SKIP_FIX_PERMS and SKIP_DROP_PRIVS", function () {
    if (process.getuid?.() !== 0 || !hasTool('setpriv')) this.skip();
    const ours = ['dump.rdb', 'piazza-server/wal/1', 'appendonlydir/a', 'log/a.aof.manifest'];
    const foreign = ['.git/config', 'src/fixture.rdb', 'notes.txt'];
    for (const name of [...ours, ...foreign]) chownSync(put(`data/${name}`), 1234, 1234);
    const owners = (names: readonly string[]) => [
      ...new Set(names.map((name) => statSync(at(`data/${name}`)).uid)),
    ];
    variables = { SKIP_DROP_PRIVS: '1' };
    expect(started().user).to.equal(0);
    variables = { SKIP_FIX_PERMS: '1' };
    expect(started().user).to.equal(999);
    expect(owners(['.', ...ours, ...foreign])).to.deep.equal([0, 1234]);
    variables = {};
    started();
    expect([owners(['.', ...ours]), owners(foreign)]).to.deep.equal([[999], [1234]]);
  });

  it('follows the variables and the file of Redis Stack', () => {
    variables = { REDIS_ARGS: '--requirepass pw --port 8' };
    for (const args of [[], ['redis-server'], ['redis-stack-server']])
      expect(setupOf(...args).redis.requirepass).to.equal('pw');
    variables = { ...variables, REDISEARCH_ARGS: 'MINPREFIX 1 WORKERS 2' };
    expect(setupOf().tuned).to.deep.equal([['search-min-prefix', '1']]);
    put('redis-stack.conf', 'requirepass filed\nport 7\ndaemonize yes\ndir /elsewhere\n');
    expect(configOf()).to.include({ port: 8, dir: at('data') });
    variables = { REDIS_DATA_DIR: at('other') };
    expect(setupOf().redis).to.include({ requirepass: 'filed', daemonize: 'no' });
    expect(configOf()).to.include({ port: 7, dir: at('other') });
    expect(setupOf(put('redis-stack.conf', 'rename-command keys ""\n')).config.dir).to.equal(at('other'));
  });

  it("takes Bitnami's password as it is, also from a file, and keeps it off the command line", () => {
    const password = 'a "b" \\n $c #*\'';
    for (const name of ['REDIS_PASSWORD', 'VALKEY_PASSWORD'])
      for (variables of [{ [name]: password }, { [`${name}_FILE`]: put('secret', `${password}\n`) }]) {
        expect(setupOf().redis.requirepass).to.equal(password);
        expect(started().args.join()).not.to.include('$c');
        expect(run([]).stderr).to.include(`the password in ${name}`).and.not.include('$c');
      }
    expect(setupOf('--requirepass', 'own').redis.requirepass).to.equal('own');
  });

  it("follows Bitnami's other variables, and its volume", () => {
    mkdirSync(at('bitnami/redis'), { recursive: true });
    variables = {
      ALLOW_EMPTY_PASSWORD: 'yes',
      REDIS_PORT_NUMBER: '7000',
      REDIS_ACLFILE: put('users.acl'),
      REDIS_ALLOW_REMOTE_CONNECTIONS: 'no',
      REDIS_DISABLE_COMMANDS: 'FLUSHDB,flushall, FLUSHDB',
      REDIS_RDB_POLICY: '900#1 60#5',
      REDIS_REPLICATION_MODE: 'master',
      REDIS_EXTRA_FLAGS: '--maxclients 9',
    };
    const { config, redis } = setupOf('/opt/bitnami/scripts/redis/run.sh', '--timeout', '3');
    expect(config).to.include({ port: 7000, bind: '127.0.0.1 -::1', dir: at('bitnami/redis/data') });
    expect(JSON.stringify(config.renames)).to.include('flushdb').and.include('flushall');
    expect(redis).to.include({ aclfile: at('users.acl'), save: '900 1 60 5', appendonly: 'yes' });
    expect(redis).to.include({ maxclients: '9', timeout: '3' });
  });

  it("has only TLS at Bitnami's port when that is enabled", () => {
    variables = {
      VALKEY_TLS_ENABLED: 'true',
      VALKEY_TLS_CERT_FILE: put('tls.crt'),
      VALKEY_TLS_KEY_FILE: put('tls.key'),
      VALKEY_TLS_CA_FILE: put('ca.crt'),
    };
    const { isPlainOff, redis } = setupOf();
    expect(isPlainOff).to.equal(true);
    expect(redis).to.include({
      'tls-port': '6379',
      'tls-auth-clients': 'yes',
      'tls-ca-cert-file': at('ca.crt'),
    });
  });

  it("reads Bitnami's overrides after the variables, and its whole file instead of them", () => {
    variables = { REDIS_PASSWORD: 'variable', REDIS_PORT_NUMBER: '7000' };
    put('opt/bitnami/redis/mounted-etc/overrides.conf', 'requirepass override\n');
    expect([setupOf().redis.requirepass, configOf().port]).to.deep.equal(['override', 7000]);
    put('opt/bitnami/redis/mounted-etc/redis.conf', 'requirepass whole\n');
    expect([setupOf().redis.requirepass, configOf().port]).to.deep.equal(['whole', 6379]);
    put('opt/bitnami/redis/mounted-etc/redis.conf', 'maxclients 99\n');
    expect(setupOf().redis.requirepass).to.equal('variable');
    put('opt/bitnami/redis/mounted-etc/redis.conf', 'rename-command FLUSHDB ""\n');
    variables = { REDIS_PASSWORD: 'variable', REDIS_DISABLE_COMMANDS: 'FLUSHDB,FLUSHALL' };
    expect(
      JSON.stringify(configOf().renames)
        .toLowerCase()
        .match(/flush\w+/g),
    ).to.have.members(['flushall', 'flushdb']);
    variables = { ALLOW_EMPTY_PASSWORD: 'no' };
    expect(refusal()).to.include('there is no password');
  });

  it('refuses to start with a variable that it cannot follow, and names it', () => {
    for (variables of [
      { REDIS_REPLICATION_MODE: 'slave' },
      { VALKEY_REPLICATION_MODE: 'replica' },
      { REDIS_NODES: 'a b c' },
      { REDIS_MASTER_SET: 'mymaster' },
      { REDIS_TLS_CA_DIR: '/certs', REDIS_TLS_ENABLED: 'yes' },
      { REDIS_PASSWORD_FILE: at('missing') },
      { REDIS_PASSWORD_FILE: put('empty', ''), REDIS_PASSWORD: 'a' },
      { REDIS_PASSWORD: 'a', VALKEY_PASSWORD: 'b' },
      { REDIS_ACLFILE: at('users.acl'), PIAZZA_PASSWORD: 'a' },
      { ALLOW_EMPTY_PASSWORD: 'no' },
      { REDISTIMESERIES_ARGS: 'RETENTION_POLICY 20' },
    ])
      expect(refusal()).to.include(Object.keys(variables)[0]);
  });

  it("refuses a module that it lacks, Bitnami's volume without a password, and a directory that hides its data", () => {
    const module = put('usr/local/lib/redis/modules/redisgears.so');
    expect(refusal()).to.include(module);
    rmSync(module);
    mkdirSync(at('bitnami/valkey'), { recursive: true });
    expect(refusal()).to.include('there is no password');
    put('data/piazza-server/identity');
    expect(refusal()).to.include('the data is in /data');
  });
});
