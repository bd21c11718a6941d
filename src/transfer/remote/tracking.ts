/**
 * Subscribes to all key changes in a store, with `CLIENT TRACKING ON BCAST`. The change reports do not include the
 * database.
 */
import { type Key, key } from '../../common/ids.ts';
import { isList, type Reply } from '../../common/reply.ts';
import { CommandRefusedError, RemoteServer } from './server.ts';
import type { RemoteStore } from './store.ts';

export interface Listener {
  changed(key: Key): void;
  /** Called when any key may have changed: the store was flushed, or has lost track of its changes. */
  missed(): void;
}

export class RemoteTracking {
  readonly #servers: readonly RemoteServer[];

  /**
   * Once this resolves, all changes are reported until the signal aborts. Resolves with undefined if the store forbids
   * tracking.
   */
  static async open(
    store: RemoteStore,
    listener: Listener,
    signal: AbortSignal,
  ): Promise<RemoteTracking | undefined> {
    const onPush = ([kind, keys]: readonly Reply[]): void => {
      if (!(kind instanceof Buffer) || kind.toString() !== 'invalidate') return;
      if (!isList(keys)) return listener.missed();
      for (const name of keys) if (name instanceof Buffer) listener.changed(key(name));
    };
    const servers: RemoteServer[] = [];
    try {
      for (const { endpoint } of store.masters) {
        const server = await RemoteServer.open(endpoint, { signal, onPush });
        servers.push(server);
        await server.demand(['CLIENT', 'TRACKING', 'ON', 'BCAST']);
      }
      return new RemoteTracking(servers);
    } catch (error) {
      for (const server of servers) server.close();
      if (isForbidden(error)) return undefined;
      throw error;
    }
  }

  private constructor(servers: readonly RemoteServer[]) {
    this.#servers = servers;
  }

  /**
   * Resolves when the listener has received every change that the servers knew of before this call.
   *
   * @throws ConnectionError if a link has broken, so that reports may be lost.
   */
  async flush(): Promise<void> {
    // Two round trips: Redis sends invalidations at the end of an event-loop turn, so they may follow the first reply.
    await Promise.all(this.#servers.map((server) => server.demand(['PING'])));
    await Promise.all(this.#servers.map((server) => server.demand(['PING'])));
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }
}

/**
 * Whether the server forbids tracking. The refused command is checked as well as the error code, since a server with
 * too many clients also says `ERR`, but only temporarily.
 */
const isForbidden = (error: unknown): boolean =>
  error instanceof CommandRefusedError &&
  ['ERR', 'NOPERM', 'NOPROTO'].includes(error.code) &&
  /^(HELLO|CLIENT)/.test(error.command);
