/** Wires the loading and saving of RDB dumps to a `piazza-server`'s newly started slave and coordination server. */
import { dialHost } from '../../common/address.ts';
import type { SlaveConfig } from '../../common/config/schema.ts';
import { secretIn } from '../../common/io/cluster-secret.ts';
import type { BackupJob } from '../../gateway/io/backup-child.ts';
import { ownLoginAt } from '../../redis/acl/io/passwords.ts';
import type { RunningSlave } from '../../slave/io/running-slave.ts';
import type { Saves } from '../saving/io/saves.ts';
import type { CoordinationThread } from './coordination-thread.ts';
import { loadDump, type Loading } from '../loading/io/dump-loading.ts';
import { OwnClient } from './own-client.ts';

interface Started extends Pick<Loading, 'home' | 'files' | 'machines' | 'signal' | 'log'> {
  readonly config: SlaveConfig;
  readonly slave: RunningSlave;
  readonly coordination: CoordinationThread;
  readonly saves: Saves;
}

/** Makes clients get LOADING while a dump is pending. Call this before the first client command is read. */
export function keepClientsOut(started: Started): void {
  const { slave, coordination, files, saves } = started;
  const { dataset } = slave.clients;
  dataset.dump ??= coordination.dump;
  dataset.isDumpPending = files.arePending;
  saves.attach({
    clients: slave.clients,
    files,
    job: () => backupJobOf(started),
    client: (signal) => clientOf(started, signal),
    onDump: () => endLoading(started),
  });
}

/** Resolves when the cluster answers, and this machine has nothing to load. Rejects with a message for the user. */
export async function untilLoaded(started: Started): Promise<void> {
  const { config, slave, coordination, saves, ...rest } = started;
  const { dataset, forDumps } = slave.clients;
  await slave.served;
  let changes = forDumps.changes();
  const isLoaded = await loadDump({
    ...rest,
    id: config.id,
    mayFlush: config.allowFlush === 'yes',
    known: () => dataset.dump,
    watch: (then) => void (dataset.onDump = then),
    order: (load) => coordination.changeDump(load),
    onFilled: () => void (changes = forDumps.changes()),
    client: () => clientOf(started, rest.signal),
  });
  rest.files.unwritten.watch(newWriteDetector(slave));
  await saves.begin({ isNew: rest.files.isNew, wasPending: rest.files.arePending, isLoaded, changes });
  dataset.isDumpPending = false;
}

/** Tells whether the slave has applied a write, or may have missed one. A decision on what to load counts as one, too. */
function newWriteDetector(slave: RunningSlave): () => boolean {
  const { dataset, forDumps } = slave.clients;
  let asked: number | undefined;
  return () => {
    if (dataset.dump !== undefined || forDumps.hasOthers()) return true;
    // The statistics take system calls, so an idle server does not ask for them.
    const changes = forDumps.changes();
    if (changes === asked) return false;
    asked = changes;
    return (slave.stats?.usage.appliedRecords ?? 0) > 0;
  };
}

/**
 * Records in the cluster that no dump may be loaded any more; called before this server publishes a dump. Otherwise a server
 * that lost its data folder would mistake its own dump for one from Redis, and load it if the cluster happened to be
 * empty (S3). A refused request is repeated with the next dump.
 */
async function endLoading({ config, slave, coordination, machines, log }: Started): Promise<void> {
  if (machines === 1 || slave.clients.dataset.dump !== undefined) return;
  const refusal = await coordination.changeDump({ by: config.id, stage: 'over' });
  if (refusal !== undefined)
    log.debug(`could not record that the cluster must load no more dumps: ${refusal}`);
}

const backupJobOf = ({ config, slave }: Started): BackupJob => ({
  address: { host: dialHost(config.host), port: slave.port },
  login: ownLoginAt(slave.clients.accounts),
  secretFile: config.secretFile,
});

function clientOf(started: Started, signal: AbortSignal): OwnClient {
  const { log } = started;
  const { address, login, secretFile } = backupJobOf(started);
  return new OwnClient({ address, login, tls: secretIn(secretFile, log)?.dialling, signal, log });
}
