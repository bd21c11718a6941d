/** Search indexes. */
import type { Bug } from '../bug.ts';

const SEARCH = 'src/redis/search';
const SIMULATION = 'test/simulation/searches.test.ts';
const COMMANDS = 'test/slave/serving/indexes/search-host.test.ts';
const CACHE = 'src/slave/search/cache';
const SAVED = 'test/slave/search/cache/saved-indexes.test.ts';
const GRAPHS = 'test/slave/search/cache/graph-keeper.test.ts';
const VECTOR_SETS = 'test/slave/search/vector-sets.test.ts';
const INDEXING = 'test/slave/serving/indexes/indexing.test.ts';

export const search: readonly Bug[] = [
  {
    name: 'indexing-behind-writers',
    rule: 'Q6',
    leavesOut: 'Slices stay short whatever the writers do, and a search waits until they stop.',
    test: INDEXING,
    edits: [{ file: `${SEARCH}/index/index-manager.ts`, find: 'index.isAwaited || ', replace: '' }],
  },
  {
    name: 'kept-doc-keeps-its-expiry',
    rule: 'Q5',
    leavesOut: 'A write that changes no indexed value leaves the old expiry time in the index.',
    test: 'test/redis/search/index/segment.test.ts',
    edits: [
      {
        file: `${SEARCH}/index/segment.ts`,
        find: 'return this.expiries.set(old, times);',
        replace: 'return;',
      },
    ],
  },
  {
    name: 'search-beside-stale-keys',
    rule: 'Q9',
    leavesOut: 'A search begins while keys are stale, and misses acknowledged writes.',
    test: SIMULATION,
    edits: [
      { file: `${SEARCH}/index/search-index.ts`, find: ' && this.segment.backlog === 0 &&', replace: ' &&' },
    ],
  },
  {
    name: 'paused-search-reads-new-documents',
    rule: 'Q9',
    leavesOut: 'A paused search loads documents that have changed since they matched.',
    test: COMMANDS,
    edits: [{ file: 'src/slave/tables/frozen-table.ts', find: 'pin.replaced.get(row) ?? ', replace: '' }],
  },
  {
    name: 'search-during-a-build',
    rule: 'Q10',
    leavesOut: 'A search answers from an index that has only some of the documents.',
    test: SIMULATION,
    edits: [
      {
        file: `${SEARCH}/index/search-index.ts`,
        find: 'this.segment.isFilled && this.segment.backlog',
        replace: 'this.segment.backlog',
      },
    ],
  },
  {
    name: 'documents-counted-during-a-rebuild',
    rule: 'Q10',
    leavesOut: 'FT.INFO counts the documents that a rebuild has come to so far.',
    test: INDEXING,
    edits: [
      {
        file: `${SEARCH}/commands/info.ts`,
        find: 'isNew && segment.live.count',
        replace: '(isNew || true) && segment.live.count',
      },
    ],
  },
  {
    name: 'former-index-searches-added-text',
    rule: 'Q10',
    leavesOut:
      'After FT.ALTER, a search for a bare word misses the documents that have it in the added field.',
    test: 'test/redis/search/commands/former-index.test.ts',
    edits: [{ file: `${SEARCH}/commands/former-index.ts`, find: 'texts.length > 0', replace: 'false' }],
  },
  {
    name: 'write-overtakes-a-search',
    rule: 'Q11',
    leavesOut: 'A search that has to wait sees what its client has sent behind it.',
    test: COMMANDS,
    edits: [
      {
        file: 'src/redis/frontend/search/stepwise-search.ts',
        find: 'suspended.suspend();',
        replace: 'void 0;',
      },
    ],
  },
  {
    name: 'search-without-uncommitted-writes',
    rule: 'Q12',
    leavesOut: 'A search misses the writes of its own transaction or pipeline.',
    test: SIMULATION,
    edits: [
      {
        file: `${SEARCH}/index/snapshot-builder.ts`,
        find: '    this.#pending.push(name);\n  }',
        replace: '  }',
      },
    ],
  },
  {
    name: 'search-finds-what-has-expired',
    rule: 'Q13',
    leavesOut: 'A search finds documents and fields until the sweep has deleted them.',
    test: SIMULATION,
    edits: [
      { file: `${SEARCH}/index/snapshot-builder.ts`, find: '    this.#expire(writeSet);\n', replace: '' },
    ],
  },
  {
    name: 'search-expires-without-the-log',
    rule: 'Q13',
    leavesOut: 'A search omits a key that the next owner, whose clock is behind, has again.',
    test: COMMANDS,
    edits: [
      {
        file: `${SEARCH}/index/snapshot-builder.ts`,
        find: 'clock.noteLapse(isWhole ? end : clock.expiredUpTo);',
        replace: '',
      },
    ],
  },
  {
    name: 'repeated-read-skips-a-page',
    rule: 'Q15',
    leavesOut: 'A read of a cursor that is evaluated twice loses a page.',
    test: COMMANDS,
    edits: [{ file: `${SEARCH}/commands/cursors.ts`, find: 'spans.get(token)', replace: 'undefined' }],
  },
  {
    name: 'graph-hides-newer-vectors',
    rule: 'Q19',
    leavesOut: 'A query misses the vectors that were written since its graph was built.',
    test: GRAPHS,
    edits: [
      {
        file: `${SEARCH}/vectors/vector-index.ts`,
        find: '      from = graph.to;\n',
        replace: '      from = task.docIds.length;\n',
      },
    ],
  },
  {
    name: 'graph-filters-last',
    rule: 'Q19',
    leavesOut: 'A query takes the first neighbours, although few of them pass its filter.',
    test: GRAPHS,
    edits: [
      {
        file: `${SEARCH}/vectors/graph-search.ts`,
        find: 'if (candidates.isComplete(wanted / 2)) return',
        replace: 'return',
      },
    ],
  },
  {
    name: 'damaged-graph-is-searched',
    rule: 'Q19',
    leavesOut: 'The library gets a file that is not as it was written.',
    test: GRAPHS,
    edits: [
      { file: `${CACHE}/graph-keeper.ts`, find: '      yield* verify(files, graph.file);\n', replace: '' },
    ],
  },
  {
    name: 'search-misses-large-document',
    rule: 'V3',
    leavesOut: 'A search answers without a document that is too large for its index.',
    test: 'test/redis/search/index/omissions.test.ts',
    edits: [
      {
        file: `${SEARCH}/index/snapshot-builder.ts`,
        find: '    this.omission = this.#committedOmission(writeSet, changed);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'saved-index-of-another-history',
    rule: 'Q20',
    leavesOut: 'An index is loaded whose log had other entries at the same positions.',
    test: SAVED,
    edits: [
      {
        file: `${CACHE}/log-origin.ts`,
        find: ' || JSON.stringify(originAt(found, table)) !== JSON.stringify(origin)',
        replace: '',
      },
    ],
  },
  {
    name: 'saved-index-misses-writes-during-its-load',
    rule: 'Q20',
    leavesOut: 'A loaded index still has a document that was deleted while its file was read.',
    test: SAVED,
    edits: [
      {
        file: `${SEARCH}/index/search-index.ts`,
        find: ' || !this.segment.isFilled) this.onChange',
        replace: ') this.onChange',
      },
    ],
  },
  {
    name: 'manifest-without-its-lists',
    rule: 'Q20',
    leavesOut: 'The origin moves on, and the keys that have changed before it are forgotten.',
    test: SAVED,
    edits: [
      {
        file: `${CACHE}/saved-indexes.ts`,
        find: 'if (list !== undefined) yield* saved.write(files, list);',
        replace: 'void [saved, list];',
      },
    ],
  },
  {
    name: 'damaged-index-is-loaded',
    rule: 'Q20',
    leavesOut: 'A saved index is believed although its checksum is wrong.',
    test: SAVED,
    edits: [
      {
        file: `${CACHE}/image-file.ts`,
        find: 'if (found[0] !== expected) throw',
        replace: 'if (found[0] !== expected && arrays.length < 2) throw',
      },
    ],
  },
  {
    name: 'vector-set-index-misses-commits',
    rule: 'Q26',
    leavesOut: 'VSIM misses the members that were added after its index was built.',
    test: VECTOR_SETS,
    edits: [
      {
        file: 'src/slave/tables/tables.ts',
        find: 'if (database === PAGES) table',
        replace: 'if (database < 0) table',
      },
    ],
  },
  {
    name: 'vector-set-index-misses-own-writes',
    rule: 'Q26',
    leavesOut: 'VSIM misses a member that its own transaction has added.',
    test: VECTOR_SETS,
    edits: [
      {
        file: 'src/slave/search/vector-sets.ts',
        find: 'else if (!index.hasWork) more?.();',
        replace: 'else void more;',
      },
    ],
  },
  {
    name: 'hint-of-an-old-vector-counts',
    rule: 'Q26',
    leavesOut: 'VSIM returns a member twice, or one that has moved far away.',
    test: VECTOR_SETS,
    edits: [
      {
        file: 'src/redis/datatypes/vector-set/hinted.ts',
        find: ' || checksum(value.subarray(0, end)) !== hint.checksum',
        replace: '',
      },
    ],
  },
];
