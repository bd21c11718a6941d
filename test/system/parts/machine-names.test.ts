/** The name that a new machine of `piazza-server` gives its slave. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { ServerConfig } from '../../../src/common/config/schema.ts';
import { settle } from '../../../src/server/io/home.ts';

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
