/** Search in a ring. */
import type { Bug } from '../bug.ts';

const INDEXES = 'src/slave/search/ring';
const SERVING = 'src/slave/serving/search';
const GATEWAY = 'src/gateway/search';
const SHARES = 'test/slave/serving/search/share-commands.test.ts';
const SCENES = 'test/simulation/ring-search-scenes.test.ts';

export const ringSearch: readonly Bug[] = [
  {
    name: 'late-definition-replaces-a-newer',
    rule: 'Q21',
    leavesOut: 'A delayed search brings back a definition that has been replaced.',
    test: SHARES,
    edits: [{ file: `${INDEXES}/definitions.ts`, find: 'if (this.#isNews(name, position)) {', replace: '{' }],
  },
  {
    name: 'late-catalog-drops-a-newer-index',
    rule: 'Q21',
    leavesOut: 'A delayed catalog drops an index that was created since.',
    test: SHARES,
    edits: [
      {
        file: `${INDEXES}/definitions.ts`,
        find: 'names.has(name) || this.#later.has(name)',
        replace: 'names.has(name)',
      },
    ],
  },
  {
    name: 'share-of-all-replicas',
    rule: 'Q22',
    leavesOut: 'A share has the documents of the partitions that the slave only follows, too.',
    test: SCENES,
    edits: [
      {
        file: `src/redis/search/index/snapshot-builder.ts`,
        find: '(scope && segment.partitions?.liveIn(scope.partitions)) ?? ',
        replace: '',
      },
    ],
  },
  {
    name: 'share-of-a-former-owner',
    rule: 'Q22',
    leavesOut: 'A slave answers for a partition that another owns by now, and misses its writes.',
    test: SHARES,
    edits: [
      {
        file: `${SERVING}/share-commands.ts`,
        find: 'return isOwnerNow(replica, this.#host.now(), since) || isConfirmedOwner(replica, since);',
        replace: 'return replica !== undefined && since !== undefined;',
      },
    ],
  },
  {
    name: 'share-of-an-unindexed-partition',
    rule: 'Q22',
    leavesOut: 'A partition that has just come is searched before it is indexed.',
    test: SHARES,
    edits: [
      { file: `${INDEXES}/ring-indexes.ts`, find: 'isScanned: !hasIndexes', replace: 'isScanned: true' },
    ],
  },
  {
    name: 'flushed-table-keeps-its-docs',
    rule: 'Q22',
    leavesOut: 'The documents of a table that was replaced are still found.',
    test: SHARES,
    edits: [
      {
        file: `${INDEXES}/ring-indexes.ts`,
        find: 'if (old !== undefined && hasIndexes) this.#unswept.add({ partition });',
        replace: '',
      },
    ],
  },
  {
    name: 'share-expires-without-the-log',
    rule: 'Q13',
    leavesOut: 'A share omits a key that the next owner, whose clock is behind, has again.',
    test: SHARES,
    edits: [
      { file: `${SERVING}/share-host.ts`, find: 'lapses.set(partition, time);', replace: 'void lapses;' },
    ],
  },
  {
    name: 'scores-of-one-slave',
    rule: 'Q23',
    leavesOut: 'Each slave scores by its own documents alone.',
    test: SCENES,
    edits: [
      {
        file: `${GATEWAY}/queries.ts`,
        find: 'if (!needsCorpus(request, schema, isScored)) return',
        replace: 'if (schema !== undefined || !needsCorpus(request, schema, isScored)) return',
      },
    ],
  },
  {
    name: 'search-overtakes-its-pipeline',
    rule: 'Q24',
    leavesOut: 'A search begins while earlier writes of its connection are on their way.',
    test: SCENES,
    edits: [
      {
        file: `src/gateway/commands/search-commands.ts`,
        find: 'isForGateway(spec, args) && awaitsReplies(connection)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'drop-deletes-a-later-write',
    rule: 'Q25',
    leavesOut: 'A delayed batch of a drop deletes a key that was written since it was found.',
    test: SHARES,
    edits: [
      {
        file: `${SERVING}/catalog-commands.ts`,
        find: 'written?.has(stored) === false && ',
        replace: 'written !== undefined && ',
      },
    ],
  },
  {
    name: 'serial-number-used-twice',
    rule: 'Q25',
    leavesOut: 'A drop takes an index that was created anew for its own, and deletes the new documents.',
    test: SHARES,
    edits: [
      {
        file: 'src/redis/search/catalog.ts',
        find: 'if (key !== LAST_SERIAL_KEY || writeSet.holdsAll === true) writeSet.delete(key);',
        replace: 'writeSet.delete(key);',
      },
    ],
  },
  {
    name: 'loaded-index-of-an-unknown-partition',
    rule: 'Q20',
    leavesOut: 'A saved index is believed for a partition whose log cannot tell what has changed.',
    test: SHARES,
    edits: [
      {
        file: `${INDEXES}/ring-subject.ts`,
        find: 'return { onLoaded: () => this.#readUnknown(origins, known) };',
        replace: 'return {};',
      },
    ],
  },
  {
    name: 'search-ignores-rounds',
    rule: 'Y9',
    leavesOut: 'A search finds a renamed document twice, or not at all.',
    test: SCENES,
    edits: [{ file: `${SERVING}/share-commands.ts`, find: 'Number(!isTouched && ', replace: 'Number(' }],
  },
  {
    name: 'search-without-a-pause',
    rule: 'Y9',
    leavesOut: 'A search never succeeds under a stream of rounds.',
    test: SCENES,
    edits: [{ file: `${GATEWAY}/covering.ts`, find: 'pauseMs === 0 ?', replace: 'pauseMs >= 0 ?' }],
  },
];
