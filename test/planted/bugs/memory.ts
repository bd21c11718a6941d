/** The memory account, without one of its rules. */
import type { Bug } from '../bug.ts';

const TEST = 'test/common/memory/drawing.test.ts';
const RUN = 'src/redis/commands/run.ts';

export const memory: readonly Bug[] = [
  {
    name: 'no-memory-account',
    rule: 'V1',
    leavesOut: 'Everything fits.',
    test: TEST,
    edits: [{ file: 'src/common/memory/drawing.ts', find: 'root?.fits(', replace: 'undefined?.fits(' }],
  },
  {
    name: 'no-room-for-copies',
    rule: 'V2',
    leavesOut: 'A write is accepted without room for its way to the log.',
    test: TEST,
    edits: [{ file: RUN, find: 'if (isLargeWork() &&', replace: 'if (false &&' }],
  },
  {
    name: 'shortage-drops-a-document',
    rule: 'V3',
    leavesOut: 'A document is left out of its index because other work holds the memory.',
    test: TEST,
    edits: [
      {
        file: 'src/redis/search/fields/read-limit.ts',
        find: "failure?.kind === 'limit'",
        replace: 'failure',
      },
    ],
  },
  {
    name: 'pieces-keep-their-strings',
    rule: 'L14',
    leavesOut: 'A short piece of a long string stays a slice of it.',
    test: 'test/redis/lua/lua-string.test.ts',
    edits: [
      { file: 'src/redis/lua/lua-string.ts', find: 'if (!isShared) return', replace: 'if (false) return' },
    ],
  },
  {
    name: 'libraries-keep-any-amount',
    rule: 'L14',
    leavesOut: "Nobody counts a library's variables.",
    test: 'test/redis/frontend/scripting/script-memory.test.ts',
    edits: [
      {
        file: 'src/redis/frontend/scripting/script-memory.ts',
        find: 'if (keptBytes <= share) continue;',
        replace: 'if (true) continue;',
      },
    ],
  },
];
