/** The users of configurations without one of their rules. */
import type { Bug } from '../bug.ts';

const file = 'src/coordination/settings/declarers.ts';
const test = 'test/coordination/settings/declared-users.test.ts';

export const users: readonly Bug[] = [
  {
    name: 'first-offer-wins',
    rule: 'S3',
    leavesOut: 'The dump of a replica is loaded although that of its master is newer.',
    test: 'test/common/dump-load.test.ts',
    edits: [{ file: 'src/common/dump-load.ts', find: 'loaderOf(load) !== by', replace: 'load.by !== by' }],
  },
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
  {
    name: 'greeting-has-no-names',
    rule: 'S6',
    leavesOut: 'A script runs a disabled command at an owner with another file.',
    test: 'test/redis/commands/command-names.test.ts',
    edits: [
      {
        file: 'src/redis/commands/command-names.ts',
        find: 'this.areReal ? [] : [',
        replace: 'true ? [] : [',
      },
    ],
  },
];
