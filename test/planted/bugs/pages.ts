/** Large collections without one of their rules. */
import type { Bug } from '../bug.ts';

const KEPT = 'src/redis/keyspace/kept-collections.ts';
const OPEN = 'src/redis/keyspace/open-collection.ts';
const WORKSPACE = 'src/redis/keyspace/workspace.ts';
const KEPT_TEST = 'test/redis/keyspace/kept-collections.test.ts';
const WORKSPACE_TEST = 'test/redis/keyspace/workspace.test.ts';
const BATCH_TEST = 'test/slave/serving/writes/write-batch.test.ts';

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
  {
    name: 'dropped-write-leaves-its-collection',
    rule: 'D6',
    leavesOut: 'A write leaves a kept collection in place while it changes it, also if it is then dropped.',
    test: KEPT_TEST,
    guardedBy: 'D7, until another write gives the key the same record',
    edits: [
      { file: KEPT, find: 'const kept = this.#remove(key);', replace: 'const kept = this.#kept.get(key);' },
    ],
  },
  {
    name: 'half-changed-collection-kept',
    rule: 'D6',
    leavesOut: 'A collection is kept although it differs from its stored pages.',
    test: KEPT_TEST,
    edits: [{ file: OPEN, find: ' && this.storage.isSavedOnPages', replace: '' }],
  },
  {
    name: 'read-shares-kept-pages',
    rule: 'D6',
    leavesOut:
      'A read behind a write answers with kept pages, which a later write changes before the reply is sent.',
    test: BATCH_TEST,
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: 'new WriteSet(readView, request.context.database, request.context.user)',
        replace: 'batch.writeSetFor(pendingEntry, request)',
      },
    ],
  },
  {
    name: 'kept-collection-never-checked',
    rule: 'D7',
    leavesOut: 'A kept collection is used although its key has been written in another way.',
    test: KEPT_TEST,
    edits: [{ file: OPEN, find: ' || this.#record?.equals(found.value) !== true', replace: '' }],
  },
  {
    name: 'kept-collection-keeps-its-version',
    rule: 'D7',
    leavesOut: 'All writes to a kept collection give its record the same version.',
    test: KEPT_TEST,
    edits: [
      { file: 'src/redis/keyspace/collection-storage.ts', find: '    form.version += 1;\n', replace: '' },
    ],
  },
  {
    name: 'kept-collection-outlives-the-log',
    rule: 'D8',
    leavesOut: 'An owner goes on with pages that it has changed in entries which were later cut off.',
    test: BATCH_TEST,
    edits: [{ file: KEPT, find: 'kept?.keeper === keeper ? kept.open : undefined', replace: 'kept?.open' }],
  },
  {
    name: 'script-undone-without-its-collections',
    rule: 'D9',
    leavesOut: 'A failed script in a transaction leaves its changes in the open collections.',
    test: WORKSPACE_TEST,
    edits: [
      {
        file: WORKSPACE,
        find: 'if (savepoint.isExact) {\n      this.#opened?.drop();',
        replace: 'if (savepoint.isExact) {',
      },
    ],
  },
  {
    name: 'script-undoes-earlier-commands',
    rule: 'D9',
    leavesOut: 'The open collections are not written before a script, so its failure loses earlier changes.',
    test: WORKSPACE_TEST,
    edits: [{ file: WORKSPACE, find: '    this.#opened?.settle();\n', replace: '' }],
  },
  {
    name: 'command-undoes-earlier-commands',
    rule: 'D9',
    leavesOut:
      'A failed command also undoes the encoding of a collection that earlier commands have changed.',
    test: WORKSPACE_TEST,
    edits: [{ file: WORKSPACE, find: 'this.#opened?.isWriting !== true', replace: 'true' }],
  },
];
