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
];
