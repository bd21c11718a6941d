/** Which slaves of --with-slaves are marked as drained, by the views that their server sees. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { resolve } from '../../../src/common/config/resolve.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { OwnSlaves } from '../../../src/coordination/children/io/own-slaves.ts';

describe('the slaves of a coordination server', () => {
  let dir = '';
  let slaves: OwnSlaves;
  let running: string[] = [];

  const open = (): OwnSlaves => {
    const commandLine = { 'with-slaves': '2', dir: join(dir, 'coordination') };
    const { config } = resolve('coordination-server', { commandLine, env: {} });
    const supervise = () => ({ running: () => running, stop: () => Promise.resolve() });
    const own = new OwnSlaves(config, createLog({ format: 'text', level: 'error' }), supervise);
    own.start(17_000);
    return own;
  };

  const see = (...views: readonly Record<string, string>[]): void => {
    for (const stages of views)
      slaves.follow({ slaves: new Map(Object.entries(stages).map(([id, stage]) => [id, { stage }])) });
  };

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-own-slaves-'));
    running = ['s1', 's2'];
    slaves = open();
  });

  afterEach(() => rmSync(dir, { recursive: true }));

  it('stay away once they have left the cluster alive', () => {
    see({ s1: 'alive', s2: 'draining' }, { s1: 'alive' });
    expect(readdirSync(dir)).to.have.members(['s2.drained', 'with-slaves']);
    expect(open().count).to.equal(1);
  });

  it('return if they were forgotten while dead', () => {
    see({ s1: 'alive', s2: 'dead' }, { s1: 'alive' });
    expect(open().count).to.equal(2);
  });

  it('return if they were forgotten out of sight, and have joined again', () => {
    see({ s1: 'alive', s2: 'alive' }, {}, { s1: 'joining', s2: 'joining' });
    expect(open().count).to.equal(2);
  });

  it('stay away if another process has taken their id', () => {
    see({ s2: 'draining' }, {});
    running = ['s1'];
    see({ s2: 'joining' });
    expect(open().count).to.equal(1);
  });

  it('return if they have drained because their server stopped', async () => {
    see({ s1: 'alive', s2: 'alive' });
    await slaves.stop();
    see({ s1: 'draining', s2: 'draining' }, {});
    expect(open().count).to.equal(2);
  });
});
