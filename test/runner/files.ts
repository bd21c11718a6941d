/** The test files and their kinds. A new file is found by its name, and needs no entry here. */
import { filesBelow, textOf } from '../support/source-tree.ts';

const below = (folder: string, names: readonly string[]): readonly string[] =>
  names.map((name) => `test/${folder}/${name}.test.ts`);

export const allFiles = filesBelow('test', '.test.ts');

/** A unit test only computes. The others start processes, open ports and wait. */
export const isUnit = (file: string): boolean => !/^test\/(system|browser|benchmarks)\//.test(file);

/** These files need all processors to keep up. */
export const demandingFiles: readonly string[] = below('system', [
  'cluster/defaults',
  'failover/nemesis',
  'limits/busy-machine',
  'limits/greedy-clients',
  'limits/hogs',
  'moves/move-by-scan',
  'moves/move-in',
]);

export const runsAlone = (file: string): boolean => demandingFiles.includes(file);

/** Only these files reach another machine: npm's registry. */
export const usesRegistry = (file: string): boolean => textOf(file).includes("run('npm'");

/** Counted costs have bounds that hold for V8's own options. */
export const countsCosts = (file: string): boolean => textOf(file).includes('/support/costs/');

/** The measure leaves out the collector's pauses by the wall clock, which fails for a process that seldom runs. */
export const measuresTime = (file: string): boolean => textOf(file).includes('/largest/stretches.ts');

export const sharesCluster = (file: string): boolean =>
  !isUnit(file) && textOf(file).includes('/shared-cluster.ts') && textOf(file).includes('sharedCluster()');

/** The system tests of `npm test`: each program, both modes and the dashboard. None may fail for lack of a tool. */
export const smokeFiles: readonly string[] = [
  ...below('system', [
    'backups/archived',
    'cluster/machines',
    'commands/costs',
    'installation/new-user',
    'monitoring/dashboard-pages',
  ]),
  ...below('browser', ['machines']),
];

/** The unit files that `npm test` runs however long they take: the contract of each protocol of replication. */
export const isContract = (file: string): boolean => /^test\/contract\/[^/]+$/.test(file);
