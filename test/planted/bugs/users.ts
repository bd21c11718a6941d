/** The users of configurations without one of their rules. */
import type { Bug } from '../bug.ts';

const file = 'src/coordination/settings/declared-users.ts';
const SAVED = 'src/coordination/settings/saved-users.ts';
const FILES = 'src/coordination/settings/machine-files.ts';
const SIMULATION = 'test/simulation/users/trial.test.ts';
const OLDER = 'test/coordination/settings/machine-files.test.ts';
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
    edits: [{ file: FILES, find: 'Math.max(0, listed - present.length)', replace: '0' }],
  },
  {
    name: 'one-restart-undoes-a-change',
    rule: 'S5',
    leavesOut: 'The restart of one machine brings back a password that was changed at run time.',
    test,
    edits: [
      {
        file,
        find: 'machines.some((one) => one.predatesCommand)',
        replace: 'machines.every((one) => one.predatesCommand)',
      },
    ],
  },
  {
    name: 'joining-file-is-an-edit',
    rule: 'S4',
    leavesOut: 'A machine that joins late with an old file brings a revoked password back.',
    test: SIMULATION,
    edits: [
      {
        file,
        find: 'counts ? afterEdit(before, edit, version) : before',
        replace: 'afterEdit(before, edit, version)',
      },
    ],
  },
  {
    name: 'edit-of-users-counts-at-each-machine',
    rule: 'S4',
    leavesOut:
      'The last machine that starts with an edit of all files brings back a password that was revoked since.',
    test,
    edits: [{ file, find: 'skippedBy(one, lacks,', replace: 'skippedBy(one, [],' }],
  },
  {
    name: 'rewritten-users-are-an-edit',
    rule: 'S4',
    leavesOut:
      'What a machine has written into its own file counts as an edit, although it was revoked since.',
    test: SIMULATION,
    edits: [{ file, find: 'write?.users ?? fileOf(', replace: 'fileOf(' }],
  },
  {
    name: 'file-of-a-snapshot-is-an-edit',
    rule: 'S4',
    leavesOut: 'A machine that is put back to a snapshot brings the password of that time back.',
    test,
    edits: [{ file, find: ' || isPutBack(known, one)', replace: '' }],
  },
  {
    name: 'outdated-declaration-is-an-edit',
    rule: 'S4',
    leavesOut:
      "A new leader takes what it heard from a machine's earlier run for news, which undoes a command.",
    test,
    edits: [{ file: FILES, find: 'Number(one.start) > Number(known.start)', replace: 'true' }],
  },
  {
    name: 'replaced-machine-repeats-its-save',
    rule: 'S4',
    leavesOut: 'A machine that returns after all were replaced brings back the password that it once saved.',
    test,
    edits: [{ file: SAVED, find: 'saved, savedAt, ended:', replace: 'saved, ended:' }],
  },
  {
    name: 'late-save-undoes-a-rotation',
    rule: 'S4',
    leavesOut: 'A save from the middle of a rotation brings the replaced password back for good.',
    test: OLDER,
    edits: [{ file: SAVED, find: 'new Set(ended.logins)', replace: 'new Set()' }],
  },
  {
    name: 'old-files-overrule-a-save',
    rule: 'S4',
    leavesOut:
      'When the machine that has saved the users gets its old file back, revoked passwords work again.',
    test: OLDER,
    edits: [{ file, find: 'if (!mayOverrule(', replace: 'if (false && !mayOverrule(' }],
  },
  {
    name: 'only-file-is-the-configuration',
    rule: 'S4',
    leavesOut: 'While the other files name no user, one old file brings a revoked password back.',
    test: SIMULATION,
    edits: [{ file, find: ' || !isEverywhere', replace: '' }],
  },
  {
    name: 'first-user-line-opens',
    rule: 'S5',
    leavesOut: 'A first line for another user takes the password of a command from the user default.',
    test: OLDER,
    edits: [{ file, find: 'if (mayOpen) return', replace: 'if (true) return' }],
  },
  {
    name: 'rotation-outlives-its-last-machine',
    rule: 'S4',
    leavesOut: 'A replaced password stays valid after the last machine that has it has stopped.',
    test: SIMULATION,
    edits: [
      {
        file,
        find: '=== configured ? undefined : next',
        replace: '=== configured ? undefined : undefined',
      },
    ],
  },
  {
    name: 'unsaved-password-outlives-its-edit',
    rule: 'S4',
    leavesOut: 'A password that is in force, but not saved, stays valid after edits have replaced it.',
    test: OLDER,
    edits: [{ file, find: 'passwordsOf(all, names)', replace: 'passwordsOf(all, [])' }],
  },
  {
    name: 'all-replaced-passwords-stay',
    rule: 'S4',
    leavesOut: 'A user keeps every password that edits have replaced, if it has no other.',
    test,
    edits: [{ file: 'src/coordination/settings/users-edit.ts', find: '.slice(-1)', replace: '' }],
  },
  {
    name: 'edited-machine-takes-old-password',
    rule: 'S4',
    leavesOut: 'A password works at the machine whose file has replaced it.',
    test: 'test/coordination/settings/own-file.test.ts',
    edits: [
      {
        file: 'src/coordination/settings/own-file.ts',
        find: '...allPasswordsOf(last?.users)',
        replace: '...[]',
      },
    ],
  },
  {
    name: 'flush-outlives-its-user',
    rule: 'S1',
    leavesOut: 'The deletion of a user is answered while its flush still deletes keys.',
    test: 'test/redis/acl/running-commands.test.ts',
    edits: [{ file: 'src/redis/acl/running-commands.ts', find: 'this.#commands.add(command);', replace: '' }],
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
