/** A ring that presents itself as one Redis, and the options that the ring of `npm start` takes without a secret. */
import {
  appendFileSync,
  chownSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { askOnce } from '../../../support/clients/asking.ts';
import { freePort } from '../../../support/processes/free-port.ts';
import { Program, type ProgramName, until } from '../../../support/processes/program.ts';

describe('a ring on one machine', () => {
  let dir = '';
  let programs: Program[] = [];

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-mode-'));
    programs = [];
  });

  afterEach(async () => {
    for (const program of programs) program.signal('SIGTERM');
    await Promise.all(programs.map(({ ended }) => ended));
    rmSync(dir, { recursive: true });
  });

  function run(name: ProgramName, ...args: readonly string[]): Program {
    programs.push(new Program(name, args));
    return programs.at(-1);
  }

  async function start(name: ProgramName, ...args: readonly string[]): Promise<{ port: number }> {
    const program = run(name, '--port', '0', '--dir', join(dir, 'server'), ...args);
    return { port: Number(/ port=(\d+)/.exec(await program.line('ready '))[1]) };
  }

  for (const [name, ...args] of [
    ['coordination-server', '--with-slaves', '2'],
    ['piazza-server', '--partitions', '4'],
  ])
    it(`presents itself as one Redis at ${name}, where the tools still work`, async () => {
      const at = await start(name, ...args, '--gateway-mode', 'standalone');
      await until('written', async () => (await askOnce(at, 'MSET a 1 b 2 c 3')) === '+OK');
      expect(await askOnce(at, 'INFO'))
        .to.include('redis_mode:standalone')
        .and.include('cluster_enabled:0');
      expect(await askOnce(at, 'HELLO 2')).to.include('standalone');
      for (const line of ['CLUSTER INFO', 'CLUSTER SLOTS', 'CLUSTER NODES'])
        expect(await askOnce(at, line)).to.equal('-ERR This instance has cluster support disabled');
      expect(await askOnce(at, 'MULTI', 'INCR a', 'RENAME b d', 'DBSIZE', 'EXEC')).to.equal('*3 :2 +OK :3');

      const tool = async (...words: string[]): Promise<void> => {
        const client = run('piazza-client', '--connect', `127.0.0.1:${at.port}`, ...words);
        expect((await client.ended).status, client.tail).to.equal(0);
      };
      await tool('backup', join(dir, 'backup.rdb'));
      await askOnce(at, 'FLUSHALL');
      await tool('restore', join(dir, 'backup.rdb'));
      expect(await askOnce(at, 'MGET a c d')).to.equal('*3 $1 2 $1 3 $1 2');
    });

  it('counts the commands of rounds in INFO as in its metrics', async () => {
    const program = run('piazza-server', '--port', '0', '--dir', join(dir, 'server'), '--partitions', '4');
    const ready = await program.line('ready ');
    const [port, httpPort] = [/ port=(\d+)/, /http-port=(\d+)/].map((name) => Number(name.exec(ready)[1]));
    await until('written', async () => (await askOnce({ port }, 'MSET a 1 b 2 c 3')) === '+OK');
    await askOnce({ port }, ...Array.from({ length: 200 }, (_, at) => `SET key${at} 1`));
    const metrics = await (await fetch(`http://127.0.0.1:${httpPort}/metrics`)).text();
    const counted = Number(/^piazza_commands_processed_total\S* (\d+)/m.exec(metrics)[1]);
    const info = await askOnce({ port }, 'INFO stats');
    expect(counted).to.be.at.least(200);
    expect(Number(/total_commands_processed:(\d+)/.exec(info)[1])).to.be.within(counted, counted + 20);
  });

  it('takes a file of users with no secret given', async () => {
    const file = join(dir, 'users.acl');
    writeFileSync(file, 'user default off\nuser app on >sesame ~* &* +@all\n', { mode: 0o600 });
    const at = await start('coordination-server', '--with-slaves', '1', '--users-file', file);
    await until('written', async () => (await askOnce(at, 'AUTH app sesame', 'SET a 1')) === '+OK');
    expect(await askOnce(at, 'GET a')).to.match(/^-NOAUTH/);
    expect(await askOnce(at, 'AUTH app sesame', 'SAVE')).to.equal('+OK');
    expect(statSync(join(dir, 'server', 'dump.rdb')).mode & 0o777).to.equal(0o600);
  });

  it('is not opened by a first file of users that lacks the user default', async () => {
    const at = await start('coordination-server', '--with-slaves', '1');
    await until('set', async () => (await askOnce(at, 'CONFIG SET requirepass sesame')) === '+OK');
    programs[0].signal('SIGTERM');
    await programs[0].ended;
    const file = join(dir, 'users.acl');
    writeFileSync(file, 'user app on >other ~* +@all\n');
    const args = ['--with-slaves', '1', '--users-file', file];
    const refused = run('coordination-server', '--port', '0', '--dir', join(dir, 'server'), ...args);
    expect((await refused.ended).status).to.equal(1);
    expect(refused.tail).to.include('give default its password there');
    appendFileSync(file, 'user default on >sesame ~* &* +@all\n');
    expect(await askOnce(await start('coordination-server', ...args), 'GET a')).to.match(/^-NOAUTH/);
  });

  it('is not opened to other machines with a password and without a secret', async () => {
    const at = await start('coordination-server', '--with-slaves', '1');
    await until('set', async () => (await askOnce(at, 'CONFIG SET requirepass sesame')) === '+OK');
    programs[0].signal('SIGTERM');
    await programs[0].ended;
    const args = ['--with-slaves', '1', '--host', '0.0.0.0', '--protected-mode', 'no'];
    const refused = run('coordination-server', '--port', '0', '--dir', join(dir, 'server'), ...args);
    expect((await refused.ended).status).to.equal(1);
    expect(refused.tail).to.include('give all servers the same --secret-file');
    writeFileSync(join(dir, 'secret'), 'a new secret of more than 32 characters', { mode: 0o600 });
    const guarded = await start('coordination-server', ...args, '--secret-file', join(dir, 'secret'));
    await until('written', async () => (await askOnce(guarded, 'AUTH sesame', 'SET a 1')) === '+OK');
    expect(await askOnce(guarded, 'GET a')).to.match(/^-NOAUTH/);
  });

  it('starts the slaves of its last start that have not been drained', async () => {
    const stop = async (program: Program): Promise<void> => {
      program.signal('SIGTERM');
      await program.ended;
    };
    await start('coordination-server', '--with-slaves', '3');
    await programs[0].line('started s3');
    await stop(programs[0]);
    writeFileSync(join(dir, 's3.drained'), '');
    const fewer = ['--with-slaves', '1', '--slave-ports', `${await freePort()}`];
    const refused = run('coordination-server', '--port', '0', '--dir', join(dir, 'server'), ...fewer);
    expect((await refused.ended).status).to.equal(1);
    expect(refused.tail).to.include('one port for each slave of --with-slaves 2');
    await start('coordination-server', '--with-slaves', '1');
    await programs[2].line('started s2');
    await stop(programs[2]);
    expect(readFileSync(join(dir, 'with-slaves'), 'utf8')).to.equal('2\n');
  });

  it('does not take an emptied record of its slaves for none', async () => {
    writeFileSync(join(dir, 'with-slaves'), '');
    const program = run(
      'coordination-server',
      '--with-slaves',
      '1',
      '--port',
      '0',
      '--dir',
      join(dir, 'server'),
    );
    expect((await program.ended).status).to.equal(1);
    expect(program.tail).to.include('with-slaves does not hold a number of slaves');
  });

  it('leaves no secret if its start fails beside a server that has none', async () => {
    await start('coordination-server');
    const second = run(
      'coordination-server',
      '--with-slaves',
      '1',
      '--port',
      '0',
      '--dir',
      join(dir, 'server'),
    );
    expect((await second.ended).status).to.equal(1);
    expect(readdirSync(dir)).to.deep.equal(['server']);
  });

  it('has doctor note a gateway that was killed, but none that was stopped', async () => {
    const peerPort = `${await freePort()}`;
    const at = await start('coordination-server', '--with-slaves', '2', '--peer-port', peerPort);
    const status = async (): Promise<string> => askOnce(at, 'PIAZZA STATUS');
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      const args = ['--gateway-only', 'yes', '--coordination', `127.0.0.1:${peerPort}`, '--port', '0'];
      const gateway = run('coordination-server', ...args, '--dir', join(dir, signal));
      const [, port] = / port=(\d+)/.exec(await gateway.line('ready '));
      await until('it is listed', async () => (await status()).includes('"state":"gateway"'));
      gateway.signal(signal);
      await until('it is gone', async () => !(await status()).includes('"state":"gateway"'));
      await until('healthy', async () => (await status()).includes('"state":"healthy"'));
      const doctor = run('piazza-client', '--connect', `127.0.0.1:${at.port}`, 'doctor');
      expect((await doctor.ended).status, doctor.tail).to.equal(0);
      const noted = doctor.lines.join('\n').match(/(?<=the gateway )\S+(?= died)/g);
      expect(noted).to.eql(signal === 'SIGKILL' ? [`127.0.0.1:${port}`] : null);
    }
  });

  it('refuses a gateway that is listed among the servers', async () => {
    const port = `${await freePort()}`;
    const args = ['--gateway-only', 'yes', '--peer-port', port, '--coordination', `127.0.0.1:${port}`];
    const gateway = run('coordination-server', '--port', '0', '--dir', join(dir, 'server'), ...args);
    expect((await gateway.ended).status).to.equal(1);
    expect(gateway.tail).to.include(`take 127.0.0.1:${port} out of the list`);
  });

  (process.getuid?.() === 0 ? it : it.skip)('trusts no local secret of another user', async () => {
    const file = join(dir, 'local-secret');
    writeFileSync(file, 'x'.repeat(40), { mode: 0o640 });
    chownSync(file, 4242, 0);
    const server = run(
      'coordination-server',
      '--with-slaves',
      '1',
      '--port',
      '0',
      '--dir',
      join(dir, 'server'),
    );
    expect((await server.ended).status).to.equal(1);
    expect(server.tail).to.include('belongs to another user');
  });
});
