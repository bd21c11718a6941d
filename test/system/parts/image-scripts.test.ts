/** The scripts of the image, in a folder that is laid out like it. A stand-in for the server prints its user and its words. */
import {
  chmodSync,
  chownSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { readServerCommandLine } from '../../../src/server/config/io/command-line.ts';
import { hasTool, toolOutput } from '../../support/processes/tools.ts';

const STAND_IN = '#!/bin/sh\nid -u\nprintf "%s\\n" "$@"\n';

describe('the entry point of the image', () => {
  let root: string;
  const at = (name: string): string => join(root, name);

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'piazza-image-'));
    chmodSync(root, 0o755);
    cpSync('deploy/image', at('deploy/image'), { recursive: true });
    for (const folder of ['bin', 'data', 'dist/server']) mkdirSync(at(folder), { recursive: true });
    writeFileSync(at('dist/server/main.js'), STAND_IN, { mode: 0o755 });
    for (const name of ['redis', 'valkey'])
      symlinkSync(at('deploy/image/server.sh'), at(`bin/${name}-server`));
    writeFileSync(at('data/redis.conf'), 'bind 127.0.0.9\nprotected-mode yes\nport 7\ndir /elsewhere\n');
  });

  afterEach(() => rmSync(root, { recursive: true, force: true }));

  async function started(...words: readonly string[]) {
    const env = ['-C', at('data'), `PATH=${at('bin')}:/usr/bin:/bin`, `PIAZZA_DIR=${at('data')}`];
    const output = await toolOutput('env', [...env, at('deploy/image/entrypoint.sh'), ...words]);
    const [user = '', ...args] = output.replace(/\n$/, '').split('\n');
    return { user: Number(user), args };
  }

  async function configOf(...words: readonly string[]) {
    const outcome = readServerCommandLine((await started(...words)).args, {});
    return outcome.kind === 'setup' ? outcome.setup.config : expect.fail(JSON.stringify(outcome));
  }

  it('starts a server that is open at every address, with or without its name', async () => {
    const open = { bind: '* -::*', protectedMode: 'no', dir: '/data' };
    const words = ['--save', '', '--port', '8'];
    for (const first of [[], ['redis-server'], ['valkey-server']])
      expect(await configOf(...first, ...words)).to.include({ ...open, port: 8 });
    expect(await configOf()).to.include(open);
    expect(await configOf('sh', '-c', 'redis-server --port 9')).to.include({ ...open, port: 9 });
  });

  it('lets a file overrule that, and options the file', async () => {
    const wanted = { bind: '127.0.0.9', protectedMode: 'yes', dir: '/elsewhere' };
    expect(await configOf('redis.conf')).to.include({ ...wanted, port: 7 });
    expect(await configOf('redis-server', at('data/redis.conf'), '--port', '8')).to.include({
      ...wanted,
      port: 8,
    });
    expect((await started('redis-server', '-', '--port', '8')).args.slice(1)).to.deep.equal([
      '--port',
      '8',
      '-',
    ]);
  });

  it('gives the volume to user 999, unless user 1000 has data in it', async function () {
    if (process.getuid?.() !== 0 || !hasTool('setpriv')) this.skip();
    symlinkSync(at('bin'), at('data/link'));
    expect((await started()).user).to.equal(999);
    expect(['data', 'data/redis.conf', 'bin'].map((name) => statSync(at(name)).uid)).to.deep.equal([
      999, 999, 0,
    ]);
    mkdirSync(at('data/piazza-server'), { mode: 0o700 });
    chownSync(at('data/piazza-server'), 1000, 1000);
    expect((await started()).user).to.equal(1000);
    expect((await started('id', '-u')).user, 'another program').to.equal(0);
  });
});
