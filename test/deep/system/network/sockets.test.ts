/** Clients' sockets, of both kinds, at their limits. What servers do on them is in `resp-server.test.ts`. */
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { expect } from 'chai';

import type { RespServer } from '../../../../src/redis/frontend/connections/io/server.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { Echo, RawClient, serveEcho, settled, SOCKETS } from '../../../support/fakes/echo-server.ts';

const run = promisify(execFile);

/** A program that opens this many connections before it asks anything. It is one of its own, for its open files count. */
const TEN_THOUSAND = `
  const { connect } = require('node:net');
  const sockets = [];
  let answered = 0;
  const open = () => {
    if (sockets.length === 10_000) return sockets.forEach((one) => one.write('ECHO x\\r\\n'));
    const socket = connect(Number(process.argv[1]), '127.0.0.1', open);
    socket.on('data', () => {
      answered += 1;
      if (answered === 10_000) process.stdout.write('10000 answered', () => process.exit());
    });
    sockets.push(socket);
  };
  open();`;

/** TCP_KEEPIDLE, TCP_KEEPINTVL and TCP_KEEPCNT of those of our files that are sockets. */
function probesOf(files: readonly number[]): readonly (readonly number[])[] {
  const library = createRequire(import.meta.url)('koffi').load('');
  const option = library.func('int getsockopt(int, int, int, void *, void *)');
  const read = (file: number, name: number): number => {
    const value = new Int32Array(1);
    option(file, 6, name, value, new Int32Array([value.byteLength]));
    return value[0] ?? 0;
  };
  return files.map((file) => [4, 5, 6].map((name) => read(file, name)));
}

for (const kind of SOCKETS)
  describe(`sockets on ${kind}`, () => {
    let server: RespServer;
    let echo: Echo;
    const clients: RawClient[] = [];

    const serve = async (host?: string): Promise<void> => {
      echo = new Echo();
      server = await serveEcho(kind, echo, { host });
    };

    const join = async (): Promise<RawClient> => {
      const client = await RawClient.connect(server.port);
      clients.push(client);
      return client;
    };

    afterEach(async () => {
      for (const client of clients.splice(0)) client.socket.destroy();
      await server.close();
    });

    it('answers more commands than fit into any buffer, to a client that reads late', async () => {
      await serve();
      const client = await join();
      const count = 100_000;
      const asked = Buffer.concat(
        Array.from({ length: count }, (_, index) => encodeCommand(['ECHO', `${index}`])),
      );
      client.socket.pause();
      client.socket.write(asked);
      await settled();
      client.socket.resume();
      const replies = Array.from(
        { length: count },
        (_, index) => `$${`${index}`.length}\r\n${index}\r\n`,
      ).join('');
      expect((await client.hear(replies.length)) === replies).to.equal(true);
    });

    it('goes on when clients reset their connections at any moment', async () => {
      await serve();
      const steady = await join();
      for (let round = 0; round < 20; round += 1) {
        const rude = await Promise.all(Array.from({ length: 10 }, () => RawClient.connect(server.port)));
        for (const [index, { socket }] of rude.entries()) {
          for (let sent = 0; sent < index; sent += 1) socket.write(encodeCommand(['VALUE', '100000']));
          setTimeout(() => socket.resetAndDestroy(), index % 4);
        }
        steady.send(['ECHO', 'x']);
        await steady.hear(7 * (round + 1));
      }
      while (server.connections.size > 1) await settled();
      expect(echo.ends).to.equal(200);
    });

    it('serves ten thousand clients', async () => {
      await serve();
      const { stdout } = await run(process.execPath, ['-e', TEN_THOUSAND, `${server.port}`]);
      expect(stdout).to.equal('10000 answered');
      while (server.connections.size > 0) await settled();
      expect(echo.ends).to.equal(10_000);
    });

    it('asks clients that say nothing whether they are still there', async () => {
      await serve();
      await join();
      const own = probesOf(readdirSync('/proc/self/fd').map(Number));
      // Silence before the first question and between the others, in seconds, and how many there are. Node's are its own.
      expect(own).to.deep.include(kind === 'net' ? [300, 1, 10] : [300, 100, 3]);
    });

    it('listens on IPv6, too', async () => {
      await serve('::1');
      const client = await RawClient.connect(server.port, '::1');
      clients.push(client);
      client.send(['ECHO', 'x']);
      await client.hear(7);
      expect(server.connections.get(1)?.localAddress).to.equal(`[::1]:${server.port}`);
      expect(server.connections.get(1)?.remoteAddress).to.equal(`[::1]:${client.socket.localPort}`);
    });
  });

describe('sockets without the package koffi', () => {
  it("are Node's own", async () => {
    const missing =
      "require('module')._resolveFilename = ((find) => (name, ...rest) => { if (name === 'koffi') throw new Error('missing'); return find(name, ...rest); })(require('module')._resolveFilename);";
    const choose = `import('${join(process.cwd(), 'src/common/io/sockets/sockets.ts')}').then(async ({ socketsOf }) => process.stdout.write((await socketsOf('auto')).kind))`;
    const { stdout } = await run(process.execPath, ['--import', 'tsx', '-e', `${missing} ${choose}`]);
    expect(stdout).to.equal('net');
  });
});
