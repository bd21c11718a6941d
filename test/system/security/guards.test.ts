/** The guards of a `piazza-server` behind its doors. Who gets in at all is in `doors.test.ts`. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { decodeStatus } from '../../../src/common/message/admin.ts';
import type { Usage } from '../../../src/common/message/usage.ts';
import { Authority } from '../../support/certificates.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const PASSWORD = 'open-sesame';
const DAY_MS = 86_400_000;

describe('a piazza-server with mutual TLS and a password', () => {
  let dir: string;
  let server: PiazzaServer;
  let trust: { ca: Buffer; servername: string };
  let own: { cert: Buffer; key: Buffer };
  let admin: Redis;

  const connect = (username = 'default'): Redis =>
    new Redis({
      host: server.host,
      port: server.port,
      tls: { ...trust, ...own },
      username,
      password: PASSWORD,
    });

  async function ask(options: RequestOptions, body?: string): Promise<string> {
    const usual = { host: server.host, port: server.httpPort, auth: `:${PASSWORD}`, agent: false };
    const [response] = (await once(request({ ...usual, ...trust, ...options }).end(body), 'response')) as [
      IncomingMessage,
    ];
    return `${response.statusCode} ${await text(response)}`;
  }

  const post = (options: RequestOptions, ...commands: readonly string[]): Promise<string> =>
    ask(
      { path: '/console', method: 'POST', headers: { 'content-type': 'application/json' }, ...options },
      JSON.stringify({ commands }),
    );

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-guards-'));
    const authority = new Authority(dir);
    const [ours, theirs] = [authority.sign('server', 10), authority.sign('client')];
    trust = { ca: readFileSync(authority.files.cert), servername: 'localhost' };
    own = { cert: readFileSync(theirs.cert), key: readFileSync(theirs.key) };
    [server] = piazzaServers(1, [
      '--tls-cert',
      ours.cert,
      '--tls-key',
      ours.key,
      '--tls-protocols',
      'TLSv1.3',
      '--tls-ca-cert-file',
      authority.files.cert,
      '--tls-auth-clients',
      'yes',
      '--requirepass',
      PASSWORD,
    ]) as [PiazzaServer];
    await server.start();
    admin = connect();
    await admin.set('k', 'private');
  });

  after(async () => {
    admin?.disconnect();
    await removeAll([server]);
    rmSync(dir, { recursive: true });
  });

  it('speaks only the protocols that are allowed', async () => {
    const outcome = await ask({ path: '/healthz', maxVersion: 'TLSv1.2' }).catch(String);
    expect(outcome).to.include('protocol version');
  });

  it('lets MONITOR and ACL LOG see the commands of a visitor', async () => {
    const monitor = await admin.monitor();
    const seen: string[] = [];
    monitor.on('monitor', (_: string, args: readonly string[]) => seen.push(args.join(' ')));
    await post(own, 'SET e 1');
    await until('it is seen', () => seen.includes('SET e 1')).finally(() => monitor.disconnect());
    await admin.acl('SETUSER', 'guest', 'on', `>${PASSWORD}`, '+piazza|status', '+@connection');
    expect(await post({ ...own, auth: `guest:${PASSWORD}` }, 'GET k')).to.include('NOPERM');
    expect((await admin.acl('LOG', 1)).flat()).to.include.members(['guest', 'get']);
  });

  it('has the wrong passwords and the denials of its HTTP port in ACL LOG', async () => {
    await admin.acl('SETUSER', 'blind', 'on', `>${PASSWORD}`);
    const isLogged = async (...args: readonly string[]): Promise<boolean> => {
      const entry = (await admin.acl('LOG', 1)).flat();
      return args.every((arg) => entry.includes(arg));
    };
    expect(await ask({ ...own, path: '/status', auth: 'blind:wrong' })).to.match(/^401 /);
    await until('the password is logged', () => isLogged('auth', 'blind'));
    expect(await ask({ ...own, path: '/status', auth: `blind:${PASSWORD}` })).to.match(/^403 /);
    await until('the denial is logged', () => isLogged('piazza|status', 'blind'));
  });

  it('reports its guards, and no unknown command of a client that has not logged in', async () => {
    const stranger = connectTls({ host: server.host, port: server.port, ...trust, ...own });
    stranger.write('stranger\r\n');
    await once(stranger, 'data').finally(() => stranger.destroy());
    await admin.call('member').catch(String);
    const usage = async (): Promise<Usage | undefined> =>
      decodeStatus(String(await admin.call('PIAZZA', 'STATUS')))?.slaves[0]?.usage;
    await until('it has reported', async () => JSON.stringify(await usage())?.includes('member'));
    const { guards, unknownCommands } = (await usage()) ?? {};
    expect(unknownCommands).to.deep.equal([{ name: 'member', count: 1 }]);
    expect(guards).to.include({ isExposed: false, needsLogin: true, isProtected: true });
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A certificate expires at an instant.
    expect(guards?.certificateExpiresAt).to.be.closeTo(Date.now() + 10 * DAY_MS, DAY_MS);
  });

  it('serves no blocked client whose rights have been taken', async () => {
    await admin.acl('SETUSER', 'worker', 'on', `>${PASSWORD}`, '~*', '+@all');
    const worker = connect('worker');
    const popped = worker.blpop('queue', 0).catch(String);
    await until('it is blocked', async () => (await admin.info('clients')).includes('blocked_clients:1'));
    await admin.acl('SETUSER', 'worker', 'resetkeys');
    await admin.rpush('queue', 'secret');
    expect(await popped.finally(() => worker.disconnect())).to.include('NOPERM');
    expect(await admin.lrange('queue', 0, -1)).to.deep.equal(['secret']);
  });

  it("keeps its password out of the process list, and a script's words out of the metrics", async () => {
    const args = readFileSync(`/proc/${server.program.pid}/cmdline`, 'latin1');
    expect(args).to.include('--port').and.not.include(PASSWORD);
    await admin.eval("return redis.error_reply('CARD4111 declined')", 1, 'k').catch(String);
    expect(await ask({ path: '/metrics' }))
      .to.include('code="OTHER"')
      .and.not.include('CARD4111');
  });
});
