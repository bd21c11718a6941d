/** What the coordination server sends to a browser, without one (`test/browser` has the pages in use). */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { expect } from 'chai';

import type { Moment } from '../../../src/common/message/picture.ts';
import { Program } from '../../support/processes/program.ts';

/** The page of a cluster must open at once, also far away from it. */
const DASHBOARD_BYTES_MAX = 40 * 1024;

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

  it('are for browsers; programs get the status as text', async () => {
    const page = await fetch(`${address}/`, html);
    expect(await page.text()).to.match(/^<!doctype html>/);
    expect(await (await fetch(`${address}/`)).text()).to.match(/^unavailable: /);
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
    const moments = (await (await fetch(`${address}/recording`)).json()) as readonly Moment[];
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

  it('are told that their commands are too long', async () => {
    const length = 40 * 1024 * 1024;
    const head = ['POST /commands HTTP/1.1', 'host: localhost', 'content-type: application/json'];
    const answer = await new Promise<string>((resolve, reject) => {
      const browser = connect({ host: '127.0.0.1', port: Number(new URL(address).port) }).on('error', reject);
      browser.write([...head, `content-length: ${length}`, '', ''].join('\r\n'));
      // It listens only when it has sent everything.
      browser.write(Buffer.alloc(length), () => browser.once('data', (bytes) => resolve(bytes.toString())));
      browser.on('close', () => resolve(''));
    });
    expect(answer).to.match(/^HTTP\/1\.1 413 .*\r\n\r\nmore than 8388608 bytes\n$/s);
  });

  it('are told what is wrong with their commands', async () => {
    expect(await (await run(['GET'])).json()).to.deep.equal([
      { error: "ERR wrong number of arguments for 'get' command" },
    ]);
    expect((await run([])).status, 'a command without a name').to.equal(400);
    expect(await (await run()).json()).to.deep.equal([]);
  });
});
