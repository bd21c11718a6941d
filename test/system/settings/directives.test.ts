/** What the directives of Redis do at a running `piazza-server`. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type ConnectionOptions } from 'node:tls';

import { expect } from 'chai';

import { Asker, askOnce } from '../../support/clients/asking.ts';
import { Authority } from '../../support/certificates.ts';
import { piazzaServers } from '../../support/processes/piazza-servers.ts';
import { Program, programFile, until } from '../../support/processes/program.ts';
import { runTool } from '../../support/processes/tools.ts';
import { FOR_PROTOCOL } from '../../../src/common/wire/greeting.ts';

const AUTH = 'AUTH sesame';

describe('piazza-server with a redis.conf', () => {
  const [first = '', second = '', third = ''] = piazzaServers(3).map((server) => {
    void server.remove();
    return server.host;
  });
  const [port, tlsPort] = [1_379, 1_380];
  const main = { host: first, port };
  let dir: string;
  let program: Program;
  let authority: Authority;
  const at = (name: string): string => join(dir, name);
  const logged = (): string => readFileSync(at('redis.log'), 'utf8');

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-conf-'));
    authority = new Authority(dir);
    const { key } = authority.sign('server');
    execFileSync('openssl', [
      'pkey',
      '-in',
      key,
      '-aes256',
      '-passout',
      'pass:sesame',
      '-out',
      at('locked.key'),
    ]);
    const lines = [
      `dir ${dir}`,
      `bind ${first} -203.0.113.9 ${second}`,
      'port 6379',
      'databases 3',
      'pidfile redis.pid',
      'unixsocket redis.sock',
      'unixsocketperm 770',
      'logfile redis.log',
      'notify-keyspace-events ""',
      'requirepass sesame',
      'user reader on >sesame ~* +get',
      'masterauth sesame',
      'maxmemory 1mb',
      'hz 20',
      `tls-port ${tlsPort}`,
      'tls-cert-file server.crt',
      'tls-key-file locked.key',
      'tls-key-file-pass sesame',
      'tls-ca-cert-file authority.crt',
      'tls-protocols TLSv1.3',
    ];
    writeFileSync(at('redis.conf'), lines.join('\n'));
    program = new Program('piazza-server', [at('redis.conf'), '--port', `${port}`, '--save', '60', '1']);
    await program.line('ready ');
  });

  after(async () => {
    await program.kill();
    rmSync(dir, { recursive: true, force: true });
  });

  it('serves the same data at each address and at the socket, and nowhere else', async () => {
    expect(await askOnce(main, AUTH, 'SET k v')).to.equal('+OK');
    expect(await askOnce({ host: second, port }, AUTH, 'GET k')).to.equal('$1 v');
    expect(await askOnce({ path: at('redis.sock') }, AUTH, 'CLIENT INFO')).to.include(
      `addr=${at('redis.sock')}:0`,
    );
    expect(statSync(at('redis.sock')).mode & 0o777).to.equal(0o770);
    expect(await askOnce({ host: third, port }).catch(String)).to.include('ECONNREFUSED');
  });

  it('has its users, and takes nobody at the socket for a server', async () => {
    expect(await askOnce(main, 'GET k')).to.match(/^-NOAUTH/);
    expect(await askOnce(main, 'AUTH reader sesame', 'DEL k')).to.match(/^-NOPERM/);
    expect(await askOnce({ path: at('redis.sock') }, `PIAZZA READER ${FOR_PROTOCOL}`, 'GET k')).to.match(
      /^-NOAUTH/,
    );
  });

  it('wants TLS 1.3 and a certificate at tls-port', async () => {
    const { cert, key } = authority.sign('client');
    const own = { cert: readFileSync(cert), key: readFileSync(key) };
    const trust = {
      host: second,
      port: tlsPort,
      servername: 'localhost',
      ca: readFileSync(authority.files.cert),
    };
    const logIn = async (options: ConnectionOptions): Promise<string> => {
      const asker = new Asker(connect({ ...trust, ...options }));
      return asker.ask(AUTH).finally(() => asker.close());
    };
    expect(await logIn(own)).to.equal('+OK');
    expect(await logIn({})).to.equal('closed');
    expect(await logIn({ ...own, maxVersion: 'TLSv1.2' })).to.equal('closed');
    expect(await askOnce({ host: first, port: tlsPort }, AUTH)).to.include('encrypted connections only');
  });

  it('shows its settings under the names of Redis', async () => {
    const all = await askOnce(main, AUTH, 'CONFIG GET *');
    const expected = {
      port,
      dir,
      'tls-port': tlsPort,
      unixsocketperm: 770,
      databases: 3,
      hz: 20,
      requirepass: 'sesame',
      maxmemory: 1_048_576,
    };
    for (const [name, value] of Object.entries({ ...expected, 'notify-keyspace-events': '' }))
      expect(all).to.include(` ${name} $${`${value}`.length} ${value} `);
    expect(all).to.include(`${first} -203.0.113.9 ${second}`).and.not.include('tls-key-file-pass');
  });

  it('logs what it passes over and the lines of both threads, but no password', () => {
    expect(logged()).to.match(/no effect here: masterauth hz\n/);
    expect(logged()).to.match(/Piazza \d.*\n.* address .*\n.* directory .*\n.* dashboard /);
    expect(logged())
      .to.include('the cluster is healthy')
      .and.not.match(/ info .*(coordination server|registered|healing)/);
    expect(logged()).to.not.include('sesame');
    expect(program.errors).to.deep.equal([]);
  });

  it('counts only clients for maxclients', async () => {
    const admin = await Asker.at(main);
    await admin.ask(AUTH);
    await until('alone', async () => (await admin.ask('INFO clients')).includes('connected_clients:1 '));
    expect(await admin.ask('CONFIG SET maxclients 2')).to.equal('+OK');
    const other = await Asker.at(main);
    expect(await other.ask(AUTH)).to.equal('+OK');
    expect(await askOnce(main, AUTH)).to.equal('-ERR max number of clients reached');
    expect(await admin.ask('CONFIG SET maxclients 4000000000')).to.include('try with');
    expect(await admin.ask('CONFIG SET maxclients 100')).to.equal('+OK');
    for (const asker of [admin, other]) asker.close();
  });

  it('closes idle clients after timeout, but no subscriber and none that is blocked', async () => {
    const askers = await Promise.all([Asker.at(main), Asker.at(main), Asker.at(main)]);
    const [subscriber, blocked, idle] = askers;
    for (const asker of askers) await asker.ask(AUTH);
    await subscriber.ask('SUBSCRIBE news');
    const popped = blocked.ask('BLPOP jobs 0');
    expect(await idle.ask('CONFIG SET timeout 1')).to.equal('+OK');
    await idle.closed;
    // This client, too, is closed if it is held up for a second.
    await until('turned off', async () => (await askOnce(main, AUTH, 'CONFIG SET timeout 0')) === '+OK');
    await askOnce(main, AUTH, 'LPUSH jobs j');
    expect(await popped).to.equal('*2 $4 jobs $1 j');
    expect(await subscriber.ask('PING')).to.include('pong');
    for (const asker of askers) asker.close();
  });

  it('changes the password with CONFIG SET, and logs to a new file after the old one was renamed', async () => {
    renameSync(at('redis.log'), at('redis.log.1'));
    expect(await askOnce(main, AUTH, 'CONFIG SET requirepass simsim')).to.equal('+OK');
    expect(await askOnce(main, 'AUTH simsim', 'PING')).to.equal('+PONG');
    await until('logged', () => logged().includes('change user default'));
    expect(logged()).to.not.include('simsim');
  });

  it('says why a second daemon cannot start, and leaves the files of the first alone', async () => {
    const again = new Program('piazza-server', [at('redis.conf'), '--port', `${port}`, '--daemonize', 'yes']);
    expect((await again.ended).status).to.equal(1);
    expect(again.errors.join()).to.include(`port ${port} is already in use`);
    expect(readFileSync(at('redis.pid'), 'utf8')).to.equal(`${program.pid}\n`);
    expect(existsSync(at('redis.sock'))).to.equal(true);
  });

  it('starts as a daemon from standard input over a stale socket, has no TCP with port 0, and removes its files', async () => {
    await program.kill();
    const input = `dir ${dir}\nport 0\nunixsocket redis.sock\npidfile redis.pid\ndaemonize yes\nrequirepass ""`;
    const { status, out, err } = await runTool(process.execPath, [programFile('piazza-server'), '-'], {
      input,
    });
    expect(status, err).to.equal(0);
    try {
      expect(await askOnce({ path: at('redis.sock') }, 'GET k')).to.equal('$1 v');
      const hidden = Number(/ready port=(\d+)/.exec(out)?.[1]);
      expect(await askOnce({ host: '127.0.0.1', port: hidden }, 'GET k')).to.match(/^-ERR/);
      expect(out).to.include('http-port=0');
    } finally {
      process.kill(Number(readFileSync(at('redis.pid'), 'utf8')), 'SIGTERM');
      await until('stopped', () => !existsSync(at('redis.pid')));
    }
    expect(existsSync(at('redis.sock'))).to.equal(false);
  });
});
