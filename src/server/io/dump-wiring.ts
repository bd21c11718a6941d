/** Connects the loading of a dump (`dump-loading.ts`) to the parts of a machine that have just started. */
import { dialHost } from '../../common/address.ts';
import type { SlaveConfig } from '../../common/config/schema.ts';
import { secretIn } from '../../common/io/cluster-secret.ts';
import { ownLoginAt } from '../../redis/users/io/passwords.ts';
import type { RunningSlave } from '../../slave/io/running-slave.ts';
import type { CoordinationThread } from './coordination-thread.ts';
import { loadDump, type Loading } from './dump-loading.ts';
import { OwnClient } from './own-client.ts';

interface Started extends Pick<Loading, 'home' | 'files' | 'signal' | 'log'> {
  readonly config: SlaveConfig;
  readonly slave: RunningSlave;
  readonly coordination: CoordinationThread;
}

/** To be called before the first command of a client is read. */
export function keepClientsOut({ slave, coordination, files }: Started): void {
  const { accounts } = slave.clients;
  accounts.dump ??= coordination.dump;
  accounts.isDumpPending = files.arePending;
}

/** Resolves when the cluster answers, and this machine has nothing to load. Rejects with a message for the user. */
export async function untilLoaded({ config, slave, coordination, ...rest }: Started): Promise<void> {
  const { signal, log } = rest;
  const { accounts } = slave.clients;
  await slave.served;
  const address = { host: dialHost(config.host), port: slave.port };
  await loadDump({
    ...rest,
    id: config.id,
    mayFlush: config.allowFlush === 'yes',
    known: () => accounts.dump,
    order: (load) => coordination.changeDump(load),
    client: () =>
      new OwnClient({
        address,
        tls: secretIn(config.secretFile, log)?.dialling,
        login: ownLoginAt(accounts),
        signal,
        log,
      }),
  });
  accounts.isDumpPending = false;
}
