/**
 * The files of tests that `npm test` leaves to `npm run test:long`, beside all in `test/system/long`.
 *
 * `npm test` takes at most eight minutes on two processors, and has tests of every kind. A file that takes more than about
 * twenty seconds belongs here, unless it is the only one of its kind.
 */
const below = (folder: string, names: readonly string[]): readonly string[] =>
  names.map((name) => `test/${folder}/${name}.test.ts`);

export const slowFiles = {
  unit: [
    ...below('contract', ['chain', 'raft', 'return', 'successor', 'two-phase']),
    ...below('judge', ['linearizability-law']),
    ...below('simulation', ['moving', 'sick/course', 'sick/onset']),
    ...below('redis/lua', ['budget', 'script']),
    ...below('client/cli/backup', ['large-collection']),
  ],
  parts: below('system/parts', [
    'backup',
    'children',
    'client-cli',
    'coordination-server',
    'durability',
    'exact-backup',
    'few-files',
    'installing',
    'lost-flushes',
    'passwords',
    'process',
    'redis-dumps',
    'redis-oracle',
    'released-data',
    'script-oracle',
    'shapes',
    'silent-coordination',
    'unread-answers',
    'wrong-clock',
  ]),
  clients: below('system/clients', [
    'bad-input',
    'libraries-debian',
    'nightly-backup',
    'reading-copies',
    'scripts',
    'sentinels',
    'sockets-agree',
    'sockets-sanitized',
    'stores',
    'strangers',
    'tools',
    'two-phase',
    'write-first',
  ]),
  system: below('system', [
    'cluster-secret',
    'configured-users',
    'coordination-away',
    'doors',
    'elastic',
    'full-disk',
    'graces',
    'kill-slaves',
    'leaving',
    'lost-directory',
    'min-copies',
    'nemesis',
    'paused-owner',
    'several-machines',
    'slow-copies',
    'three-copies',
    'upgrade',
    'zones',
  ]),
  browser: below('browser', ['data', 'lab', 'machines', 'million']),
  alone: below('system/alone', ['busy-machine']),
} as const;

/**
 * The slow tests that only `npm test -- release` runs, by a part of their titles. With them CI would take more than thirty minutes.
 * Most repeat with another protocol, size or client what a test in CI does.
 */
export const releaseTitles: readonly string[] = [
  'a package that is installed .*: git',
  'tells the same story of a seed as Node',
  'jobs of 1 MiB',
  'is whole afterwards, with two-phase',
  'a cluster with three copies, under load, with chain',
  'a cluster with three copies that is joined',
  'takes no write from before, with (chain|two-phase)',
  'hands over before a slave ends by a signal',
  'also when a slave is killed: php-redis',
  '(chain|two-phase) keeps the replication contract .* with 3 copies',
  'of a cluster come back as they were with collections that are too large',
  'large collections beside a real Redis .* of 131073',
  'a command has a million arguments',
  'a default cluster beside 24 busy programs',
];

/** The unit tests that `npm run quick` leaves out as well, to answer within a minute. */
export const notQuick: readonly string[] = [
  'test/{contract,fuzz,judge,simulation}/**',
  'test/**/*-{law,laws}.test.ts',
  'test/client/cli/**',
  ...below('coordination', ['leading/writer']),
  ...below('gateway', ['direct/direct']),
  ...below('redis', ['commands/part', 'keyspace/opened', 'keyspace/pages/tree', 'types/gathering']),
  ...below('slave', [
    'control-input',
    'migration/sender',
    'replication/oath',
    'replication/owner',
    'replication/raft/elections',
    'replication/raft/members',
    'serving/fast-path/plain-writes',
    'serving/request',
    'sweep',
  ]),
];
