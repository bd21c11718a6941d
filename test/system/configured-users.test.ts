/** What the configuration says about users holds after starts, restarts and failovers of real machines. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../support/processes/piazza-servers.ts';
import { until } from '../support/processes/program.ts';
import { runTool } from '../support/processes/tools.ts';

const PRIVATE = { mode: 0o600 };

async function ask({ host, port }: PiazzaServer, ...commands: readonly string[]): Promise<string> {
  const { out } = await runTool('redis-cli', ['-h', host, '-p', `${port}`], { input: commands.join('\n') });
  return out
    .replace(/^(WRONGPASS|NOAUTH).*/gm, '$1')
    .trim()
    .split(/\n+/)
    .join(' ');
}

describe('the users of the configuration', function () {
  this.timeout(60_000);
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
    expect(await askAll('AUTH old', 'AUTH new')).to.deep.equal(Array(3).fill('OK OK'));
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

    fileWith(second.host, 'user other on >p +@all');
    expect(await ask(second, 'AUTH pw', 'ACL LOAD')).to.match(/^OK ERR the users file is different/);
    expect(await ask(first, 'PING', 'AUTH other p')).to.equal('NOAUTH WRONGPASS');
    for (const { host } of servers) fileWith(host, ADMIN + many.join('\n'));
    expect(await ask(second, 'AUTH pw', 'ACL LOAD')).to.equal('OK OK');
    expect(await ask(first, 'AUTH u199 p')).to.equal('OK');
  });
});
