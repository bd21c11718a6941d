/** What the coordination server sends to a browser, without one (`test/browser` has the pages in use). */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { expect } from 'chai';

import type { ConsoleServer } from '../../../src/common/message/console.ts';
import type { PictureUpdate } from '../../../src/status/picture.ts';
import { Program } from '../../support/processes/program.ts';

/** The page of a cluster must open at once, also far away from it. */
const DASHBOARD_BYTES_MAX = 56 * 1024;

describe('the pages of the dashboard', () => {
  let dir: string;
  let server: Program;
  let address: string;

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-pages-'));
    const ports = ['--port', '0', '--peer-port', '0', '--http-port', '0'];
    server = new Program('coordination-server', ['--dir', dir, ...ports, '--http-writes', 'no']);
    const [, port] = /http-port=(\d+)/.exec(await server.line('ready ')) ?? [];
    address = `http://127.0.0.1:${port}`;
  });

  after(async () => {
    await server.kill();
    rmSync(dir, { recursive: true, force: true });
  });

  const html = { headers: { accept: 'text/html' } };
  const run = (...commands: readonly (readonly string[])[]): Promise<Response> =>
    fetch(`${address}/commands`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(commands),
    });

  it('are small', () => {
    const files = ['index.html', 'ring.js', 'style.css'].map((name) =>
      readFileSync(`dist/dashboard/${name}`),
    );
    const bytes = files.reduce((sum, file) => sum + gzipSync(file, { level: 9 }).length, 0);
    expect(bytes).to.be.below(DASHBOARD_BYTES_MAX);
  });

  it('have a simulator that imports no module of Node, which a browser lacks', () => {
    expect(readFileSync('dist/dashboard/world.js', 'utf8').match(/from"node:\w+"/g)).to.equal(null);
  });

  it('are for browsers; programs get the status as text', async () => {
    const page = await fetch(`${address}/`, html);
    expect(await page.text()).to.match(/^<!doctype html>/);
    expect(await (await fetch(`${address}/`)).text()).to.match(/^starting {2}/);
  });

  it('load nothing from anywhere else, and all that they name is there', async () => {
    for (const path of ['/', '/lab']) {
      const page = await fetch(`${address}${path}`, html);
      expect(page.headers.get('content-security-policy')).to.match(/^default-src 'none'; script-src 'self';/);
      const named = [...(await page.text()).matchAll(/(?:src|href)="([^"]+)"/g)].map(
        ([, name]) => name ?? '',
      );
      const files = named.filter((name) => !name.startsWith('data:'));
      expect(files).to.have.length(2);
      for (const name of files) expect((await fetch(`${address}/${name}`)).status, name).to.equal(200);
    }
  });

  it('are told of the cluster first as a whole, and what was before', async () => {
    const live = await fetch(`${address}/live`);
    const first = await live.body?.getReader().read();
    const [, json = ''] = /^data: (.*)\n\n/.exec(new TextDecoder().decode(first?.value as Uint8Array)) ?? [];
    expect(JSON.parse(json)).to.include({ kind: 'picture' });
    const moments = (await (await fetch(`${address}/recording`)).json()) as readonly PictureUpdate[];
    expect(moments[0]?.kind).to.equal('picture');
  });

  it('change nothing if the operator does not want it', async () => {
    const refused = await run(['GET', 'a'], ['SET', 'a', 'b']);
    expect(refused.status).to.equal(403);
    expect(await refused.text()).to.match(/--http-writes/);
    expect((await run(['PIAZZA', 'DRAIN', 's1'])).status).to.equal(403);
    const read = await run(['STRLEN', 'a'], ['NOSUCH']);
    expect(read.status, 'what it does not know cannot be a read').to.equal(403);
  });

  it('get no command through at /commands that /console refuses as one that would hang', async () => {
    for (const args of [['BLPOP', 'k', '0'], ['MONITOR'], ['AUTH', 'a']])
      expect((await run(args)).status, args[0]).to.equal(400);
  });

  describe('at /console', () => {
    const post = (path: string, body: unknown, headers = {}): Promise<Response> =>
      fetch(`${address}${path}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...headers },
        body: JSON.stringify(body),
      });
    const ask = async (body: unknown): Promise<unknown> => (await post('/console', body)).json();

    it('run commands and typed lines in any database, and change nothing if the operator does not want it', async () => {
      expect(await ask({ commands: [['PING'], 'echo "a\\xff"'], database: 3 })).to.deep.equal([
        { status: 'PONG' },
        'a\xff',
      ]);
      expect(JSON.stringify(await ask({ commands: ['set a b'] }))).to.match(/READONLY .*--http-writes/);
    });

    it('run nothing if the database cannot be selected', async () => {
      expect(await ask({ commands: [['PING']], database: 200 })).to.deep.equal([
        { error: 'ERR DB index is out of range' },
      ]);
    });

    it('reach only the servers of the cluster', async () => {
      const [{ address: gateway }] = (await (await post('/servers', {})).json()) as readonly ConsoleServer[];
      expect(await ask({ commands: ['ping'], server: gateway })).to.deep.equal([{ status: 'PONG' }]);
      expect(await ask({ commands: ['ping'], server: new URL(address).host })).to.deep.equal([
        { error: 'ERR this address is not a running server of the cluster' },
      ]);
    });

    it('are refused if they come from another page, or make no sense', async () => {
      for (const path of ['/console', '/servers']) {
        expect((await post(path, { commands: [] }, { origin: 'http://other.example' })).status).to.equal(403);
        expect((await post(path, { commands: [] }, { 'content-type': 'text/plain' })).status).to.equal(415);
      }
      for (const body of [[], { commands: [[]] }, { commands: [[1]] }, { commands: [], database: -1 }])
        expect((await post('/console', body)).status, JSON.stringify(body)).to.equal(400);
    });
  });

  it('are told that their commands are too long', async () => {
    const length = 40 * 1024 * 1024;
    const head = ['POST /commands HTTP/1.1', 'host: localhost', 'content-type: application/json'];
    const reply = await new Promise<string>((resolve, reject) => {
      const browser = connect({ host: '127.0.0.1', port: Number(new URL(address).port) }).on('error', reject);
      browser.write([...head, `content-length: ${length}`, '', ''].join('\r\n'));
      // It listens only when it has sent everything.
      browser.write(Buffer.alloc(length), () => browser.once('data', (bytes) => resolve(bytes.toString())));
      browser.on('close', () => resolve(''));
    });
    expect(reply).to.match(/^HTTP\/1\.1 413 .*\r\n\r\nmore than 8388608 bytes\n$/s);
  });

  it('are told what is wrong with their commands', async () => {
    expect(await (await run(['GET'])).json()).to.deep.equal([
      { error: "ERR wrong number of arguments for 'get' command" },
    ]);
    expect((await run([])).status, 'a command without a name').to.equal(400);
    expect(await (await run()).json()).to.deep.equal([]);
  });
});
