/**
 * One cluster for all tests of a run that leave it as they found it, except for their keys.
 *
 * The first test that asks for it starts it, and it ends after the last test of the run.
 */
import { Redis } from 'ioredis';
import { after, before } from 'mocha';

import { ClusterProcesses, HOST } from './cluster-processes.ts';
import { PATIENT } from './patient.ts';

let started: Promise<ClusterProcesses> | undefined;

/** Three slaves. Do not stop any of them. */
export const sharedCluster = (): Promise<ClusterProcesses> =>
  (started ??= ClusterProcesses.start({
    slaves: 3,
    coordination: ['--partitions', '32', '--allow-flush', 'yes', ...PATIENT],
    slave: ['--durability', 'os'],
  }));

async function deleteKeys(): Promise<void> {
  if (started === undefined) return;
  const gateway = new Redis((await started).ports.port, HOST);
  await gateway.flushall().finally(() => gateway.disconnect());
}

// A test that scans all keys must not meet the many thousands that an earlier suite has written.
before(function () {
  for (const suite of this.test.parent.suites) suite.afterAll(deleteKeys);
});

after(async () => (await started)?.end());
