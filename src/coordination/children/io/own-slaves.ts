/** Runs the slaves of `--with-slaves` under a supervisor, and keeps the drained ones away. */
import { existsSync, rmSync } from 'node:fs';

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
import { childrenOf, drainedFileOf, keepCount } from './slave-folders.ts';
import { type Child, type Slaves, superviseSlaves } from './supervisor.ts';

/** How long the slaves may take to hand their partitions to other machines when this server stops. */
export const handoverMsOf = (config: CoordinationConfig): number =>
  config.withSlaves > 0 && listsOtherServers(config) ? stopMsOf({ drainTimeoutMs: undefined }) : 0;

export class OwnSlaves {
  readonly #config: CoordinationConfig;
  readonly #log: Log;
  readonly #supervise: typeof superviseSlaves;
  /** The slaves that had not been drained when this server started. */
  readonly #started: Child[] = [];
  /** The ids of the started slaves that have been drained since. */
  readonly #drained = new Set<string>();
  #isStopping = false;
  #listed: ReadonlyMap<string, { readonly stage: string }> = new Map();
  #slaves: Slaves | undefined;

  /** Throws with a message for the user if the slaves' folders cannot be used. */
  constructor(config: CoordinationConfig, log: Log, supervise = superviseSlaves) {
    this.#supervise = supervise;
    this.#config = config;
    this.#log = log;
    for (const child of childrenOf(config)) {
      const file = drainedFileOf(child);
      if (existsSync(file))
        log.info(`${child.id} was drained, and is not started; to add it again, delete ${file}`);
      else this.#started.push(child);
    }
  }

  get count(): number {
    return this.#started.length;
  }

  start(peerPort: number): void {
    const config = this.#config;
    keepCount(config, this.#log);
    const own = { host: dialHost(config.host), port: peerPort };
    this.#slaves = this.#supervise({
      children: this.#started,
      restartAfterMs: config.restartAfterMs,
      args: childArguments(config, listsOtherServers(config) ? config.coordination : [own]),
      handoverMs: handoverMsOf(config),
      log: this.#log,
      isWanted: (id) => !this.#drained.has(id),
      onStarted: (id, pid, at) => say(`started ${id} pid=${pid} port=${at}`),
    });
  }

  /**
   * Marks a slave as drained if it leaves the view alive. A forgotten slave whose death this server has missed looks the
   * same, but it still runs, and loses the mark when it joins again.
   */
  follow({ slaves }: View): void {
    const before = this.#listed;
    this.#listed = slaves;
    // Some slaves drain whenever they stop, as with `--storage memory`.
    if (this.#isStopping) return;
    const running = this.#slaves?.running() ?? [];
    for (const child of this.#started) {
      const isListed = this.#listed.has(child.id);
      const wasAlive = (before.get(child.id)?.stage ?? 'dead') !== 'dead';
      if (!isListed && wasAlive) this.#mark(child, true);
      if (isListed && running.includes(child.id)) this.#mark(child, false);
    }
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#slaves?.stop();
  }

  #mark(child: Child, isDrained: boolean): void {
    if (isDrained === this.#drained.has(child.id)) return;
    const file = drainedFileOf(child);
    if (isDrained) this.#drained.add(child.id);
    else this.#drained.delete(child.id);
    try {
      if (isDrained) keep(file, `${child.id} was drained. Without this file, the next start adds it again.`);
      else rmSync(file, { force: true });
    } catch (error) {
      this.#log.error(`cannot change ${file}, which keeps ${child.id} away at a start: ${messageOf(error)}`);
    }
  }
}
