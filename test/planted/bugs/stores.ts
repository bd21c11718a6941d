/** Stores and starts that are believed without a look, and tables that are not what the log says. */
import type { Bug } from '../bug.ts';
import { COPYING, CRASHES } from '../worlds.ts';

const CLAIMS = 'src/common/message/claims.ts';
const GENERATIONS = 'src/slave/tables/generations.ts';
const RECOVERY = 'src/slave/tables/table-recovery.ts';
const TABLES = 'src/slave/tables/tables.ts';

export const stores: readonly Bug[] = [
  {
    name: 'frozen-memtable-skipped',
    rule: 'I5',
    leavesOut: 'A read goes to the store while the checkpoint with its key is still under way.',
    test: 'test/slave/tables/tables.test.ts',
    edits: [{ file: 'src/slave/tables/memtables.ts', find: ' ?? heldIn(this.frozen, key);', replace: ';' }],
  },
  {
    name: 'count-looks-into-a-checkpoint',
    rule: 'I5',
    leavesOut:
      'A count looks up keys that a checkpoint has stored and not yet reported, and takes them for old ones.',
    test: 'test/slave/tables/tables-law.test.ts',
    edits: [{ file: 'src/slave/tables/memtables.ts', find: ' || this.merged !== undefined', replace: '' }],
  },
  {
    name: 'changed-record-stays-cached',
    rule: 'I5',
    leavesOut: 'After a checkpoint, a collection is read as it was before its last change.',
    test: 'test/slave/tables/record-cache.test.ts',
    edits: [{ file: TABLES, find: ' records.forget(written.key);', replace: ';' }],
  },
  {
    name: 'checkpoint-loses-the-next-expiry',
    rule: 'W4',
    leavesOut: 'A key that a checkpoint has stored is not found when it expires.',
    test: 'test/slave/tables/tables-law.test.ts',
    edits: [
      {
        file: 'src/slave/tables/checkpoint.ts',
        find: ' table.nextExpiry = merged.nextExpiry;',
        replace: ';',
      },
    ],
  },
  {
    name: 'old-copy-of-a-store-trusted',
    rule: 'I2',
    leavesOut:
      'A store whose count of starts the metadata log has passed is let in: it lacks what it acknowledged since.',
    worlds: { ...CRASHES, kinds: ['old-copy', 'old-copy-alone'], everyMs: 4_000 },
    edits: [
      {
        file: 'src/coordination/membership/identities.ts',
        find: '  if (isReconnection || boot.count > known.boot.count) return undefined;\n',
        replace: '  if (isReconnection || boot.count > 0) return undefined;\n',
      },
    ],
  },
  {
    name: 'registration-not-proven',
    rule: 'I8',
    leavesOut: 'Whoever names a store is registered as its slave, and may declare its disk broken.',
    worlds: { kinds: ['stranger'] },
    edits: [
      {
        file: CLAIMS,
        find: 'isProven(registration.store, registrationClaim(registration), proof)',
        replace: 'proof.length > 0',
      },
    ],
  },
  {
    name: 'greeting-not-proven',
    rule: 'I8',
    leavesOut: 'Whoever names a slave of the cluster is taken for it by the others.',
    worlds: { kinds: ['stranger'] },
    edits: [
      {
        file: CLAIMS,
        find: 'isProven(hello.store, helloClaim(hello, to), hello.proof)',
        replace: 'hello.proof.length > 0',
      },
    ],
  },
  {
    name: 'table-not-checked',
    rule: 'I5',
    leavesOut: 'A table that was down is believed without its checksums, its count and its digest.',
    worlds: { ...CRASHES, kinds: ['flipped-byte'] },
    edits: [
      {
        file: RECOVERY,
        find: '  checkSum(table.partition, audit, table);\n',
        replace: '',
      },
      {
        file: 'src/slave/tables/record.ts',
        find: 'checksum(bytes.subarray(4), checksumOfKey(storeKey)) === bytes.readUInt32BE(0);',
        replace: 'true;',
      },
      {
        file: 'src/slave/tables/table-sum.ts',
        find: 'if (bytes.length < SUM_BYTES || checksum(bytes.subarray(4)) !== bytes.readUInt32BE(0)) {',
        replace: 'if (bytes.length < SUM_BYTES) {',
      },
    ],
  },
  {
    name: 'log-not-checked',
    rule: 'I5',
    leavesOut: 'Records of the log are believed without their checksums.',
    worlds: { ...CRASHES, kinds: ['flipped-byte'] },
    edits: [
      {
        file: 'src/slave/log/entry.ts',
        find: `  if (checksum(buffer.subarray(offset + 8, offset + length)) !== buffer.readUInt32BE(offset + 4))
    return undefined;
`,
        replace: '',
      },
    ],
  },
  {
    name: 'table-of-an-earlier-life-believed',
    rule: 'I5',
    leavesOut: 'A table that was wiped since it was stored is believed after a restart.',
    worlds: { ...CRASHES, kinds: ['crash-behind', 'crash', 'stalled-tables', 'slow-disk'] },
    edits: [
      {
        file: RECOVERY,
        find: 'all.at(-1)?.sum.incarnation === incarnation ? all.pop() : undefined;',
        replace: 'all.pop();',
      },
    ],
  },
  {
    name: 'leftovers-not-cleared',
    rule: 'I5',
    leavesOut: 'What an earlier life of a table left in the store is read as if it were of this one.',
    worlds: COPYING,
    edits: [
      {
        file: GENERATIONS,
        find: '  if (table.isStored) leftovers.push({ id: table.id, records: table.count, isObsolete: false });\n',
        replace: '',
      },
    ],
  },
  {
    name: 'flushed-table-cleared-at-once',
    rule: 'I17',
    leavesOut:
      'A flushed table is cleared before the next is stored, so a start finds nothing that its WAL continues.',
    worlds: { ...CRASHES, partitions: 2 },
    test: 'test/slave/serving/writes/flush.test.ts',
    edits: [
      {
        file: 'src/slave/replication/checkpointer.ts',
        find: '  const leftovers = [...replica.table.leftovers];\n',
        replace:
          '  const leftovers = [...replica.table.leftovers];\n  clearLeftovers(replica, leftovers, host);\n',
      },
    ],
  },
  {
    name: 'earliest-table-believed',
    rule: 'I17',
    leavesOut: 'A start takes the table from before a flush, which may be half cleared.',
    worlds: { ...CRASHES, partitions: 2 },
    edits: [
      {
        file: RECOVERY,
        find: 'a.sum.checkpointed.seq - b.sum.checkpointed.seq',
        replace: 'b.sum.checkpointed.seq - a.sum.checkpointed.seq',
      },
    ],
  },
  {
    name: 'writes-see-what-is-flushed',
    rule: 'I17',
    leavesOut: 'A write behind an uncommitted flush finds the keys from before.',
    test: 'test/slave/serving/writes/flush.test.ts',
    edits: [
      {
        file: 'src/slave/replication/prepared.ts',
        find: 'return this.hasFlush ? FLUSHED : undefined;',
        replace: 'return undefined;',
      },
    ],
  },
  {
    name: 'patch-of-the-committed-value',
    rule: 'G7',
    leavesOut: 'A patch is made against what is committed, although an uncommitted write has changed that.',
    test: 'test/slave/log/patch.test.ts',
    edits: [
      {
        file: 'src/slave/serving/reads/read-view.ts',
        find: 'unlessBroken(host, table, () => this.find(key))?.value;',
        replace: 'lookup(host.tables, table, key)?.value;',
      },
    ],
  },
  {
    name: 'forfeited-data-reappears',
    rule: 'N5',
    leavesOut: 'Who returns with what was forfeited is taken for a member that has it still.',
    worlds: { ...CRASHES, kinds: ['forfeit'], everyMs: 6_000 },
    edits: [
      {
        file: 'src/slave/replication/hard-state.ts',
        find: '  if (isAnew) startAnew(replica, START, host);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'log-dropped-before-it-is-filled',
    rule: 'I5',
    leavesOut: 'The log lets go of what is applied, though no table on disk holds it yet.',
    worlds: { ...CRASHES, kinds: ['crash-behind', 'crash', 'stalled-tables', 'slow-disk'] },
    edits: [
      {
        file: 'src/slave/persistence/retention.ts',
        find: 'replica.table.checkpointed.seq >= seq &&',
        replace: 'replica.table.applied.seq >= seq &&',
      },
    ],
  },
  {
    name: 'stale-beat-revives-the-dead',
    rule: 'I2',
    leavesOut: 'A datagram of a slave that was declared dead brings it back, though its data has moved on.',
    edits: [
      {
        file: 'src/coordination/health/heartbeat-tally.ts',
        find: "  if (!isOf(liveness, beat)) return [{ kind: 'stranger', slave, store, bootNonce }];",
        replace: `  if (liveness === undefined) {
    onEnrolled({ livenessBySlave } as State, beat);
    return [{ kind: 'back', slave }];
  }`,
      },
      {
        file: 'src/coordination/membership/stages.ts',
        find: "  dead: { returned: 'joining', forgotten: 'gone' },\n",
        replace: "  dead: { returned: 'joining', heard: 'alive', forgotten: 'gone' },\n",
      },
    ],
  },
];
