/**
 * The process that makes a backup: for `redis-cli --rdb` on standard output, and for SAVE in a file. A server starts it
 * (`gateway/io/backup-child.ts`), and it exits when that server does.
 */
import { secretIn } from '../../common/io/cluster-secret.ts';
import { createLog } from '../../common/io/log.ts';
import { messageOf } from '../../common/util/thrown.ts';
import type { BackupJob } from '../../gateway/io/backup-child.ts';
import { OwnClient } from './own-client.ts';

/** How long a cancelled backup may take to close its snapshots, before the process exits anyway. */
const CLOSING_MS = 2_000;

const stopping = new AbortController();

function stop(): void {
  stopping.abort();
  setTimeout(() => process.exit(1), CLOSING_MS);
}

process.on('SIGTERM', stop).on('disconnect', stop);
process.stdout.on('error', stop);

process.once('message', ({ address, login, secretFile, file }: BackupJob) => {
  const { signal } = stopping;
  const log = createLog({ format: 'text', level: 'warn' });
  const client = new OwnClient({ address, login, tls: secretIn(secretFile, log)?.dialling, signal, log });
  const made =
    file === undefined
      ? client.backup()
      : client.save(file).then(
          () => ({ isDone: true, said: '' }),
          (error: unknown) => ({ isDone: false, said: messageOf(error) }),
        );
  void made.then(({ isDone, said }) => {
    process.stderr.write(said, () => process.exit(isDone && !signal.aborted ? 0 : 1));
  });
});
