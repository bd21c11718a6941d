/** The way back for a sole `slave-server` whose store is given up, as docs/emergencies.md has it (K8). */
import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { flipAt, placeOf } from '../../support/damaged-stores.ts';
import { manualStep } from '../../support/manual-step.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { programFile } from '../../support/processes/program.ts';
import { runTool } from '../../support/processes/tools.ts';

describe('a sole slave-server with an unreadable WAL', () => {
  const options: string[] = [];
  let cluster: ClusterProcesses;

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 1, coordination: ['--replicas', '1'], slave: options });
  });

  after(() => cluster.end());

  async function ask(name: string, ...args: readonly string[]): Promise<unknown> {
    const redis = new Redis({ host: HOST, port: cluster.ports.port });
    return redis
      .call(name, ...args)
      .catch(String)
      .finally(() => redis.disconnect());
  }

  it('is salvaged when its files are moved back', async () => {
    const { dir } = cluster.location('s1');
    for (const name of ['early', 'late']) expect(await ask('SET', name, `written-${name}`)).to.equal('OK');
    await cluster.kill('s1');
    flipAt(...placeOf(dir, 'log.0', 'written-late'));
    await cluster.startSlave('s1');
    cluster.slave('s1').signal('SIGTERM');
    await cluster.slave('s1').ended;
    execSync(manualStep('emergencies.md#Salvage', 'damaged.1').line, { cwd: dir });
    options.push('--salvage', 'yes');
    await cluster.startSlave('s1');
    await cluster.reach('available', ({ state }) => state !== 'unavailable');
    expect(await ask('SET', 'late', 'again')).to.match(/DAMAGED/);
    const file = join(cluster.dir, 'saved.rdb');
    const backup = manualStep('emergencies.md#Salvage', 'backup', { 'saved.rdb': file });
    const args = ['--connect', `${HOST}:${cluster.ports.port}`, ...backup.args];
    const { status, err } = await runTool(process.execPath, [programFile('piazza-client'), ...args]);
    expect(status, err).to.equal(1);
    expect(err).to.match(backup.output);
    expect(readFileSync(file).includes('written-early'), err).to.equal(true);
  });
});
