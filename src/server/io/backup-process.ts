/**
 * The process that makes a backup for `redis-cli --rdb`, and writes it to standard output. A gateway starts it
 * (`gateway/io/rdb-transfers.ts`); it ends with that.
 */
import { secretIn } from '../../common/io/cluster-secret.ts';
import { createLog } from '../../common/io/log.ts';
import type { BackupOrder } from '../../gateway/io/rdb-transfers.ts';
import { OwnClient } from './own-client.ts';

/** How long it may take to close the snapshots when nobody wants the backup any more. */
const CLOSING_MS = 2_000;

const stopping = new AbortController();

function stop(): void {
  stopping.abort();
  setTimeout(() => process.exit(1), CLOSING_MS);
}

process.on('SIGTERM', stop).on('disconnect', stop);
process.stdout.on('error', stop);

process.once('message', ({ address, login, secretFile }: BackupOrder) => {
  const { signal } = stopping;
  const log = createLog({ format: 'text', level: 'warn' });
  const client = new OwnClient({ address, login, tls: secretIn(secretFile, log)?.dialling, signal, log });
  void client.backup().then(({ isDone, said }) => {
    process.stderr.write(said, () => process.exit(isDone && !signal.aborted ? 0 : 1));
  });
});
