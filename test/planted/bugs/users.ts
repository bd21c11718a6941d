/** The users of configurations without one of their rules. */
import type { Bug } from '../bug.ts';

const file = 'src/coordination/membership/declarers.ts';
const test = 'test/coordination/membership/declared-users.test.ts';

export const users: readonly Bug[] = [
  {
    name: 'absent-configuration-is-forgotten',
    rule: 'S4',
    leavesOut: 'While the machine with the password is down, the others open the cluster.',
    test,
    edits: [{ file, find: 'Math.max(0, listed - present.length)', replace: '0' }],
  },
  {
    name: 'one-restart-undoes-a-change',
    rule: 'S5',
    leavesOut: 'The restart of one machine brings back a password that was changed at run time.',
    test,
    edits: [{ file, find: 'knownStartOf(before, one)?.isOverridden === true', replace: 'false' }],
  },
];
