/**
 * Loads the dump of a Redis into a new cluster, before clients are served. `common/dump-load.ts` has the stages and what holds at each.
 *
 *     another machine has claimed it, or the cluster has data ─► the dump is left alone
 *     else ─► claim ─► still no data? ─► loading ─► restore ─► over
 *                                           ▲ a start after a kill, or after a dump that could not be restored
 */
import { setTimeout as pause } from 'node:timers/promises';

import { type DumpLoad, isLoadingAt, mayFollow } from '../../common/dump-load.ts';
import type { Log } from '../../common/io/log.ts';
import type { OwnClient } from './own-client.ts';
import type { RedisFiles } from './redis-files.ts';

const AGAIN_MS = 200;

export interface Loading {
  /** The name of this machine's slave, and its folder. */
  readonly id: string;
  readonly home: string;
  readonly files: RedisFiles;
  readonly mayFlush: boolean;
  /** What the cluster has said last. */
  readonly known: () => DumpLoad | undefined;
  /** Resolves when it is in force at all machines, or with the reason why it may not be. */
  readonly order: (load: DumpLoad) => Promise<string | undefined>;
  readonly client: () => OwnClient;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/** To be called when the slave has registered. Rejects with a message for the user if clients must not be served. */
export async function loadDump(loading: Loading): Promise<void> {
  const { id, files, known } = loading;
  const before = known();
  const isDue = before === undefined ? files.arePending : isLoadingAt(before, id);
  const isLoaded = isDue && (await new Load(loading).run(before?.stage));
  if (!isLoaded) sayWhyNot(loading);
  files.settle();
}

function sayWhyNot({ id, files, known, log }: Loading): void {
  const file = files.appendOnly ?? files.dump;
  if (file === undefined) return;
  if (!files.arePending) return log.info(`${file} is not read, since this machine has been started before`);
  const by = known()?.by ?? id;
  log.warn(
    by === id
      ? `${file} is not loaded, since the cluster has data already. "piazza-client restore --merge keep" adds the keys of a dump`
      : `${file} is not loaded, since the cluster takes the dump of ${by}`,
  );
}

class Load {
  readonly #loading: Loading;
  readonly #client: OwnClient;

  constructor(loading: Loading) {
    this.#loading = loading;
    this.#client = loading.client();
  }

  /** `stage`: how far this machine has come before. Resolves with whether it has loaded its dump. */
  async run(stage: DumpLoad['stage'] | undefined): Promise<boolean> {
    // Clients of a cluster that has data must not hear LOADING, not even for a moment.
    if (stage === undefined && (await this.#client.hasData())) return false;
    if (!(await this.#enter(stage ?? 'claimed'))) return false;
    const dump = await this.#dumpToLoad(stage === 'loading');
    if (dump !== undefined) {
      if (!(await this.#enter('loading'))) return false;
      await this.#restore(dump);
    }
    await this.#enter('over');
    return dump !== undefined;
  }

  /** `wasInterrupted`: whatever the cluster has is part of a dump. */
  async #dumpToLoad(wasInterrupted: boolean): Promise<string | undefined> {
    const { files, home, mayFlush } = this.#loading;
    const hasData = await this.#client.hasData();
    if (hasData && !wasInterrupted) return undefined;
    if (files.appendOnly !== undefined) throw new Error(appendOnlyText(files.appendOnly));
    if (hasData && files.dump === undefined)
      throw new Error(
        `only a part of a dump was loaded, and its file is gone: put it back, or remove ${home} on every machine to begin empty`,
      );
    // It may be another dump by now.
    if (hasData && mayFlush) await this.#client.flush();
    return files.dump;
  }

  async #restore(dump: string): Promise<void> {
    const { log, signal } = this.#loading;
    log.info(`loading ${dump}: clients get LOADING meanwhile`);
    const { isDone, said } = await this.#client.restore(dump);
    signal.throwIfAborted();
    if (isDone) return log.info(`${dump} is loaded, and will not be read again: ${said}`);
    throw new Error(
      `the dump cannot be loaded: ${said}. The file is unchanged. Start again when that is mended; or move it out of its directory, ` +
        'start again, and store what can be stored with "piazza-client restore --partly FILE"',
    );
  }

  /** Orders it until it is in force everywhere. False: the cluster has gone another way. */
  async #enter(stage: DumpLoad['stage']): Promise<boolean> {
    const { id, order, known, signal, log } = this.#loading;
    const next = { by: id, stage };
    for (;;) {
      const refusal = await order(next);
      if (refusal === undefined) return true;
      if (known() !== undefined && !mayFollow(known(), next)) return false;
      log.debug(`the dump waits for the cluster: ${refusal}`);
      await pause(AGAIN_MS, undefined, { signal });
    }
  }
}

const appendOnlyText = (path: string): string =>
  `${path} holds append-only data of Redis, which Piazza cannot read, and it does not start empty beside it. To bring the data over: ` +
  `start Redis once more, run "redis-cli SAVE", stop it, move ${path} out of its directory, and start piazza-server again, which loads the dump`;
