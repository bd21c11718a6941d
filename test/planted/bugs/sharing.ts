/** The settings and logs that the machines of one Redis share. */
import type { Bug } from '../bug.ts';

const SETTINGS = 'src/redis/mesh/shared-settings.ts';
const LOG = 'src/common/numbered-log.ts';
const STARTS = 'test/coordination/io/metadata-loader.test.ts';
const MAXMEMORY = 'src/coordination/settings/maxmemory.ts';
const MESH = 'test/redis/mesh/mesh.test.ts';
const LOGS = 'test/redis/frontend/info/shared-logs.test.ts';

export const sharing: readonly Bug[] = [
  {
    name: 'setting-not-passed-on',
    rule: 'M7',
    leavesOut: 'A server keeps what it has heard to itself, so the servers disagree when the first one dies.',
    test: MESH,
    edits: [
      {
        file: SETTINGS,
        find: 'this.#note(name, { version, value });',
        replace: 'this.#latest.set(name, { version, value });',
      },
    ],
  },
  {
    name: 'setting-keeps-its-version',
    rule: 'M7',
    leavesOut: 'A second CONFIG SET holds at the other servers only if its text is the greater one.',
    test: MESH,
    edits: [{ file: SETTINGS, find: 'version + 1', replace: '1' }],
  },
  {
    name: 'setting-version-without-time',
    rule: 'M7',
    leavesOut: 'A server that was cut off undoes a later CONFIG SET when it returns.',
    test: MESH,
    edits: [{ file: SETTINGS, find: 'Math.floor(wallMs())', replace: '0' }],
  },
  {
    name: 'edit-waits-for-a-failover',
    rule: 'M8',
    leavesOut: 'A standby keeps its edited maxmemory to itself, so a failover brings it into force.',
    test: STARTS,
    edits: [
      {
        file: 'src/coordination/io/metadata-loader.ts',
        find: 'if (await order(edit))',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'late-edit-wins',
    rule: 'M8',
    leavesOut: 'An edit whose order was lost undoes the CONFIG SET that has come since.',
    test: STARTS,
    edits: [{ file: MAXMEMORY, find: 'first[name] === inForce[name]', replace: 'true' }],
  },
  {
    name: 'edit-counts-at-each-machine',
    rule: 'M8',
    leavesOut: 'The last machine that restarts with an edit of all files undoes a later CONFIG SET.',
    test: STARTS,
    edits: [{ file: MAXMEMORY, find: '!hasCounted(name, edit, asked)', replace: 'true' }],
  },
  {
    name: 'reset-voids-no-number',
    rule: 'M9',
    leavesOut: 'A returning machine brings back the entries that a reset has removed.',
    test: LOGS,
    edits: [{ file: LOG, find: 'entry.number < this.#floor || ', replace: '' }],
  },
  {
    name: 'entry-numbered-below-others',
    rule: 'M9',
    leavesOut:
      'A machine counts only its own entries, so its newest one is sorted below older ones of others.',
    test: LOGS,
    edits: [
      {
        file: LOG,
        find: 'this.#next = Math.max(this.#next, entry.number + 1);',
        replace: 'if (entry.origin === this.origin) this.#next = Math.max(this.#next, entry.number + 1);',
      },
    ],
  },
];
