/** A plugin for oxlint.config.js: imports between the folders of src go one way, and few files know a version. */
import { dirname, join, relative, resolve, sep } from 'node:path';

/** The folders of src, from below, each with the others that it may import. */
const USES = {
  common: [],
  storage: ['common'],
  status: ['common'],
  redis: ['common'],
  gateway: ['common', 'redis'],
  coordination: ['common', 'storage', 'status', 'redis', 'gateway'],
  slave: ['common', 'storage', 'redis', 'gateway'],
  dashboard: ['common', 'status', 'redis'],
  testing: ['common', 'redis'],
  client: ['common', 'redis'],
  transfer: ['common', 'redis', 'client'],
  cli: ['common', 'status', 'redis', 'client', 'transfer'],
  // The archiver replays with the slave's code, and reaches the cluster as the command line does.
  archive: ['common', 'storage', 'status', 'redis', 'slave', 'client', 'transfer', 'cli'],
  server: [
    'common',
    'storage',
    'status',
    'redis',
    'gateway',
    'coordination',
    'slave',
    'client',
    'transfer',
    'archive',
    'testing',
  ],
};

/** The folders of src/redis, from below. Each may import those before it. */
const REDIS_ORDER = [
  'resp',
  'lua',
  'keyspace',
  'rdb',
  'datatypes',
  'search',
  'dumps',
  'commands',
  'rounds',
  'acl',
  'settings',
  'mesh',
  'frontend',
];

/** The folders and the loose files of src/slave, from below. Each may import those before it. */
const SLAVE_ORDER = [
  'limits.ts',
  'log',
  'tables',
  'peers',
  'owner-state',
  'replication',
  'migration',
  'protocols',
  'eviction',
  'health',
  'quarantine',
  'search',
  'request.ts',
  'state.ts',
  'own-and-previous.ts',
  'persistence',
  'integrity',
  'control',
  'serving',
  'housekeeping',
  'inputs',
  'slave.ts',
  'io',
  'main.ts',
];

/** The folders of src/slave/serving, from below. Each may import those before it. */
const SERVING_ORDER = [
  'links',
  'guards',
  'notifications',
  'scans',
  'indexes',
  'reads',
  'prefetch',
  'backup',
  'writes',
  'requests',
  'commands',
  'rounds',
  'conductor',
  'search',
  'dispatch',
];

const usesInOrder = (order) => Object.fromEntries(order.map((name, index) => [name, order.slice(0, index)]));

/**
 * A rule that checks the imports between the folders of `root`, including those of types. It resolves each path, because
 * folder names such as `commands` recur at several depths.
 */
const importOrder = (root, uses) => ({
  create(context) {
    const folderOf = (path) => relative(join(import.meta.dirname, root), path).split(sep)[0];
    const from = folderOf(context.filename);
    const report = (node, message) => context.report({ node, message: `${root}/${from} ${message}.` });
    if (from === '..') return {};
    if (!(from in uses)) return { Program: (node) => report(node, 'must be listed in oxlint.order.js') };
    return {
      'Literal.source[value=/^[.]/]'(node) {
        const to = folderOf(resolve(dirname(context.filename), node.value));
        if (to !== from && to !== '..' && !uses[from].includes(to))
          report(node, `may import only: ${uses[from].join(', ') || 'itself'}`);
      },
    };
  },
});

/** The numbers of the protocol and of the stored format, each with the files that may import it. */
const VERSION_USERS = {
  'src/common/wire/protocol.ts': [
    'src/common/message/control-frame.ts',
    'src/common/wire/greeting.ts',
    'src/common/wire/hello.ts',
    'src/redis/frontend/session/session-commands.ts',
    'src/client/handshake.ts',
  ],
  'src/storage/format.ts': [
    'src/coordination/metadata-log-migration.ts',
    'src/slave/io/store-identity.ts',
    'src/storage/migration/io/earlier-layout.ts',
    'src/archive/io/envelope.ts',
  ],
};

/** A rule that keeps versions to the handshakes and the migrations, so that no other code can depend on one. */
const versionImports = {
  create(context) {
    const nameOf = (path) => relative(import.meta.dirname, path).replaceAll(sep, '/');
    return {
      'Literal.source[value=/^[.]/]'(node) {
        const users = VERSION_USERS[nameOf(resolve(dirname(context.filename), node.value))];
        if (users?.includes(nameOf(context.filename)) === false)
          context.report({ node, message: 'Only a handshake or a migration may know a version.' });
      },
    };
  },
};

export default {
  meta: { name: 'order' },
  rules: {
    versions: versionImports,
    src: importOrder('src', USES),
    redis: importOrder('src/redis', usesInOrder(REDIS_ORDER)),
    slave: importOrder('src/slave', usesInOrder(SLAVE_ORDER)),
    serving: importOrder('src/slave/serving', usesInOrder(SERVING_ORDER)),
  },
};
