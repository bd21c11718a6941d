/** Flushes and swaps in rounds. */
import type { Bug } from '../bug.ts';

const SCENES = 'test/simulation/transactions/flushes.test.ts';
const FINISHING = 'src/slave/serving/rounds/finishing.ts';

export const databases: readonly Bug[] = [
  {
    name: 'swap-seals-no-keys',
    rule: 'Y12',
    leavesOut: 'A command uses a database that a decided swap has moved away.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/sealing.ts',
        find: '{ round, hasAllKeys, keys',
        replace: '{ round, hasAllKeys: false, keys',
      },
    ],
  },
  {
    name: 'new-table-loses-the-ledger',
    rule: 'Y12',
    leavesOut: 'After a failover, an owner drops its seal of a decided flush.',
    test: SCENES,
    isOfTransactions: true,
    edits: [{ file: FINISHING, find: 'keptInRing(replica, base.partitionKeys())', replace: '[]' }],
  },
  {
    name: 'new-table-loses-the-seal',
    rule: 'Y12',
    leavesOut: 'The writes behind a flush are lost.',
    test: SCENES,
    isOfTransactions: true,
    edits: [{ file: FINISHING, find: 'base.set(SEAL_KEY, encoded(SEAL, rest));', replace: '' }],
  },
  {
    name: 'value-keeps-its-flushed-pages',
    rule: 'Y12',
    leavesOut: 'A large value that has left a flushed database loses its pages.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/borrowed.ts',
        find: 'origin === undefined || isFlushed(this.databases, origin) ?',
        replace: 'origin === undefined ?',
      },
    ],
  },
];
