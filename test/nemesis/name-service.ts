/**
 * A DNS server of our own, beside the driver, by which the servers know each other. Like the network, it lies inside the
 * namespaces of room.ts, and ends with them.
 */
import { spawn } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { Typed } from '../support/processes/machines.ts';
import { toolOutput } from '../support/processes/tools.ts';
import { DRIVER, type Network } from './network.ts';

/** What is wrong with DNS, or new in it. */
export interface ZoneChange {
  /** -1: it is silent. */
  readonly delayMs?: number;
  /** By the id of a server. */
  readonly addresses?: ReadonlyMap<string, string>;
}

export const hostNameOf = (id: string): string => `${id}.piazza.test`;

export class NameService {
  readonly #file: string;
  /** Where two overlap, the later one counts. */
  readonly #changes = new Set<ZoneChange>();

  private constructor(file: string) {
    this.#file = file;
  }

  static async open(dir: string, network: Network, ids: readonly string[]): Promise<NameService> {
    const service = new NameService(join(dir, 'zone'));
    service.change({ addresses: new Map(ids.map((id) => [id, network.addressOf(id)])) });
    const args = ['--import', 'tsx', 'test/support/clients/name-server.ts', service.#file];
    await new Typed(spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] })).says('listening');
    writeFileSync(join(dir, 'resolv.conf'), `nameserver ${DRIVER}\n`);
    await toolOutput('mount', ['--bind', join(dir, 'resolv.conf'), '/etc/resolv.conf']);
    return service;
  }

  /** Returns what undoes it. */
  change(change: ZoneChange): () => void {
    this.#changes.add(change);
    this.#write();
    return () => {
      this.#changes.delete(change);
      this.#write();
    };
  }

  #write(): void {
    const changes = [...this.#changes];
    const known = changes.flatMap(({ addresses = [] }) => [...addresses]);
    const zone = {
      addresses: Object.fromEntries(known.map(([id, address]) => [hostNameOf(id), address])),
      delayMs: changes.findLast(({ delayMs }) => delayMs !== undefined)?.delayMs,
    };
    // The server reads the file for each question, and must not find half of it.
    writeFileSync(`${this.#file}.new`, JSON.stringify(zone));
    renameSync(`${this.#file}.new`, this.#file);
  }
}
