/**
 * What operators see of a gateway's cross-partition transactions. Large copies are reported with the usage and not as
 * events, because events are stored, and shown to users who may not know the key.
 */
import { databaseOf, type Key, keyBytes } from '../../common/ids.ts';
import type { LargeCopy, TransactionCounts } from '../../common/message/transaction-usage.ts';
import { quoted } from '../../common/text/quoted.ts';
import { after, type Instant, LONG_AGO } from '../../common/time.ts';
import type { InfoSection } from '../../redis/frontend/info/info.ts';
import { COPIES_BYTES_MAX } from '../../redis/keyspace/locks/steps.ts';
import type { Job } from '../transactions/job.ts';
import type { CopiesSize } from '../transactions/txn.ts';

const LARGE_BYTES_MIN = 1 << 20;
const KEPT_MS = 3_600_000;
const NAME_BYTES_MAX = 100;

/** Remembers a large copy for an hour, or until one comes that is at least as large. */
export class LargeCopies {
  #largest: LargeCopy | undefined;
  #until = LONG_AGO;

  note(
    { form, commands }: Pick<Job, 'form' | 'commands'>,
    { bytes, largest }: CopiesSize,
    now: Instant,
  ): void {
    if (bytes < (this.largestAt(now)?.bytes ?? LARGE_BYTES_MIN)) return;
    const command = (form === 'exec' ? undefined : commands[0]?.spec.name.toUpperCase()) ?? 'EXEC';
    const key = largest === undefined ? undefined : keyText(largest);
    this.#largest = { command, key, bytes, bytesMax: COPIES_BYTES_MAX };
    this.#until = after(now, KEPT_MS);
  }

  largestAt(now: Instant): LargeCopy | undefined {
    return now < this.#until ? this.#largest : undefined;
  }
}

const keyText = (key: Key): string =>
  quoted(keyBytes(key).subarray(0, NAME_BYTES_MAX)) +
  (databaseOf(key) === 0 ? '' : ` in database ${databaseOf(key)}`);

export function transactionSections(counts: Readonly<TransactionCounts> | undefined): readonly InfoSection[] {
  if (counts === undefined) return [];
  const fields = {
    piazza_transactions_committed: counts.committed,
    piazza_transactions_read: counts.read,
    piazza_transactions_recovered: counts.recovered,
    piazza_transaction_conflicts: counts.conflicts,
    piazza_transaction_copied_bytes: counts.copiedBytes,
  };
  return [['Piazza', Object.entries(fields)]];
}
