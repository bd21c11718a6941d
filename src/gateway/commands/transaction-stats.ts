/** What INFO shows of a gateway's commands over several partitions. */
import type { TransactionCounts } from '../../common/message/round-usage.ts';
import type { InfoSection } from '../../redis/frontend/info/info.ts';

export function transactionSections(counts: Readonly<TransactionCounts> | undefined): readonly InfoSection[] {
  if (counts === undefined) return [];
  const fields = {
    piazza_transactions_committed: counts.committed,
    piazza_transactions_read: counts.read,
    piazza_transaction_conflicts: counts.conflicts,
  };
  return [['Piazza', Object.entries(fields)]];
}
