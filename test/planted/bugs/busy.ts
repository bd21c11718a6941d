/** A cluster that takes busy slaves for dead, or lets one command take several. */
import type { Bug } from '../bug.ts';

const WAITING = 'test/simulation/busy.test.ts';
const EVALUATION = 'src/slave/serving/evaluation.ts';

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
        find: '    if (beat.isBusy === true) pulse.busyAt = beat.now;\n',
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
    test: 'test/slave/serving/evaluation.test.ts',
    edits: [{ file: EVALUATION, find: '    writeSet.undo();\n', replace: '' }],
  },
  {
    name: 'no-quarantine',
    rule: 'B4',
    leavesOut: 'The next owner runs the command of which the last one has died.',
    test: 'test/slave/serving/evaluation.test.ts',
    edits: [{ file: EVALUATION, find: 'state.quarantine.size > 0 &&', replace: 'false &&' }],
  },
];
