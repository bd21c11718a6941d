/** The test files, their tiers and their kinds. A new file is found by its name, and needs no entry here. */
import { existsSync } from 'node:fs';

import { filesBelow, textOf } from '../support/source-tree.ts';

/** The gate has these folders of `test`, those that mirror a folder of `src`, and the files in `test` itself. */
const GATE_FOLDER =
  /^(benchmarks|browser|contract|fuzz|judge|nemesis|planted|runner|simulation|support|system|tools)$/;

export function tierOf(file: string): 'gate' | 'deep' {
  const [isTest, isDeep, folder] = /^test\/(deep\/)?(?:([^/]+)\/.*)?[^/]+\.test\.ts$/.exec(file) ?? [];
  if (isTest && (!folder || GATE_FOLDER.test(folder) || existsSync(`src/${folder}`)))
    return isDeep ? 'deep' : 'gate';
  throw new Error(`${file} is in no tier: name it *.test.ts, in a folder that test/runner/files.ts knows`);
}

export const allFiles = ['build', 'deploy', 'docs', 'src', 'test']
  .flatMap((folder) => filesBelow(folder, ''))
  .filter((file) => /\.(test|spec)\.[cm]?[jt]sx?$/.test(file));

export const gateFiles = allFiles.filter((file) => tierOf(file) === 'gate');

/** A unit test only computes. The others start processes, open ports and wait. */
export const isUnit = (file: string): boolean => !/^test\/(deep\/)?(system|browser|benchmarks)\//.test(file);

export const isDeepSimulation = (file: string): boolean => /^test\/deep\/(simulation|contract)\//.test(file);

/** These files need all processors to keep up. */
export const demandingFiles: readonly string[] = [
  'cluster/defaults',
  'commands/ring-as-one-redis',
  'failover/nemesis',
  'limits/busy-machine',
  'limits/greedy-clients',
  'limits/hogs',
  'moves/move-by-scan',
  'moves/move-in',
].map((name) => `test/deep/system/${name}.test.ts`);

/** Only these files reach another machine: npm's registry. */
export const usesRegistry = (file: string): boolean => textOf(file).includes("run('npm'");

/** Counted costs have bounds that hold for V8's own options. */
export const countsCosts = (file: string): boolean => textOf(file).includes('/support/costs/');

export const sharesCluster = (file: string): boolean =>
  !isUnit(file) && textOf(file).includes('/shared-cluster.ts') && textOf(file).includes('sharedCluster()');

/** The system tests of `npm test`: each program, both modes and the dashboard. None may fail for lack of a tool. */
export const smokeFiles: readonly string[] = [
  'system/backups/archived',
  'system/cluster/machines',
  'system/commands/costs',
  'system/installation/new-user',
  'system/monitoring/dashboard-pages',
  'browser/machines',
].map((name) => `test/${name}.test.ts`);
