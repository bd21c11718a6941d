/** Large collections without one of their rules. */
import type { Bug } from '../bug.ts';

export const pages: readonly Bug[] = [
  {
    name: 'useless-pages-stay',
    rule: 'D2',
    leavesOut: 'Nobody notes that the pages of a deleted collection are useless.',
    edits: [
      {
        file: 'src/slave/serving/writes/write-batch.ts',
        find: '  return Array.from(roots, abandonment);\n',
        replace: '  return Array.from(roots, abandonment).slice(roots.size);\n',
      },
    ],
  },
  {
    name: 'key-with-pages-unnoticed',
    rule: 'D2',
    leavesOut:
      'A table does not note which of the keys that it takes in have pages, so these are overwritten unread.',
    test: 'test/slave/tables/paged-keys.test.ts',
    edits: [{ file: 'src/slave/tables/tables.ts', find: ' table.paged.note(written);', replace: ';' }],
  },
  {
    name: 'key-with-pages-forgotten-at-a-start',
    rule: 'D2',
    leavesOut: 'A table that is read back does not know which keys have pages.',
    test: 'test/slave/tables/paged-keys.test.ts',
    edits: [
      {
        file: 'src/slave/tables/audit.ts',
        find: '    if (stored.isCollection && hasHiddenKeys(stored.value)) this.paged.add(key);\n',
        replace: '',
      },
    ],
  },
];
