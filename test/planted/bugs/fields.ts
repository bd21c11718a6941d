/** Fields that expire, without one of their rules. */
import type { Bug } from '../bug.ts';
import { CRASHES, MORTALS } from '../worlds.ts';

const TURN = 'src/slave/serving/writes/write-batch.ts';
const TEST = 'test/slave/serving/writes/field-notes.test.ts';

export const fields: readonly Bug[] = [
  {
    name: 'field-gone-by-the-clock-alone',
    rule: 'H1',
    leavesOut:
      'A read calls a field gone before an entry of that time is committed, so the next owner shows it again.',
    test: TEST,
    edits: [
      {
        file: 'src/slave/serving/reads/committed-reads.ts',
        find: ' && lapsedAt <= table.stamp;\n',
        replace: ';\n',
      },
    ],
  },
  {
    name: 'no-entry-for-a-field-that-is-gone',
    rule: 'H1',
    leavesOut: 'A command that has met an expired field, and changes nothing, logs nothing.',
    test: TEST,
    edits: [
      {
        file: TURN,
        find: '    pendingEntry.isNeeded ||= writeSet.lapsedAt > pendingEntry.replica.table.stamp;\n',
        replace: '',
      },
    ],
  },
  {
    name: 'copied-hash-without-its-note',
    rule: 'H2',
    leavesOut: 'COPY makes no note, so the sweep never finds the fields of the copy.',
    worlds: { ...CRASHES, clients: MORTALS },
    edits: [
      {
        file: TURN,
        find: 'this.#putAll(pendingEntry, effects,',
        replace:
          "this.#putAll(pendingEntry, effects.filter(({ key }) => String(args[0]) !== 'COPY' || !isFieldNote(key)),",
      },
      { file: TURN, find: 'import { isHidden,', replace: 'import { isFieldNote, isHidden,' },
    ],
  },
];
