/** The name that a machine of `piazza-server` gives its slave, and the entry of `--servers` that it takes for its own. */
import dns from 'node:dns';
import { mkdtempSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import os, { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { ServerConfig } from '../../../src/common/config/schema.ts';
import { names } from '../../../src/common/io/names.ts';
import { settle } from '../../../src/server/io/home.ts';
import { ownEntryOf } from '../../../src/server/io/own-entry.ts';

function namesOf(hosts: readonly string[]): readonly string[] {
  const servers = hosts.map((host) => ({ host, port: 6379 }));
  return servers.map((entry) => {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-names-'));
    try {
      return settle({ dir, servers, port: 6379 } as unknown as ServerConfig, entry).id;
    } finally {
      rmSync(dir, { recursive: true });
    }
  });
}

describe('the names of new machines', () => {
  it('are their entries in the list', () => {
    expect(namesOf(['a.example', 'b.example'])).to.deep.equal(['a.example-6379', 'b.example-6379']);
  });

  it('differ although their hosts begin alike', () => {
    expect(new Set(namesOf([0, 1, 2].map((at) => `${'long-'.repeat(10)}${at}.svc`))).size).to.equal(3);
  });
});

describe('a machine without a record that restarts while DNS has swapped its name with another', () => {
  const { lookup } = dns;
  const addressOf = (name: string): string => (name === 'own.invalid' ? '127.0.0.13' : '127.0.0.12');
  const swapped = (name: string, _: unknown, done: (error: null, found: unknown) => void): void =>
    process.nextTick(done, null, [{ address: isIP(name) > 0 ? name : addressOf(name), family: 4 }]);
  const install = (one: unknown): void => (Object.assign(dns, { lookup: one }), syncBuiltinESMExports());
  before(() => install(swapped));
  after(() => install(lookup));

  /** Its directory was made for `own.invalid`, which has last been at its address. */
  async function hostBeside(
    otherHost: string,
    bind = '127.0.0.12',
    ownHost = 'own.invalid',
  ): Promise<string | undefined> {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-names-'));
    const [own, other] = [ownHost, otherHost].map((host) => ({ host, port: 6379 }));
    const config = { dir, servers: [other, own], port: 6379, bind } as unknown as ServerConfig;
    try {
      settle(config, own);
      names.restore(own.host, ['127.0.0.12', '127.0.0.13']);
      names.restore(other.host, ['127.0.0.13', '127.0.0.12']);
      return (await ownEntryOf(config))?.host;
    } finally {
      rmSync(dir, { recursive: true });
    }
  }

  it('keeps its entry in the list', async () => {
    expect(await hostBeside('other.invalid')).to.equal('own.invalid');
  });

  it('keeps its entry if its address is a routed one on the loopback interface', async () => {
    const { networkInterfaces } = os;
    const lo = ['127.0.0.1', '10.0.0.5'].map((address) => ({ address, internal: true }));
    Object.assign(os, { networkInterfaces: () => ({ lo }) });
    syncBuiltinESMExports();
    try {
      names.restore('routed.invalid', ['10.0.0.5']);
      expect(await hostBeside('other.invalid', '0.0.0.0', 'routed.invalid')).to.equal('routed.invalid');
    } finally {
      Object.assign(os, { networkInterfaces });
      syncBuiltinESMExports();
    }
  });

  it('takes no entry at an address that nothing names, since its directory may be a copy', async () => {
    const outcome = await hostBeside('other.invalid', '127.0.0.14').catch(String);
    expect(outcome).to.include('cannot tell which of --servers');
  });

  it('goes by its host name if that is another entry, since its directory may be a copy', async () => {
    expect(await hostBeside(`${hostname()}.invalid`)).to.equal(`${hostname()}.invalid`);
  });
});
