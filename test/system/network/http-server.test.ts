/** The few pages over HTTP. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { get } from 'node:http';
import { createConnection, type Socket } from 'node:net';

import { expect } from 'chai';

import type { Bound } from '../../../src/common/io/ports.ts';
import { serveHttp } from '../../../src/coordination/io/web/server.ts';
import { statusPages } from '../../../src/coordination/io/web/status-pages.ts';
import { until } from '../../support/processes/program.ts';

const host = '127.0.0.1';

describe('the HTTP server', () => {
  let server: Bound | undefined;
  let notReady: string | undefined;

  before(async () => {
    server = await serveHttp({
      host,
      port: 0,
      names: ['piazza.example'],
      pages: statusPages({
        status: () => ({ epoch: 12, state: 'healthy' }),
        text: () => 'epoch 12, healthy',
        ready: async () => notReady,
        safe: async () => 'there is no second copy',
        metrics: { contentType: 'text/plain; version=0.0.4', text: async () => 'piazza_up 1\n' },
      }),
    });
  });

  after(() => server?.close());

  /** Over a connection of its own, as a health check has it. */
  const isHealthy = (): Promise<boolean> =>
    new Promise((resolve) => {
      get({ host, port: server?.port, path: '/healthz', agent: false }, (response) => {
        response.resume();
        resolve(response.statusCode === 200);
      }).on('error', () => resolve(false));
    });
  const ask = (path: string, method = 'GET'): Promise<Response> =>
    fetch(`http://${host}:${server?.port}${path}`, { method });

  it('answers pipelined requests in their order, and hangs up on a flood of them', async () => {
    const repliesTo = async (paths: readonly string[]): Promise<string> => {
      const socket = createConnection({ host, port: server?.port ?? 0 }).on('error', () => undefined);
      const last = 'GET /healthz HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n';
      socket.write(paths.map((path) => `GET ${path} HTTP/1.1\r\nhost: localhost\r\n\r\n`).join('') + last);
      let heard = '';
      await new Promise((resolve) =>
        socket.on('data', (bytes) => (heard += String(bytes))).on('close', resolve),
      );
      return heard;
    };
    expect(await repliesTo(['/metrics', '/'])).to.match(/piazza_up.*epoch 12.*ok\n$/s);
    const flood = await repliesTo(Array.from({ length: 2_000 }, () => '/metrics'));
    expect(flood.split('piazza_up').length).to.be.below(40);
  });

  it('tells the status as JSON and as text', async () => {
    const status = await ask('/status?pretty');
    expect(status.headers.get('content-type')).to.match(/^application\/json/);
    expect(await status.json()).to.deep.equal({ epoch: 12, state: 'healthy' });
    expect(await (await ask('/')).text()).to.equal('epoch 12, healthy\n');
  });

  it('answers probes', async () => {
    expect(await (await ask('/healthz')).text()).to.equal('ok\n');
    expect((await ask('/readyz')).status).to.equal(200);
    expect((await ask('/safez')).status).to.equal(503);
    notReady = 'the metadata log is being read';
    const reply = await ask('/readyz');
    expect(reply.status).to.equal(503);
    expect(await reply.text()).to.equal('the metadata log is being read\n');
    expect((await ask('/healthz')).status).to.equal(200);
  });

  it('answers only probes if it is asked by the name of somebody else', async () => {
    const statusOf = (path: string, name: string): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        get({ host, port: server?.port, path, headers: { host: name } }, (response) => {
          response.resume();
          resolve(response.statusCode);
        }).on('error', reject);
      });
    for (const path of ['/', '/status', '/metrics', '/admin'])
      expect(await statusOf(path, 'evil.example'), path).to.equal(421);
    expect(await statusOf('/healthz', 'evil.example')).to.equal(200);
    expect(await statusOf('/status', 'piazza.example:7080')).to.equal(200);
  });

  it('hands the metrics over in their own type', async () => {
    const metrics = await ask('/metrics');
    expect(metrics.headers.get('content-type')).to.equal('text/plain; version=0.0.4');
    expect(await metrics.text()).to.equal('piazza_up 1\n');
  });

  it('answers HEAD with the head', async () => {
    const reply = await ask('/status', 'HEAD');
    expect(reply.status).to.equal(200);
    expect(Number(reply.headers.get('content-length'))).to.be.greaterThan(10);
    expect(await reply.text()).to.equal('');
  });

  it('says what it does not have, and what it does not do', async () => {
    const missing = await ask('/admin');
    expect(missing.status).to.equal(404);
    expect(await missing.text()).to.equal(
      'page not found; there are / /status /healthz /readyz /safez /metrics\n',
    );
    const write = await ask('/status', 'POST');
    expect(write.status).to.equal(405);
    expect(write.headers.get('allow')).to.equal('GET, HEAD');
  });

  it('answers health checks at once although all its places are taken by half a request each', async () => {
    const connect = (): Socket =>
      createConnection({ host, port: server?.port ?? 0 })
        .on('error', () => undefined)
        .on('connect', function (this: Socket) {
          this.write('GET / HTTP/1.1\r\nhost: ');
        })
        .resume();
    const half: Socket[] = [];
    // What overflows the listen backlog connects only seconds later.
    while (half.length < 2_100) {
      const group = Array.from({ length: 100 }, connect);
      half.push(...group);
      await Promise.all(group.map((socket) => once(socket, 'connect')));
    }
    expect(await isHealthy()).to.equal(true);
    await until('all of them are closed', () => half.every(({ destroyed }) => destroyed));
  });

  it("gives a client only seconds for its headers, by Node's own timer", async () => {
    let limitMs = Infinity;
    const note = ({ server: node }): void =>
      void (limitMs = node.headersTimeout + node.connectionsCheckingInterval);
    subscribe('http.server.request.start', note);
    await isHealthy().finally(() => unsubscribe('http.server.request.start', note));
    expect(limitMs).to.be.at.most(6_000);
  });

  it('turns strange bytes and endless headers away', async () => {
    for (const bytes of [
      '\u0000\u0001\u0002\r\n\r\n',
      `GET / HTTP/1.1\r\nx: ${'y'.repeat(20_000)}\r\n\r\n`,
    ]) {
      const socket = createConnection({ host, port: server?.port ?? 0 });
      const reply = await new Promise<string>((resolve) => {
        let text = '';
        socket.on('data', (chunk) => (text += chunk.toString()));
        socket.on('error', () => undefined).on('close', () => resolve(text));
        socket.write(bytes);
      });
      expect(reply).to.match(/^HTTP\/1\.1 4(00|31) /);
    }
    expect((await ask('/healthz')).status).to.equal(200);
  });
});
