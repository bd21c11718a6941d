/** Keys that MIGRATE moves to another server. */
import type { Bug } from '../bug.ts';

export const migrate: readonly Bug[] = [
  {
    name: 'restores-not-counted',
    rule: 'W17',
    leavesOut:
      'A key that has come back with the same value is deleted, so two servers that swap it both lose it.',
    test: 'test/redis/migrate/steps.test.ts',
    edits: [
      {
        file: 'src/redis/types/generic/dumps.ts',
        find: '  writeSet.restoreCounts(false)?.count(stored);\n',
        replace: '',
      },
    ],
  },
];
