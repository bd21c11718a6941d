/**
 * MULTI, EXEC, WATCH and their relatives. They are run by `session/transactions/transaction.ts` and by the server that has the data.
 */
import { command, type Row } from '../row.ts';

export const transactions: readonly Row[] = [
  command('transaction', 'multi', 'Begin a transaction', {
    remark:
      'takes `KEYS`, `SCAN`, `DBSIZE`, `RANDOMKEY`, `FLUSHDB` and `FLUSHALL` only with `--partitions 1`; nobody else is served meanwhile, and they answer `LIMIT` if they take longer than a script may. It refuses commands that change what the connection receives (`SUBSCRIBE`, `MONITOR`, `HELLO`, `CLIENT TRACKING`, `CLIENT REPLY`, `CLIENT KILL` …)',
  }),
  command('transaction', 'exec', 'Do all commands of the transaction at once', {
    remark:
      'all keys of the transaction must be in one partition. It has at most 1,048,576 commands and 256 MiB. If one of them answers `LIMIT`, nothing is done. Every copy has the whole transaction or nothing of it. Commands without keys (`PING`, `PUBLISH`, `CONFIG GET` …) run right after it',
  }),
  command('transaction', 'discard', 'Give up the transaction'),
  command('transaction', 'watch', 'Do the next transaction only if these keys stay as they are', {
    remark:
      'at most 10,000 keys for each connection; more are refused. `EXEC` answers nil if a key has another value than at `WATCH`, and always if its partition has changed hands',
  }),
  command('transaction', 'unwatch', 'Do the next transaction whatever has changed'),
];
