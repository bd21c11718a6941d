/**
 * One cluster for all tests of a run that leave it as they found it, except for their keys.
 *
 * The first test that asks for it starts it, and it ends after the last test of the run.
 */
import { after } from 'mocha';

import { ClusterProcesses } from './cluster-processes.ts';

/**
 * Promises that outlast the stalls of a machine on which clients, servers and tests share two processors: a slave whose
 * promises have run out refuses, and not every client asks again.
 */
export const PATIENT = ['--window', '3000', '--promise', '2500'];

let started: Promise<ClusterProcesses> | undefined;

/** Three slaves. Do not stop any of them. */
export const sharedCluster = (): Promise<ClusterProcesses> =>
  (started ??= ClusterProcesses.start({
    slaves: 3,
    coordination: ['--partitions', '32', ...PATIENT],
    slave: ['--durability', 'os'],
  }));

after(async () => (await started)?.end());
