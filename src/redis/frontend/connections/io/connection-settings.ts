/** Applies the settings of Redis that concern client connections to a server's port, at every kind of server. */
import type { Settings } from '../../../settings/settings.ts';
import { clientsMaxOf, filesMax } from './open-files.ts';
import type { RespServer } from './server.ts';

export function followConnectionSettings(server: RespServer, settings: Settings): void {
  let idleMs = 0;
  settings.refusalOfMaxclients = tooManyFiles;
  settings.follow(({ clients }) => {
    server.follow(clients);
    server.keepAliveAfter(settings.keepAliveMs);
    server.limitBulks(settings.bulkBytesMax);
    if (settings.wantedClients !== undefined) server.limitClients(settings.wantedClients);
    // A new timeout starts the idle time of all clients again, which a change of another setting must not do.
    if (settings.idleMs !== idleMs) server.closeIdleAfter(settings.idleMs);
    ({ idleMs } = settings);
  });
}

/** Redis' error text if `maxclients` exceeds the open file limit. */
function tooManyFiles(wanted: number): string | undefined {
  const possible = clientsMaxOf(filesMax(), wanted);
  return possible < wanted
    ? `The operating system is not able to handle the specified number of clients, try with ${possible}`
    : undefined;
}
