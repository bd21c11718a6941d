/** What the configuration says about users holds after starts, restarts and failovers of real machines. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import {
  PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import { runTool, toolOutput } from '../../../support/processes/tools.ts';

const PRIVATE = { mode: 0o600 };

async function ask({ host, port }: PiazzaServer, ...commands: readonly string[]): Promise<string> {
  const { out } = await runTool('redis-cli', ['-h', host, '-p', `${port}`], { input: commands.join('\n') });
  return out
    .replace(/^(WRONGPASS|NOAUTH).*/gm, '$1')
    .trim()
    .split(/\n+/)
    .join(' ');
}

/** For each machine, those of the passwords that log `default` in. */
const validAt = (
  servers: readonly PiazzaServer[],
  ...passwords: readonly string[]
): Promise<readonly string[]> =>
  Promise.all(
    servers.map(async (server) => {
      const replies = (await ask(server, ...passwords.map((one) => `AUTH ${one}`))).split(' ');
      return passwords.filter((_, at) => replies[at] === 'OK').join('');
    }),
  );

describe('the users of the configuration', () => {
  let dir: string;
  let servers: readonly PiazzaServer[] = [];

  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-users-'))));
  afterEach(async () => {
    await removeAll(servers);
    rmSync(dir, { recursive: true });
  });

  function fileWith(name: string, text: string): string {
    writeFileSync(join(dir, name), text, PRIVATE);
    return join(dir, name);
  }

  /** Three machines with this `redis.conf`. They are not started. */
  function machinesWith(text: string): readonly PiazzaServer[] {
    const secret = fileWith('secret', 'a secret of more than thirty-two characters');
    const machines = piazzaServers(3, ['--secret-file', secret]);
    for (const machine of machines) machine.file = fileWith(machine.host, text);
    return machines;
  }

  async function restartAll(): Promise<void> {
    await Promise.all(servers.map((server) => server.kill()));
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
  }

  it('hold again after a restart of one machine, without the users of deleted lines', async () => {
    servers = piazzaServers(1);
    const [server] = servers as [PiazzaServer];
    const restart = async (...args: readonly string[]): Promise<void> => {
      await server.kill();
      server.args = args;
      await server.start();
    };
    await restart('--requirepass', 'pw', '--user', 'old', 'on', '>p', '+@all');
    expect(await ask(server, 'AUTH old p', 'CONFIG SET requirepass ""')).to.equal('OK OK');
    await restart('--requirepass', 'pw');
    expect(await ask(server, 'PING', 'AUTH old p', 'AUTH pw', 'CONFIG SET requirepass ""')).to.equal(
      'NOAUTH WRONGPASS OK OK',
    );
    await restart('--requirepass', 'pw');
    expect(await ask(server, 'PING')).to.equal('NOAUTH');

    await restart('--password-file', fileWith('password', 'a'));
    fileWith('password', 'bb');
    await until('the new password is in force', () =>
      server.program.tail.includes('in force at every server'),
    );
    await server.kill();
    await restart('--password-file', fileWith('password', 'a'));
    expect(await ask(server, 'AUTH bb', 'AUTH a')).to.equal('WRONGPASS OK');
  });

  it('close three machines of which one has none, change without an error, and outlive a failover', async () => {
    servers = piazzaServers(3, [
      '--secret-file',
      fileWith('secret', 'a secret of more than thirty-two characters'),
    ]);
    const [first, second, third] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    const { args } = first;
    const askAll = (...commands: readonly string[]): Promise<readonly string[]> =>
      Promise.all(servers.map((server) => ask(server, ...commands)));
    const statusWith = (password: string): Promise<string> =>
      ask(second, `AUTH ${password}`, 'PIAZZA STATUS');
    const restart = async (server: PiazzaServer, password: string): Promise<void> => {
      await server.stop();
      server.args = [...args, '--requirepass', password];
      await server.start();
      await until('it is safe', async () => (await server.get('/safez')).status === 200);
    };
    for (const server of [second, third]) server.args = [...args, '--requirepass', 'old'];
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
    expect(await askAll('PING', 'AUTH old')).to.deep.equal(Array(3).fill('NOAUTH OK'));
    const nameOf = ({ host, port }: PiazzaServer): string => `${host}-${port}`;
    const sides = [[first], [second, third]].map((side) => JSON.stringify(side.map(nameOf).sort()));
    await until('the status names both sides', async () => {
      const status = await statusWith('old');
      return sides.every(
        (side) => status.includes(`[${side},`) || status.includes(`,${side}],"isOverridden"`),
      );
    });
    expect(servers.flatMap(({ program }) => program.errors).join()).to.contain(
      'configurations differ in users',
    );

    await restart(first, 'new');
    await restart(second, 'new');
    // The first machine's configuration has never had the old password, so it has replaced none.
    expect(await askAll('AUTH old', 'AUTH new')).to.deep.equal(['OK OK', 'WRONGPASS OK', 'OK OK']);
    await restart(third, 'new');
    await until('the old password has ended', async () =>
      (await askAll('AUTH old', 'AUTH new')).every((replies) => replies === 'WRONGPASS OK'),
    );
    expect(await statusWith('new')).not.to.contain('"users"');

    expect(await ask(first, 'AUTH new', 'CONFIG SET requirepass newer')).to.equal('OK OK');
    const leads = async (server: PiazzaServer): Promise<boolean> =>
      /^piazza_healthy /m.test((await server.get('/metrics')).text);
    let leader = first;
    await until('one leads', async () => {
      const at = (await Promise.all(servers.map(leads))).indexOf(true);
      leader = servers[at] ?? leader;
      return at >= 0;
    });
    await leader.kill();
    const others = servers.filter((server) => server !== leader);
    await until('another one leads', async () => (await Promise.all(others.map(leads))).includes(true));
    await leader.start();
    await untilHealthy(servers);
    expect(await askAll('AUTH new', 'AUTH newer')).to.deep.equal(Array(3).fill('WRONGPASS OK'));
    expect(await statusWith('newer')).to.contain('"isOverridden":true');
  });

  it('keep a server from starting with an emptied users file', async () => {
    servers = piazzaServers(1, ['--aclfile', fileWith('users', 'user default on >pw ~* &* +@all')]);
    const [server] = servers as [PiazzaServer];
    await server.start();
    await server.kill();
    fileWith('users', '');
    await server.start().then(
      () => expect.fail('it has started'),
      () => expect(server.program.tail).to.contain('restore the file'),
    );
  });

  it('refuse a replaced password at the edited machine, also alone, and never show it its successor', async () => {
    servers = machinesWith('requirepass winter\n');
    const [first, second, third] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    const read = (server: PiazzaServer, password: string): Promise<string> =>
      ask(server, `AUTH ${password}`, 'CONFIG GET requirepass');
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
    // After a rewrite, the machines tell each other the passwords of their files.
    expect(await ask(first, 'AUTH winter', 'CONFIG REWRITE')).to.equal('OK OK');
    await first.kill();
    fileWith(first.host, 'requirepass spring\n');
    await first.start();
    expect(await read(first, 'winter')).to.equal('WRONGPASS NOAUTH');
    await until('the edit counts', async () => (await ask(second, 'AUTH spring')) === 'OK');
    await untilHealthy(servers);
    expect(await Promise.all(servers.map((server) => read(server, 'winter')))).to.deep.equal([
      'WRONGPASS NOAUTH',
      'OK requirepass winter',
      'OK requirepass winter',
    ]);
    expect(await read(first, 'spring')).to.equal('OK requirepass spring');

    await first.kill();
    fileWith(first.host, 'requirepass summer\n');
    const revoke = ['AUTH winter', 'CONFIG SET requirepass autumn', 'CONFIG REWRITE'];
    await until('it is revoked', async () => /^\w+ OK/.test(await ask(second, 'AUTH autumn', ...revoke)));
    await Promise.all([second, third].map((server) => server.kill()));
    await first.start();
    expect(await validAt([first], 'winter', 'spring', 'summer')).to.deep.equal(['summer']);
  });

  it('stay as they are when a machine joins late with a revoked password', async () => {
    servers = machinesWith('requirepass A\n');
    const [first, second, third] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    await Promise.all([first, second].map((server) => server.start()));
    await until(
      'there is a leader',
      async () => (await ask(first, 'AUTH A', 'CONFIG SET requirepass B')) === 'OK OK',
    );
    expect(await ask(first, 'AUTH B', 'CONFIG REWRITE', 'CONFIG SET requirepass C')).to.equal('OK OK OK');

    await third.start();
    await untilHealthy(servers);
    await until(
      'it has followed the rewrite',
      () => !/requirepass A/.test(readFileSync(third.file ?? '', 'utf8')),
    );
    expect(await validAt(servers, 'A', 'B', 'C')).to.deep.equal(['C', 'C', 'C']);

    await restartAll();
    await until('the saved password is back', async () => (await validAt(servers, 'B')).join() === 'B,B,B');
    expect(await validAt(servers, 'A', 'B', 'C')).to.deep.equal(['B', 'B', 'B']);
    expect(await ask(third, 'AUTH B', 'CONFIG REWRITE')).to.equal('OK OK');
    await until(
      'the files agree',
      async () => !(await ask(first, 'AUTH B', 'PIAZZA STATUS')).includes('"users"'),
    );
    expect(await validAt(servers, 'A', 'B', 'C')).to.deep.equal(['B', 'B', 'B']);
  });

  /**
   * At three machines of version 0.4.0, the files' password A was changed to B and saved, and then to C without a save.
   * The user `app` was made by a command, and its password was replaced. `users-0.5.0-unfinished` went on with a rolling
   * upgrade that was never finished, in which C was saved, and changed to D without a save.
   */
  for (const [fixture, saved] of [
    ['users-0.4.0', 'B'],
    ['users-0.5.0-unfinished', 'C'],
  ] as const)
    it(`that were changed at run time outlive an upgrade, and keep their lifetimes: ${fixture}`, async () => {
      await toolOutput('tar', ['-xzf', `test/fixtures/${fixture}.tar.gz`, '-C', dir]);
      const hosts = readdirSync(dir).filter((name) => name.startsWith('127.'));
      servers = hosts.map((host) => new PiazzaServer(host));
      for (const server of servers) {
        cpSync(join(dir, server.host), server.dir, { recursive: true });
        server.file = join(server.dir, 'redis.conf');
        server.args = ['--servers', hosts.join(), '--secret-file', join(dir, 'secret')];
      }
      const expectSaved = async (): Promise<void> => {
        await restartAll();
        await until('the saved password is back', async () =>
          (await validAt(servers, saved)).every((valid) => valid === saved),
        );
        expect(await validAt(servers, 'A', 'B', 'C', 'D')).to.deep.equal([saved, saved, saved]);
        for (const server of servers)
          expect(await ask(server, 'AUTH app old', 'AUTH app new', 'GET other')).to.match(
            /^WRONGPASS OK NOPERM/,
          );
      };
      await expectSaved();
      expect(await ask(servers[0], `AUTH ${saved}`, 'CONFIG SET requirepass D')).to.equal('OK OK');
      await expectSaved();
    });

  it('are those of all files after ACL LOAD at one machine', async () => {
    const ADMIN = 'user default on >pw ~* &* +@all\n';
    const many = Array.from({ length: 200 }, (_, at) => `user u${at} on >p ~${at}:* +@read -@dangerous`);
    servers = piazzaServers(3, [
      '--secret-file',
      fileWith('secret', 'a secret of more than thirty-two characters'),
    ]);
    for (const server of servers) server.args = [...server.args, '--aclfile', fileWith(server.host, ADMIN)];
    const [first, second] = servers as [PiazzaServer, PiazzaServer];
    await Promise.all(servers.map((server) => server.start()));
    for (const server of servers)
      await until('it is safe', async () => (await server.get('/safez')).status === 200);

    for (const { host } of servers) fileWith(host, '');
    expect(await ask(second, 'AUTH pw', 'ACL LOAD')).to.match(/^OK ERR .* is empty .* restore the file/);
    fileWith(second.host, `${ADMIN}user other on >p +@all`);
    expect(await ask(second, 'AUTH pw', 'ACL LOAD')).to.match(/^OK ERR the users file is different/);
    expect(await ask(first, 'PING', 'AUTH other p')).to.equal('NOAUTH WRONGPASS');
    for (const { host } of servers) fileWith(host, ADMIN + many.join('\n'));
    expect(await ask(second, 'AUTH pw', 'ACL LOAD')).to.equal('OK OK');
    expect(await ask(first, 'AUTH u199 p')).to.equal('OK');
  });
});
