/** A server that may open few files: it has fewer clients, and tells the others. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { clientsMaxOf } from '../../../src/redis/frontend/connections/io/open-files.ts';
import { RawClient, SOCKETS } from '../../support/fakes/echo-server.ts';
import { FakeCoordination } from '../../support/fakes/fake-coordination.ts';
import { freePort } from '../../support/processes/free-port.ts';
import { programFile, until } from '../../support/processes/program.ts';

const FILES = 256;
const ROOM = clientsMaxOf(FILES);
const TOO_MANY = '-ERR max number of clients reached\r\n';

for (const kind of SOCKETS)
  describe(`a server on ${kind} that may open few files`, () => {
    const ends: (() => void)[] = [];

    afterEach(() => {
      for (const end of ends.splice(0).reverse()) end();
    });

    it('says how many clients it takes, and answers all others, too', async () => {
      const dir = mkdtempSync(join(tmpdir(), 'piazza-files-'));
      ends.push(() => rmSync(dir, { recursive: true }));
      const port = await freePort();
      const args = ['--port', port, '--peer-port', 0, '--http-port', 0, '--dir', dir];
      const command = [process.execPath, programFile('coordination-server'), ...args.map(String)];
      const sockets = kind === 'net' ? ['--sockets', 'net'] : [];
      const server = spawn('sh', ['-c', `ulimit -n ${FILES}; exec "$0" "$@"`, ...command, ...sockets]);
      ends.push(() => server.kill('SIGKILL'));
      let log = '';
      let out = '';
      server.stderr.on('data', (text) => (log += String(text)));
      server.stdout.on('data', (text) => (out += String(text)));
      await until('it is ready', () => out.includes('ready'));
      expect(log).to.include(`there is room for ${ROOM} clients instead of 10000`);

      const clients: RawClient[] = [];
      ends.push(() => clients.forEach(({ socket }) => socket.destroy()));
      for (let count = 0; count < ROOM + 200; count += 1) clients.push(await RawClient.connect(port));
      for (const client of clients) client.send(['PING']);
      const replies = await Promise.all(clients.map((client) => client.hear(7)));
      const told = replies.filter((reply) => reply === TOO_MANY).length;
      expect(replies.filter((reply) => reply === '+PONG\r\n')).to.have.length(ROOM);
      expect(told).to.equal(200);

      clients[0]?.send(['CONFIG', 'GET', 'maxclients']);
      expect(await clients[0]?.hear(37)).to.include(`\r\n${ROOM}\r\n`);
      server.kill('SIGTERM');
      await once(server, 'close');
    });
  });

describe('a slave that may open few files', () => {
  it('outlives strangers at its peer port who take all of them', async () => {
    const coordination = await new FakeCoordination().open();
    const options = ['--id', 's1', '--storage', 'memory', '--coordination', `127.0.0.1:${coordination.port}`];
    const command = [process.execPath, programFile('slave-server'), ...options];
    const slave = spawn('sh', ['-c', `ulimit -n ${FILES}; exec "$0" "$@"`, ...command]);
    const strangers: RawClient[] = [];
    try {
      let out = '';
      slave.stdout.on('data', (text) => (out += String(text)));
      await until('it is ready', () => out.includes('ready'));
      const [, port, peerPort] = /port=(\d+) peer-port=(\d+)/.exec(out) ?? [];
      for (let count = 0; count < FILES; count += 1)
        strangers.push(await RawClient.connect(Number(peerPort)));
      const isServing = async (): Promise<boolean> => {
        const client = await RawClient.connect(Number(port));
        strangers.push(client);
        client.send(['PING']);
        return (await client.hear(7)) === '+PONG\r\n';
      };
      await until('it has lost its patience with them', isServing, { now: () => out });
    } finally {
      for (const { socket } of strangers) socket.destroy();
      slave.kill('SIGKILL');
      await coordination.close();
    }
  });
});
