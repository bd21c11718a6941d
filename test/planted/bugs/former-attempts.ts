/** The migration of the locks and decisions of formats 18 to 20. */
import type { Bug } from '../bug.ts';

const WRITES = 'src/slave/serving/rounds/former-writes.ts';
const TEST = 'test/slave/serving/rounds/former-writes.test.ts';

export const formerAttempts: readonly Bug[] = [
  {
    name: 'former-decision-goes-before-its-locks',
    rule: 'Y13',
    leavesOut: 'A lock of a decided transaction finds no decision, and is dropped.',
    test: TEST,
    edits: [{ file: WRITES, find: 'base.find(lockKeyOf(attempt)) !== undefined', replace: 'false' }],
  },
  {
    name: 'former-inquiry-logs-nothing',
    rule: 'Y13',
    leavesOut: "A lock is dropped, and an earlier owner's decision then commits.",
    test: TEST,
    edits: [
      {
        file: WRITES,
        find: "base.replay({ effects: [{ kind: 'delete', key: INQUIRY_KEY }] });",
        replace: '',
      },
    ],
  },
  {
    name: 'former-copies-are-left-out',
    rule: 'Y13',
    leavesOut: 'A lock is applied without the writes that its decision carries.',
    test: TEST,
    edits: [{ file: WRITES, find: '    storeCopies(base, decided);', replace: '' }],
  },
  {
    name: 'former-finding-is-ignored',
    rule: 'Y13',
    leavesOut: 'An owner drops its lock of a decided transaction.',
    test: 'test/simulation/transactions/former-attempts.test.ts',
    edits: [
      {
        file: 'src/slave/serving/rounds/former-attempts.ts',
        find: 'inquiry.record, message.decided)',
        replace: 'inquiry.record)',
      },
    ],
  },
];
