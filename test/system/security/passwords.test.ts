/**
 * Passwords as people type, paste and save them: the coordination server as a process, and whoever logs in with the same file or
 * variable. It needs no slaves for that.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { hasTool, runTool } from '../../support/processes/tools.ts';
import { Spawned } from '../../support/processes/spawned.ts';

const PASSWORD = 'schlüssel§';
const SECRET = 's'.repeat(44);

describe('a password', () => {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-passwords-'));
  const servers: Spawned[] = [];

  after(async () => {
    for (const server of servers) server.kill('SIGTERM');
    await Promise.all(servers.map(({ ended }) => ended));
    rmSync(dir, { recursive: true });
  });

  const fileOf = (name: string, content: string | Buffer): string => {
    const file = join(dir, name);
    writeFileSync(file, content, { mode: 0o600 });
    return file;
  };

  /** Returns the port for clients. */
  async function serve(
    name: string,
    options: readonly string[],
    env: NodeJS.ProcessEnv = {},
  ): Promise<string> {
    const ports = ['--port', '0', '--peer-port', '0', '--http-port', '0'];
    const kept = ['--dir', join(dir, name), '--secret-file', fileOf('secret', SECRET)];
    const args = [...ports, ...kept, ...options];
    const server = new Spawned('dist/coordination/main.js', args, { ...process.env, ...env });
    servers.push(server);
    return /port=(\d+)/.exec(await server.line('ready '))?.[1] ?? '';
  }

  /** What `piazza-client` says when it logs in like this. */
  async function ours(
    port: string,
    options: readonly string[],
    env: NodeJS.ProcessEnv = {},
  ): Promise<string> {
    const args = ['--connect', `127.0.0.1:${port}`, ...options, 'events', '--json'];
    const client = new Spawned('dist/client/main.js', args, { ...process.env, ...env });
    const { status } = await client.ended;
    return status === 0 ? 'in' : client.errors.join('\n');
  }

  const theirs = async (port: string, password: string): Promise<string> => {
    const { out } = await runTool('redis-cli', ['-p', port, '--no-auth-warning', '-a', password, 'ping']);
    return out.trim();
  };

  it('may have any letters in a variable, which servers and clients share', async () => {
    const env = { PIAZZA_PASSWORD: `${PASSWORD}\r` };
    const port = await serve('variable', [], env);
    expect(await ours(port, [], env)).to.equal('in');
    expect(await ours(port, ['--password', PASSWORD])).to.equal('in');
    expect(await ours(port, ['--password-file', fileOf('plain', `\n ${PASSWORD} \n`)])).to.equal('in');
    expect(await ours(port, ['--password', 'other'])).to.match(/^WRONGPASS/);
    if (hasTool('redis-cli')) expect(await theirs(port, PASSWORD)).to.equal('PONG');
  });

  const files: Readonly<Record<string, Buffer>> = {
    windows: Buffer.from(`\ufeff${PASSWORD}\r\n`, 'utf16le'),
    latin: Buffer.from(`${PASSWORD}\n`, 'latin1'),
  };
  for (const [name, content] of Object.entries(files)) {
    it(`is the same to both sides in a file as saved by ${name}`, async () => {
      const file = fileOf(`password-${name}`, content);
      const port = await serve(name, ['--password-file', file]);
      expect(await ours(port, ['--password-file', file])).to.equal('in');
      if (name === 'latin')
        expect(servers.at(-1)?.errors.join('\n')).to.contain('has bytes that are not UTF-8');
      else expect(await ours(port, ['--password', PASSWORD])).to.equal('in');
    });
  }
});
