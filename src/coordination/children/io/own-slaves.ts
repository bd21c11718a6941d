/** Runs the slaves of `--with-slaves` under a supervisor, and keeps the drained ones away. */
import { existsSync } from 'node:fs';

import { dialHost } from '../../../common/address.ts';
import type { CoordinationConfig } from '../../../common/config/schema.ts';
import { stopMsOf } from '../../../common/config/slave-settings.ts';
import { listsOtherServers } from '../../../common/config/voter-settings.ts';
import { keep } from '../../../common/io/kept-file.ts';
import type { Log } from '../../../common/io/log.ts';
import { say } from '../../../common/io/process.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import type { View } from '../../../common/view.ts';
import { childArguments } from './arguments.ts';
import { childrenOf, drainedFileOf } from './slave-folders.ts';
import { type Child, type Slaves, superviseSlaves } from './supervisor.ts';

/** How long the slaves may take to hand their partitions to other machines when this server stops. */
export const handoverMsOf = (config: CoordinationConfig): number =>
  config.withSlaves > 0 && listsOtherServers(config) ? stopMsOf({ drainTimeoutMs: undefined }) : 0;

export class OwnSlaves {
  readonly #config: CoordinationConfig;
  readonly #log: Log;
  /** The slaves that have not been drained. */
  readonly #wanted = new Map<string, Child>();
  #listed: ReadonlyMap<string, { readonly stage: string }> = new Map();
  #slaves: Slaves | undefined;

  /** Throws with a message for the user if the slaves' folders cannot be used. */
  constructor(config: CoordinationConfig, log: Log) {
    this.#config = config;
    this.#log = log;
    for (const child of childrenOf(config)) {
      const file = drainedFileOf(child);
      if (existsSync(file))
        log.info(`${child.id} was drained, and is not started; to add it again, delete ${file}`);
      else this.#wanted.set(child.id, child);
    }
  }

  get count(): number {
    return this.#wanted.size;
  }

  start(peerPort: number): void {
    const config = this.#config;
    const own = { host: dialHost(config.host), port: peerPort };
    this.#slaves = superviseSlaves({
      children: [...this.#wanted.values()],
      restartAfterMs: config.restartAfterMs,
      args: childArguments(config, listsOtherServers(config) ? config.coordination : [own]),
      handoverMs: handoverMsOf(config),
      log: this.#log,
      isWanted: (id) => this.#wanted.has(id),
      onStarted: (id, pid, at) => say(`started ${id} pid=${pid} port=${at}`),
    });
  }

  /** A slave that leaves the view alive was drained. One that was dead has been forgotten, and may return. */
  follow({ slaves }: View): void {
    const before = this.#listed;
    this.#listed = slaves;
    for (const child of this.#wanted.values())
      if (!this.#listed.has(child.id) && (before.get(child.id)?.stage ?? 'dead') !== 'dead')
        this.#dismiss(child);
  }

  async stop(): Promise<void> {
    await this.#slaves?.stop();
  }

  #dismiss(child: Child): void {
    const file = drainedFileOf(child);
    this.#wanted.delete(child.id);
    try {
      keep(
        file,
        `${child.id} was drained. If this file is deleted, the next start adds it to the cluster again.`,
      );
    } catch (error) {
      this.#log.error(
        `cannot write ${file}, so the next start will add ${child.id} again: ${messageOf(error)}`,
      );
    }
  }
}
