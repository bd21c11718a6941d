/**
 * The connections of one client: one for each address, opened when it is first needed.
 *
 * A connection that broke or was retired is forgotten, and the next request for its address opens a new one. Addresses
 * come from the caller and from MOVED, so their number is limited: beyond CONNECTIONS_MAX the oldest idle connection is
 * closed.
 */
import { type Address, formatAddress } from '../../common/address.ts';
import type { Entry } from '../../redis/resp/io/client-connection.ts';
import { Connection } from './connection.ts';

/**
 * The limit on pooled connections. No cluster has this many slaves, so it matters only if MOVED keeps naming new ones.
 */
const CONNECTIONS_MAX = 256;

export class ConnectionPool {
  /** The connections by address, oldest first. */
  readonly #connections = new Map<string, Connection>();
  /** Retired connections that still have unanswered commands. Every command has a deadline, so each will close. */
  readonly #leaving = new Set<Connection>();

  readonly #entry: Entry;
  #opened = 0;

  constructor(entry: Entry) {
    this.#entry = entry;
  }

  /** How many connections were ever opened. */
  get opened(): number {
    return this.#opened;
  }

  to(address: Address): Connection {
    const name = formatAddress(address);
    const known = this.#connections.get(name);
    if (known?.usable) return known;
    this.#connections.delete(name);
    this.#makeRoom();
    const opened = new Connection(address, this.#entry);
    this.#opened += 1;
    this.#connections.set(name, opened);
    return opened;
  }

  /** Stops using a connection that was too slow. The next request for its address opens a new one. */
  retire(connection: Connection): void {
    const name = formatAddress(connection.address);
    if (this.#connections.get(name) === connection) this.#connections.delete(name);
    connection.retire();
    for (const old of this.#leaving) if (old.idle) this.#leaving.delete(old);
    if (!connection.idle) this.#leaving.add(connection);
  }

  close(): void {
    for (const connection of [...this.#connections.values(), ...this.#leaving]) {
      connection.close('the client was closed');
    }
    this.#connections.clear();
    this.#leaving.clear();
  }

  #makeRoom(): void {
    if (this.#connections.size < CONNECTIONS_MAX) return;
    for (const [name, connection] of this.#connections) {
      if (!connection.idle) continue;
      this.#connections.delete(name);
      connection.close('idle, and room is needed');
      return;
    }
  }
}
