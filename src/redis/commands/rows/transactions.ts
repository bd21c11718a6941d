/**
 * MULTI, EXEC, WATCH and their relatives. They are run by `frontend/transactions/transaction.ts` and by the server that
 * has the data.
 */
import { command, type Row } from '../../datatypes/row.ts';

export const transactions: readonly Row[] = [
  command('transaction', 'multi', 'Begin a transaction'),
  command('transaction', 'exec', 'Run the queued commands atomically', {
    remark:
      'a transaction has [limits](limits.md#transactions-and-scripts). A `LIMIT` error, as after `--script-time-limit`, rolls the whole transaction back. Other clients see commands without keys take effect just after the rest is durable',
  }),
  command('transaction', 'discard', 'Discard the transaction'),
  command('transaction', 'watch', 'Abort the next transaction if one of these keys changes', {
    remark: 'after a change of owner, as in a failover or a join, `EXEC` returns nil',
  }),
  command('transaction', 'unwatch', 'Stop watching all keys'),
];
