/** The checker of Redis prints what a dump says about itself, and that often goes into a log. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { usersField } from '../../../src/transfer/cluster/dumped-users.ts';
import type { Context } from '../../../src/cli/commands/command.ts';
import { DumpWriter } from '../../../src/redis/dumps/writer.ts';
import { mapCluster, stringWorld } from '../../cli/string-world.ts';
import { hasTool, runTool } from '../../support/processes/tools.ts';

const CHECKER = 'redis-check-rdb';
const isThere = hasTool(CHECKER);
const name = 'the users in a dump';

(isThere ? describe : describe.skip)(isThere ? name : `${name} (${CHECKER} is not installed)`, () => {
  it('are not shown by redis-check-rdb', async () => {
    const cluster = mapCluster({ command: () => Promise.resolve([Buffer.from('user app on #5e884898')]) });
    const world = stringWorld(cluster);
    const call = { signal: world.signal, timeoutMs: 1_000 };
    const context: Context = { world, cluster, call, json: false, addresses: [] };
    const writer = new DumpWriter();
    const dump = Buffer.concat([writer.begin((await usersField(context)).fields), writer.end()]);
    expect(dump.toString('latin1')).to.contain('5e884898');

    const dir = mkdtempSync(join(tmpdir(), 'piazza-users-'));
    try {
      writeFileSync(join(dir, 'f.rdb'), dump);
      const { status, out, err } = await runTool(CHECKER, [join(dir, 'f.rdb')]);
      expect([status, err]).to.deep.equal([0, '']);
      expect(out).to.contain("AUX FIELD piazza-users = ''");
    } finally {
      rmSync(dir, { recursive: true, force: true });
    }
  });
});
