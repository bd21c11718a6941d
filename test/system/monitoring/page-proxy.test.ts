/** The two halves of the proxy for the leader's pages, joined by a function instead of a link. */
import { randomBytes } from 'node:crypto';
import type { ServerResponse } from 'node:http';

import { expect } from 'chai';

import type { Bound } from '../../../src/common/io/ports.ts';
import { Failure } from '../../../src/common/reply.ts';
import { ProxiedPages } from '../../../src/coordination/io/web/proxied-pages.ts';
import { proxyTo, type Upstream } from '../../../src/coordination/io/web/proxy.ts';
import { type HttpRoute, routeAmong, send, serveHttp } from '../../../src/coordination/io/web/server.ts';
import { until } from '../../support/processes/program.ts';

const LARGE = randomBytes(4 << 20);

describe('the proxy for the pages of the leader', () => {
  const streams = new Set<ServerResponse>();
  const stream: HttpRoute = (_, response) => {
    streams.add(response.on('close', () => streams.delete(response)));
    response.write('first');
  };
  const pages = new Map<string, HttpRoute>([
    ['/large', (_, response) => send(response, 200, 'application/octet-stream', LARGE)],
    ['/stream', stream],
  ]);
  const leader = new ProxiedPages(routeAmong(pages));
  let ask: Upstream;
  let standby: Bound;

  const get = (path: string, init: RequestInit = {}): Promise<Response> =>
    fetch(`http://127.0.0.1:${standby.port}${path}`, init);

  before(async () => {
    const proxy = (): HttpRoute => proxyTo((args) => ask(args));
    standby = await serveHttp({ host: '127.0.0.1', port: 0, names: [], pages: new Map(), proxy });
  });

  beforeEach(() => (ask = (args) => leader.answer(args.slice(1).map(String))));

  after(() => standby.close());

  it('brings a large page unchanged, and only its head for HEAD', async () => {
    expect(LARGE.equals(Buffer.from(await (await get('/large')).arrayBuffer()))).to.equal(true);
    const head = await get('/large', { method: 'HEAD' });
    expect([head.headers.get('content-length'), await head.text()]).to.deep.equal([`${LARGE.length}`, '']);
  });

  it('brings the status of a page that is not there', async () => {
    expect((await get('/nothing')).status).to.equal(404);
  });

  it('answers a burst of more requests than the leader has room for', async () => {
    const opened = Array.from({ length: 200 }, () =>
      leader.answer(['open', JSON.stringify({ method: 'GET', url: '/nothing', headers: {} })]),
    );
    const statuses = opened.map(async (opening) => {
      const { id, status } = JSON.parse(String(await opening));
      await leader.answer(['close', id]);
      return status;
    });
    expect(new Set(await Promise.all(statuses))).to.deep.equal(new Set([404]));
  });

  it('refuses more streams than the leader has room for, and closes those whose visitors leave', async () => {
    const leaving = new AbortController();
    const opened = await Promise.all(
      Array.from({ length: 65 }, () => get('/stream', { signal: leaving.signal })),
    );
    expect(opened.filter(({ status }) => status === 503)).to.have.length(1);
    leaving.abort();
    await until('no streams', () => streams.size === 0);
    expect((await get('/nothing')).status).to.equal(404);
  });

  for (const [how, outcome] of [
    ['end', 'firstlast'],
    ['destroy', 'cut'],
  ] as const)
    it(`tells the visitor whether a stream was whole, after ${how}() at the leader`, async () => {
      const response = await get('/stream');
      for (const open of streams) open.write('last', () => open[how]());
      expect(await response.text().catch(() => 'cut')).to.equal(outcome);
    });

  it('answers 503 when the leader is gone', async () => {
    ask = () => Promise.resolve(new Failure('ERR it is gone'));
    const response = await get('/large');
    expect([response.status, await response.text()]).to.deep.equal([503, 'it is gone\n']);
  });

  it('answers 503 while the leader has no pages', async () => {
    ask = () => Promise.resolve(undefined);
    expect((await get('/large')).status).to.equal(503);
  });
});
