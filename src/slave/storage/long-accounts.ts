/**
 * Entries of the dedup table (accounts) with long answers, in the store of the tables. A table's sum has all other accounts,
 * and is written with each checkpoint. These are written only when they have changed, in the same transaction.
 *
 *     the key of the sum │ writer          u32 checksum │ account (`log/account-lines.ts`)
 */
import { checksum } from '../../common/util/checksum.ts';
import { allocate } from '../../common/util/large-buffers.ts';
import type { Change, OrderedStore } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import type { Stamp } from '../../common/time.ts';
import { AccountChanges, ID_BYTES, type Lines, type WriterId } from '../log/account-lines.ts';
import type { DoneWrites } from '../log/done-writes.ts';
import { type Span, sumKey, type TableId, partitionOfTable } from '../log/store-layout.ts';

/** The version of each that the store has, or gets with the checkpoint that is under way. */
export type StoredAccounts = ReadonlyMap<WriterId, string>;

/** As much of a table as matters here. */
interface Accounts {
  readonly id: TableId;
  readonly stamp: Stamp;
  readonly doneWrites: DoneWrites;
  longAccounts: StoredAccounts;
}

const CHECKSUM_BYTES = 4;

const keyOf = (id: TableId, writer: string): Buffer =>
  Buffer.concat([sumKey(id), Buffer.from(writer, 'latin1')]);

export const longAccountsSpan = (id: TableId): Span => ({
  from: keyOf(id, '\x00'),
  to: keyOf(id, '\xff'.repeat(ID_BYTES + 1)),
});

/** A learner may hear of earlier answers later. */
const versionOf = ({ start, done, numbers }: Lines): string => `${start} ${done} ${numbers.length}`;

const versionsOf = (accounts: readonly Lines[]): StoredAccounts =>
  new Map(accounts.map((account) => [account.writer, versionOf(account)]));

/** Adds to the changes of a checkpoint. */
export function storeLongAccounts(table: Accounts, changes: Change[]): void {
  const { id, longAccounts: before } = table;
  const accounts = table.doneWrites.longAccounts;
  table.longAccounts = versionsOf(accounts);
  for (const writer of before.keys())
    if (!table.longAccounts.has(writer)) changes.push({ kind: 'delete', key: keyOf(id, writer) });
  for (const account of accounts)
    if (before.get(account.writer) !== versionOf(account))
      changes.push({ kind: 'put', key: keyOf(id, account.writer), value: recordOf(account) });
}

function recordOf(account: Lines): Buffer {
  const lines = new AccountChanges([account]);
  const record = allocate(CHECKSUM_BYTES + lines.length);
  lines.putInto(record, CHECKSUM_BYTES);
  record.writeUInt32BE(checksum(record.subarray(CHECKSUM_BYTES)), 0);
  return record;
}

/** @throws BrokenStore when the checksum does not match. */
export function checkLongAccount(id: TableId, value: Buffer): void {
  if (value.length < CHECKSUM_BYTES || checksum(value.subarray(CHECKSUM_BYTES)) !== value.readUInt32BE(0))
    throw new BrokenStore(
      `a dedup table entry of partition ${partitionOfTable(id)} does not match its checksum`,
    );
}

/** @throws BrokenStore when a checksum does not match. */
export function recoverLongAccounts(store: OrderedStore, table: Accounts): void {
  const { from, to } = longAccountsSpan(table.id);
  // What a partition keeps is limited (`serving/kept-answers.ts`).
  for (const { value } of store.range(from, to, { records: Infinity, bytes: Infinity })) {
    checkLongAccount(table.id, value);
    table.doneWrites.take(value, CHECKSUM_BYTES, value.length, table.stamp);
  }
  table.longAccounts = versionsOf(table.doneWrites.longAccounts);
}
