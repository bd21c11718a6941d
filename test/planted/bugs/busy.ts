/** A cluster that takes busy slaves for dead, or lets one command take several. */
import type { Bug } from '../bug.ts';

const WAITING = 'test/simulation/busy.test.ts';
const EVALUATION = 'src/slave/serving/guards/evaluation.ts';

export const busy: readonly Bug[] = [
  {
    name: 'work-counts-for-nothing',
    rule: 'B1',
    leavesOut: 'A main loop that is late counts as stuck, whatever it gets done.',
    test: 'test/slave/control/watchdog.test.ts',
    edits: [
      {
        file: 'src/slave/control/watchdog.ts',
        find: '(hasMoved || isAllowed || this.#creditMs > 0)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'complaints-about-the-busy',
    rule: 'B2',
    leavesOut: 'A busy slave loses its partitions, because its peers say that it does not answer.',
    test: WAITING,
    edits: [
      {
        file: 'src/coordination/health/heartbeat-tally.ts',
        find: '    if (beat.isBusy === true) liveness.busyAt = beat.now;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'gateway-waits-for-nobody',
    rule: 'B2',
    leavesOut: 'The gateway answers with an error while a slave is busy.',
    test: WAITING,
    edits: [{ file: 'src/gateway/gateway.ts', find: '  state.busyAt = busyAt;\n', replace: '' }],
  },
  {
    name: 'failed-command-leaves-its-writes',
    rule: 'B3',
    leavesOut: 'What a command wrote before it broke an invariant is committed.',
    test: 'test/slave/serving/guards/evaluation.test.ts',
    edits: [{ file: EVALUATION, find: '    writeSet.undo();\n', replace: '' }],
  },
  {
    name: 'no-quarantine',
    rule: 'B4',
    leavesOut: 'The next owner runs the command of which the last one has died.',
    test: 'test/slave/serving/guards/evaluation.test.ts',
    edits: [{ file: EVALUATION, find: 'if (termMs !== undefined)', replace: 'if (false)' }],
  },
  {
    name: 'suspect-dies-with-leader',
    rule: 'B4',
    leavesOut: 'A command that ends a slave and its leader together goes on to the next owner.',
    test: 'test/slave/serving/guards/evaluation.test.ts',
    edits: [{ file: 'src/slave/quarantine/quarantine.ts', find: '!isLinked(slave)', replace: 'false' }],
  },
  {
    name: 'suspect-told-late',
    rule: 'B4',
    leavesOut: 'The other slaves hear of a suspect only with the next regular message.',
    test: 'test/coordination/health/busy-slaves.test.ts',
    edits: [{ file: 'src/coordination/health/busy-slaves.ts', find: ' && !isNewSuspect', replace: '' }],
  },
  {
    name: 'terms-never-grow',
    rule: 'B4',
    leavesOut: 'A client that keeps sending a fatal command ends a server every minute.',
    test: 'test/slave/quarantine/quarantine.test.ts',
    edits: [{ file: 'src/slave/quarantine/quarantine.ts', find: 'factor: 10', replace: 'factor: 1' }],
  },
  {
    name: 'long-work-is-blamed',
    rule: 'B4',
    leavesOut: 'Innocent long work is refused after kill -9, though memory was plentiful.',
    test: 'test/slave/quarantine/memory-watch.test.ts',
    edits: [
      {
        file: 'src/slave/quarantine/memory-watch.ts',
        find: 'if (this.#isExhausted(sample))',
        replace: 'if (true)',
      },
    ],
  },
  {
    name: 'bystander-is-blamed',
    rule: 'B4',
    leavesOut: 'In a nearly full server, work is blamed that has taken no memory.',
    test: 'test/slave/quarantine/memory-watch.test.ts',
    edits: [{ file: 'src/slave/quarantine/memory-watch.ts', find: 'MIN = 1 / 16', replace: 'MIN = 0' }],
  },
  {
    name: 'one-crash-condemns',
    rule: 'B6',
    leavesOut: 'Any work that a kill -9 has hit is quarantined.',
    test: 'test/slave/quarantine/quarantine.test.ts',
    edits: [
      { file: 'src/slave/quarantine/crash-record.ts', find: 'deaths >= deathsMaxOf(work)', replace: 'true' },
    ],
  },
  {
    name: 'finished-work-stays-suspect',
    rule: 'B6',
    leavesOut: 'Crashes count against work that was finished in between.',
    test: 'test/slave/quarantine/quarantine.test.ts',
    edits: [
      { file: 'src/slave/quarantine/quarantine.ts', find: 'this.#suspect?.work !== work', replace: 'true' },
    ],
  },
  {
    name: 'fatal-document-is-indexed',
    rule: 'B6',
    leavesOut: 'A slave indexes the document that it has died of.',
    test: 'test/slave/housekeeping/quarantine-review.test.ts',
    edits: [
      {
        file: 'src/slave/serving/indexes/index-source.ts',
        find: 'quarantine.documents.has(name)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'uncommitted-document-counts-as-deleted',
    rule: 'B6',
    leavesOut: 'A start releases a fatal document that is still in the end of its log.',
    test: 'test/slave/housekeeping/quarantine-review.test.ts',
    edits: [
      {
        file: 'src/slave/housekeeping/quarantine-review.ts',
        find: 'if (!isRecovered(state, replica)) return false;',
        replace: '',
      },
    ],
  },
];
