/** The test files, their kinds, and which command runs each. A new file is found by its name, and needs no entry here. */
import { filesBelow, textOf } from '../support/source-tree.ts';

const below = (folder: string, names: readonly string[]): readonly string[] =>
  names.map((name) => `test/${folder}/${name}.test.ts`);

export const allFiles = filesBelow('test', '.test.ts');

/** A unit test only computes. The others start processes, open ports and wait. */
export const isUnit = (file: string): boolean => !/^test\/(system|browser|benchmarks)\//.test(file);

/** These files need all processors to keep up. */
export const demandingFiles: readonly string[] = below('system', [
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

/** The unit tests and simulations that take too long for `npm test`, beside those in a folder named `long`. */
export const longUnitFiles: readonly string[] = [
  ...below('cli', ['commands/backup']),
  ...below('common', ['progress']),
  ...below('coordination', ['election/journal-writer']),
  ...below('gateway', ['commands/notification-order', 'direct/direct']),
  ...below('judge', ['linearizability-law']),
  ...below('redis', [
    'datatypes/json/commands',
    'datatypes/json/document',
    'frontend/search/build-wait',
    'keyspace/pages/tree',
    'keyspace/result-budget',
    'keyspace/large-values',
    'keyspace/open-collections',
    'lua/limits',
    'lua/script',
    'search/commands/former-index',
    'search/index/index-memory',
  ]),
  ...below('simulation', [
    'archiving',
    'busy',
    'hang-ups',
    'lab/lab-world',
    'leaving',
    'moving',
    'reverts',
    'searches',
    'servers',
    'sick/course',
    'sick/onset',
    'space-time',
    'stepping-down',
    'stranger',
    'waits',
    'zones',
  ]),
  ...below('transfer', ['apply/applier', 'load/large-collection', 'load/restoring']),
];

/** `npm test` runs these files, and `npm run test:long` all others. */
export const isUsual = (file: string): boolean =>
  isUnit(file) ? !longUnitFiles.includes(file) && !file.includes('/long/') : smokeFiles.includes(file);

/** A simulation has its own clock, so it comes to the same result however little processor time it gets. */
export const isLongSimulation = (file: string): boolean =>
  /^test\/(simulation|contract)\//.test(file) && !isUsual(file);
