/** Keys that MIGRATE moves to another server. */
import type { Bug } from '../bug.ts';

export const migrate: readonly Bug[] = [
  {
    name: 'restore-keeps-version',
    rule: 'W17',
    leavesOut:
      'A key that has come back with the same value is deleted, so two servers that swap it both lose it.',
    test: 'test/redis/commands/migrate/steps.test.ts',
    edits: [
      {
        file: 'src/redis/commands/generic/dumps.ts',
        find: '  writeSet.dumpedKeys(false)?.forget(stored);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'doubted-key-sent-again',
    rule: 'W17',
    leavesOut:
      "A key that nobody has written is sent again after a failover, and undoes the target's writes.",
    test: 'test/redis/frontend/migrate/migrations.test.ts',
    edits: [
      {
        file: 'src/redis/commands/migrate/steps.ts',
        find: 'return FATES.doubted;',
        replace: 'return FATES.written;',
      },
    ],
  },
];
