/** Three machines: what a visitor gets at the HTTP port of each, and what a client hears of a change that is not confirmed. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  startPiazzaServers,
} from '../../support/processes/piazza-servers.ts';

describe('each of three machines', () => {
  let servers: readonly PiazzaServer[] = [];
  let clients: readonly Redis[] = [];

  const urlOf = ({ host, httpPort }: PiazzaServer, path: string): string =>
    `http://${host}:${httpPort}${path}`;

  async function pageAt(server: PiazzaServer, path: string, user: string): Promise<string> {
    const headers = { authorization: `Basic ${btoa(`${user}:pw`)}` };
    const response = await fetch(urlOf(server, path), { headers });
    let text = '';
    for await (const part of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
      text += part;
      // The first message of a stream is enough.
      if (text.includes('\n\n')) break;
    }
    return text;
  }

  before(async () => {
    servers = await startPiazzaServers(3);
    clients = servers.map(({ host, port }) => new Redis({ host, port }));
  });

  after(async () => {
    for (const client of clients) client.disconnect();
    await removeAll(servers);
  });

  it('shows events only to visitors who may run PIAZZA EVENTS', async () => {
    await clients[0]?.acl('SETUSER', 'guest', 'on', '>pw', '+piazza|status');
    await clients[0]?.acl('SETUSER', 'auditor', 'on', '>pw', '+piazza|status', '+piazza|events');
    for (const server of servers)
      for (const path of ['/live', '/recording']) {
        expect(await pageAt(server, path, 'auditor'), path).to.include('change user guest');
        expect(await pageAt(server, path, 'guest'), path)
          .to.include('"picture"')
          .and.not.include('"text"');
      }
  });

  it('runs a pipeline at /commands, with a transaction, a short block and a long reply', async () => {
    const elements = Array.from({ length: 20_000 }, (_, at) => `${at}`);
    const commands = [
      ['SELECT', '1'],
      ['BLPOP', 'k', '0.1'],
      ['MULTI'],
      ['RPUSH', 'k', ...elements],
      ['EXEC'],
      ['LRANGE', 'k', '0', '-1'],
      ['DEL', 'k'],
    ];
    const post = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(commands),
    };
    for (const server of servers) {
      const replies: unknown = await (await fetch(urlOf(server, '/commands'), post)).json();
      expect(replies).to.deep.equal(['OK', null, 'OK', 'QUEUED', [elements.length], elements, 1]);
    }
  });

  it('never says ERR of a change that is made while another machine stands still', async () => {
    const [first, second] = clients as readonly [Redis, Redis];
    const { pid } = (servers[2] as PiazzaServer).program;
    process.kill(pid, 'SIGSTOP');
    const outcomes = await Promise.all([
      first.acl('SETUSER', 'late').catch(String),
      second.config('SET', 'maxmemory', '1gb').catch(String),
    ]).finally(() => process.kill(pid, 'SIGCONT'));
    const shown = [await first.acl('USERS'), await second.config('GET', 'maxmemory')].map(String);
    const areMade = [shown[0]?.includes('late'), shown[1]?.includes(`${2 ** 30}`)];
    // The machine may be declared dead in time, and an order that comes during an election may be refused.
    for (const [at, outcome] of outcomes.entries())
      if (areMade[at] === true) expect(outcome).to.match(/^OK$|: UNCERTAIN unconfirmed /);
  });
});

describe('a machine of piazza-server that has not joined its cluster', () => {
  const [server] = piazzaServers(3) as [PiazzaServer]; // There are three.

  after(() => server.remove());

  it("runs the dashboard's commands at its port for clients", async () => {
    await server.start();
    const response = await fetch(`http://${server.host}:${server.httpPort}/commands`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify([['INFO', 'server']]),
    });
    expect(await response.text()).to.include(`tcp_port:${server.port}\\r`);
  });
});
