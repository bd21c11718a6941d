import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { Login } from '../../../src/archive/io/login.ts';
import { realWorld } from '../../../src/cli/real-world.ts';

describe("an archiver's login", () => {
  it('follows a rotated password, and keeps it while its file is empty or away', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-login-'));
    const file = join(dir, 'password');
    writeFileSync(file, 'old\n', { mode: 0o600 });
    const world = { ...realWorld(new AbortController().signal), env: {} };
    const login = await Login.read({ connect: ['127.0.0.1:1'], 'password-file': file }, world);
    const seen = [login.settings.password];
    const changes = [() => writeFileSync(file, 'new\n'), () => writeFileSync(file, ''), () => rmSync(file)];
    for (const change of changes) {
      change();
      await login.renew();
      seen.push(login.settings.password);
    }
    rmSync(dir, { recursive: true });
    expect(seen.map(String)).to.deep.equal(['old', 'new', 'new', 'new']);
  });
});
