/** Eviction, without one of its rules. */
import type { Bug } from '../bug.ts';
import { CRASHES } from '../worlds.ts';

const EVICTION = 'src/slave/serving/writes/eviction.ts';

export const eviction: readonly Bug[] = [
  {
    name: 'eviction-not-logged',
    rule: 'C2',
    leavesOut: 'An owner evicts for itself alone, so the key is back after a failover.',
    worlds: { ...CRASHES, maxmemoryBytes: 120_000, troubledMs: 20_000 },
    edits: [
      {
        file: EVICTION,
        find: '    this.#batch.add(pendingEntry, writeSet, [], changes);\n',
        replace:
          "    this.#batch.add(pendingEntry, writeSet, [], changes);\n    pendingEntry.effects.delete(key);\n    hold(tally.replica.table, writtenBy({ kind: 'delete', key }), this.#state.host.cache);\n    this.#state.host.cache.forget(key);\n",
      },
      {
        file: EVICTION,
        find: 'import { MaxmemoryShare }',
        replace: "import { hold, writtenBy } from '../../tables/tables.ts';\nimport { MaxmemoryShare }",
      },
      { file: 'src/slave/tables/tables.ts', find: 'function hold(', replace: 'export function hold(' },
      {
        file: 'src/slave/tables/tables.ts',
        find: 'function writtenBy(',
        replace: 'export function writtenBy(',
      },
      // The owner's own check would find it before any client does.
      {
        file: 'src/slave/slave.ts',
        find: '  if (state.host.commitsUnderWay > 0) checkTallies(state);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'pages-of-a-victim-wait-for-the-sweep',
    rule: 'C2',
    leavesOut: 'The pages of an evicted collection still count, so other keys are evicted for them.',
    test: 'test/slave/serving/writes/eviction.test.ts',
    edits: [{ file: EVICTION, find: '      if (this.#removeAbandoned(tallies)) continue;\n', replace: '' }],
  },
  {
    name: 'forgotten-uses-make-keys-idle',
    rule: 'C4',
    leavesOut: 'A key whose last use was dropped seems idle since its owner began.',
    test: 'test/slave/owner-state/key-uses.test.ts',
    edits: [
      {
        file: 'src/slave/owner-state/key-uses.ts',
        find: 'Math.max(this.#since, table.droppedAt)',
        replace: 'this.#since',
      },
    ],
  },
];
