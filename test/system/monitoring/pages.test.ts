/** The pages of the leader at the HTTP port of a standby, with TLS and a password. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { expect } from 'chai';

import type { Status } from '../../../src/common/message/admin.ts';
import { Authority } from '../../support/certificates.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

describe('the HTTP port of a standby', () => {
  let dir: string;
  let ca: Buffer;
  let servers: readonly PiazzaServer[] = [];
  let leader: PiazzaServer;
  let standby: PiazzaServer;

  async function open({ host, httpPort: port }: PiazzaServer, options: RequestOptions, body?: string) {
    const usual = { host, port, ca, servername: 'localhost', auth: ':sesame', agent: false };
    const [response] = await once(request({ ...usual, ...options }).end(body), 'response');
    return response as IncomingMessage;
  }

  const textAt = async (server: PiazzaServer, path: string): Promise<string> =>
    text(await open(server, { path }));

  async function leaderAt(server: PiazzaServer): Promise<PiazzaServer | undefined> {
    const response = await open(server, { path: '/status' });
    if (response.statusCode !== 200) return undefined;
    const { machines = [] } = JSON.parse(await text(response)) as Status;
    const leads = machines.find((machine) => machine.servers[0]?.state === 'leads');
    return servers.find(({ host, port }) => leads?.address === `${host}:${port}`);
  }

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-pages-'));
    writeFileSync(join(dir, 'secret'), 'x'.repeat(32), { mode: 0o600 });
    const authority = new Authority(dir);
    const { cert, key } = authority.sign('server');
    ca = readFileSync(authority.files.cert);
    const tls = ['--tls-cert', cert, '--tls-key', key];
    servers = piazzaServers(3, ['--secret-file', join(dir, 'secret'), '--password', 'sesame', ...tls]);
    await Promise.all(servers.map((server) => server.start()));
    for (const server of servers)
      await until('safe', async () => (await textAt(server, '/safez')) === 'ok\n');
    const named = await leaderAt(servers[0]);
    [leader] = servers.filter((server) => server === named);
    [standby] = servers.filter((server) => server !== named);
  });

  after(async () => {
    await removeAll(servers);
    rmSync(dir, { recursive: true, force: true });
  });

  it('has the status of the leader', async () => {
    expect(await textAt(standby, '/')).to.match(/^healthy/);
    expect(await leaderAt(standby)).to.equal(leader);
  });

  it('checks the password, the name and the page that asks', async () => {
    const asked: readonly RequestOptions[] = [
      { path: '/status', auth: undefined },
      { path: '/status', auth: ':wrong' },
      { path: '/status', headers: { host: 'other.example' } },
      { path: '/recording', headers: { origin: 'https://other.example' } },
      { path: '/recording', headers: { host: 'localhost:1', origin: 'https://localhost:1' } },
    ];
    const replies = await Promise.all(asked.map((options) => open(standby, options)));
    expect(replies.map((reply) => reply.resume().statusCode)).to.deep.equal([401, 401, 421, 403, 200]);
  });

  it('runs the commands of the dashboard', async () => {
    const options = { path: '/commands', method: 'POST', headers: { 'content-type': 'application/json' } };
    const reply = await open(standby, options, '[["SET","a","1"],["GET","a"]]');
    expect(JSON.parse(await text(reply))).to.deep.equal(['OK', '1']);
  });

  it('streams the changes until the leader dies, and then has the pages of the next one', async () => {
    const stream = await open(standby, { path: '/live' });
    let events = '';
    stream.on('data', (part) => (events += part)).on('error', () => undefined);
    await until('a picture and a change', () => /"kind":"picture".*"kind":"change"/s.test(events));
    await leader.kill();
    await until('the end of the stream', () => stream.destroyed);
    for (const server of servers.filter((one) => one !== leader))
      await until('another leader', async () => ![undefined, leader].includes(await leaderAt(server)));
  });
});
