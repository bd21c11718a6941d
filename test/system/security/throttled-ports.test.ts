/** However much those without a login send at once, each kind of port does only a little of it in one turn of the event loop. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectSecurely, createServer } from 'node:tls';

import { expect } from 'chai';

import { throttleHandshakes } from '../../../src/common/io/throttle/handshakes.ts';
import { type HttpRoute, sendText, serveHttp } from '../../../src/coordination/io/web/server.ts';
import { Echo, RawClient, serveEcho, SOCKETS } from '../../support/fakes/echo-server.ts';
import { PATIENCE_MS, until } from '../../support/processes/program.ts';

const CLIENTS = 40;
const host = '127.0.0.1';

/** Work of a millisecond at least, so that a slice has room for two or three on any machine. */
class Work {
  done = 0;
  mostInTurn = 0;
  #inTurn = 0;

  do(): void {
    if (this.#inTurn === 0) setImmediate(() => (this.#inTurn = 0));
    this.#inTurn += 1;
    this.done += 1;
    this.mostInTurn = Math.max(this.mostInTurn, this.#inTurn);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- Slices are measured in time, and a slower machine only fills them sooner.
    for (const end = performance.now() + 1; performance.now() < end;);
  }
}

describe('work before a login', () => {
  let work: Work;
  let clients: readonly RawClient[];
  let close: () => unknown;

  beforeEach(() => {
    work = new Work();
    clients = [];
  });

  afterEach(async () => {
    for (const { socket } of clients) socket.destroy();
    await close();
  });

  async function connectAll(port: number): Promise<void> {
    clients = await Promise.all(Array.from({ length: CLIENTS }, () => RawClient.connect(port)));
  }

  function sendAll(bytes: string | Buffer): void {
    for (const { socket } of clients) socket.write(bytes);
  }

  async function expectPaced(pieces: number): Promise<void> {
    await until('all is done', () => work.done === pieces * CLIENTS);
    expect(work.mostInTurn).to.be.below(10);
  }

  for (const kind of SOCKETS) {
    for (const isPublic of [false, true])
      it(`is paced for ${isPublic ? 'users of a public port' : 'strangers'}, on ${kind}`, async () => {
        const echo = Object.assign(new Echo(), { isClosed: !isPublic });
        const answer = echo.commands.bind(echo);
        echo.commands = (connection, commands) => {
          work.do();
          answer(connection, commands);
        };
        const server = await serveEcho(kind, echo, { limits: { isPublic } });
        close = () => server.close();
        await connectAll(server.port);
        sendAll('a\nb\nc\n');
        await expectPaced(3);
        for (const client of clients)
          expect(await client.hear(21)).to.equal('$1\r\na\r\n$1\r\nb\r\n$1\r\nc\r\n');
      });

    it(`ends for a stranger that does not read its replies, on ${kind}`, async () => {
      const echo = Object.assign(new Echo(), { isClosed: true });
      const server = await serveEcho(kind, echo);
      close = () => server.close();
      clients = [await RawClient.connect(server.port)];
      clients[0]?.socket.pause().write('VALUE 100000\n'.repeat(1_000));
      await until('it is cut off', () => echo.ends === 1);
      expect(echo.handed).to.be.below(1_000);
    });
  }

  it('is paced for HTTP requests', async () => {
    const page: HttpRoute = (_, response) => {
      work.do();
      sendText(response, 200, 'ok');
    };
    const server = await serveHttp({ host, port: 0, names: [], pages: new Map([['/healthz', page]]) });
    close = () => server.close();
    await connectAll(server.port);
    sendAll('GET /healthz HTTP/1.1\r\nhost: a\r\n\r\n'.repeat(3));
    await expectPaced(3);
  });

  it('ends at a CONNECT that has waited with more behind it', async () => {
    const page: HttpRoute = (_, response) => {
      work.do();
      sendText(response, 200, 'ok');
    };
    const server = await serveHttp({ host, port: 0, names: [], pages: new Map([['/healthz', page]]) });
    close = () => server.close();
    await connectAll(server.port);
    const { socket } = await RawClient.connect(server.port);
    const closed = new Promise((resolve) => socket.on('error', () => undefined).once('close', resolve));
    const request = 'GET /healthz HTTP/1.1\r\nhost: a\r\n\r\n';
    socket.write(request.replace('healthz', 'other'));
    await once(socket, 'data');
    sendAll(request);
    socket.setNoDelay().write('CONNECT a:1 HTTP/1.1\r\nhost: a\r\n\r\n');
    for (let turn = 0; turn < 3; turn += 1) await new Promise(setImmediate);
    socket.write(request);
    await closed;
    await expectPaced(1);
  });

  it('is paced for TLS handshakes, also if the hello comes in parts', async () => {
    const server = createServer({ SNICallback: () => work.do() });
    throttleHandshakes(server, PATIENCE_MS);
    await once(server.listen(0, host), 'listening');
    close = () => server.close();
    const hello = await new Promise<Buffer>((write) => {
      connectSecurely({ servername: 'a', socket: new Duplex({ read: () => undefined, write }) });
    });
    await connectAll((server.address() as AddressInfo).port);
    sendAll(hello.subarray(0, 3));
    await new Promise(setImmediate);
    sendAll(hello.subarray(3));
    await expectPaced(1);
  });
});
