/**
 * Loads the files of a Redis into a new cluster, before clients are served. `common/dump-load.ts` has the stages and what holds at each.
 *
 *     the cluster has data, or has decided ─► the files are left alone
 *     else ─► offer ─► the newest? ─► still no data? ─► loading ─► restore or replay ─► over
 *                                                          ▲ a start after a kill, or after files that could not be loaded
 */
import { setTimeout as pause } from 'node:timers/promises';

import { type Age, type DumpLoad, isLoadingAt, loadAfter } from '../../../common/dump-load.ts';
import { now } from '../../../common/io/clock.ts';
import type { Log } from '../../../common/io/log.ts';
import { counted } from '../../../common/text/amounts.ts';
import type { OwnClient } from '../../io/own-client.ts';
import { choiceOf, loadedOfferOf, mayJoin, offersText } from '../choice.ts';
import { ageOf, digestOf, type FilesAge } from './age.ts';
import type { CheckedAof } from './append-only.ts';
import type { RedisFiles } from './redis-files.ts';
import { replayAppendOnly, tidyReplay } from './replayer.ts';

const AGAIN_MS = 200;
const LOOK_MS = 20;

export interface Loading {
  /** The name of this machine's slave, and its folder. */
  readonly id: string;
  readonly home: string;
  readonly machines: number;
  readonly files: RedisFiles;
  readonly mayFlush: boolean;
  /** What the cluster has said last. */
  readonly known: () => DumpLoad | undefined;
  /** Calls back whenever it says that again. */
  readonly watch: (then: () => void) => void;
  /** Resolves when it is in force at all machines, or with the reason why it may not be. */
  readonly order: (load: DumpLoad) => Promise<string | undefined>;
  /** Called when all is stored, and before clients are let in. */
  readonly onFilled: () => void;
  readonly client: () => OwnClient;
  readonly signal: AbortSignal;
  readonly log: Log;
}

/**
 * To be called when the slave has registered. Resolves with whether this machine's files were loaded. Rejects with a message for
 * the user if clients must not be served.
 */
export async function loadDump(loading: Loading): Promise<boolean> {
  const { id, files, known } = loading;
  const own = await ageOfPending(loading);
  const isDue = files.arePending || isLoadingAt(known(), id);
  const isLoaded = isDue && (await new Load(loading, own?.age).run());
  if (!isLoaded && own !== undefined) refuseNewer(loading, own);
  if (!isLoaded) sayWhyNot(loading);
  if (files.isNew && files.ignored !== undefined)
    loading.log.warn(`${files.ignored} is not loaded, as in Redis without "appendonly yes"`);
  if (!isDue) offerNothing(loading);
  files.settle();
  return isLoaded;
}

async function ageOfPending({ files, machines }: Loading): Promise<FilesAge | undefined> {
  const { path, appendOnly, arePending } = files;
  if (!arePending || path === undefined) return undefined;
  const paths = appendOnly?.parts.map((part) => part.path) ?? [path];
  const found = await ageOf(paths, appendOnly !== undefined);
  return machines === 1 ? found : { ...found, age: { ...found.age, digest: await digestOf(paths) } };
}

const claimOf = ({ id: by, files: { loadFrom } }: Loading, age: Age | undefined): DumpLoad => ({
  by,
  stage: 'claimed',
  offers: [{ by, ...(age && { age }), ...(loadFrom !== undefined && { loadFrom }) }],
});

/** The others may wait for this, now or later. */
function offerNothing(loading: Loading): void {
  const { known, watch, signal } = loading;
  let isOffering = false;
  const look = (): void => {
    if (isOffering || known()?.stage !== 'claimed') return;
    isOffering = true;
    enter(loading, claimOf(loading, undefined)).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  };
  watch(look);
  look();
}

/** A machine that comes late must not join as if nothing were lost. */
function refuseNewer({ id, files, home, known }: Loading, { age, isOurs }: FilesAge): void {
  const own = { by: id, age, loadFrom: files.loadFrom };
  if (isOurs || mayJoin(known(), own)) return;
  const loaded = loadedOfferOf(known());
  const [why, toJoin] =
    loaded === undefined
      ? ['is not loaded, since the cluster has been in use without it', 'move it out of its directory']
      : [
          `may be newer than the files that the cluster has taken: ${offersText([loaded, own])}`,
          `start with --load-from ${loaded.by}`,
        ];
  throw new Error(
    `${files.path} ${why}. To begin anew with it, stop all machines, remove ` +
      `${home} on each, and start them with --load-from ${id}. To join without its data, ${toJoin}`,
  );
}

function sayWhyNot({ id, files, known, log }: Loading): void {
  const { path } = files;
  if (path === undefined) return;
  if (!files.arePending)
    return log.info(
      `${path} is not read, since this machine has been started before and has its data in the store`,
    );
  const load = known();
  log.warn(
    load?.offers === undefined || load.by === id
      ? `${path} is not loaded, since the cluster has been in use. "piazza-client restore --merge keep" adds the keys of a dump`
      : `${path} is not loaded, since the cluster takes the files of ${load.by}`,
  );
}

/** Orders it until it is in force everywhere. False: the cluster has gone another way. */
async function enter({ order, known, signal, log }: Loading, next: DumpLoad): Promise<boolean> {
  for (;;) {
    if (known() !== undefined && loadAfter(known(), next) === undefined) return false;
    const refusal = await order(next);
    if (refusal === undefined) return true;
    log.debug(`the dump waits for the cluster: ${refusal}`);
    await pause(AGAIN_MS, undefined, { signal });
  }
}

class Load {
  readonly #loading: Loading;
  readonly #age: Age | undefined;
  readonly #client: OwnClient;
  #explained: string | undefined;

  constructor(loading: Loading, age: Age | undefined) {
    this.#loading = loading;
    this.#age = age;
    this.#client = loading.client();
  }

  /** Resolves with whether it has loaded its files. */
  async run(): Promise<boolean> {
    const loading = this.#loading;
    const { id, known, machines, signal } = loading;
    // Clients of a cluster that has data must not hear LOADING, not even for a moment.
    if (known() === undefined && (await this.#client.hasData())) return false;
    await enter(loading, claimOf(loading, this.#age));
    for (const since = now(); ; await pause(LOOK_MS, undefined, { signal })) {
      const load = known();
      if (load === undefined) continue;
      const choice = choiceOf(load, { id, machines, waitedMs: now() - since });
      if (choice.kind === 'leave') return false;
      if (choice.kind === 'wait') this.#explain(choice.why);
      const isLoaded = choice.kind === 'load' ? await this.#load(load.stage === 'loading') : undefined;
      if (isLoaded !== undefined) return isLoaded;
    }
  }

  #explain(why: string | undefined): void {
    if (why !== undefined && why !== this.#explained) this.#loading.log.warn(`nothing is loaded yet: ${why}`);
    this.#explained = why;
  }

  /** Undefined: a newer offer has come in between. */
  async #load(wasInterrupted: boolean): Promise<boolean | undefined> {
    const loading = this.#loading;
    const { id: by, files } = loading;
    const mayLoad = await (wasInterrupted
      ? this.#undo()
      : this.#client.hasData().then((hasData) => !hasData));
    const path = mayLoad && files.arePending ? files.path : undefined;
    if (path !== undefined) {
      files.appendOnly?.checkUnchanged();
      if (!(await enter(loading, { ...claimOf(loading, this.#age), stage: 'loading' }))) return undefined;
      loading.log.info(`loading ${path}: clients get LOADING meanwhile`);
      const said = await (files.appendOnly === undefined
        ? this.#restore(path)
        : this.#replay(files.appendOnly));
      loading.log.info(`${path} is loaded, and will not be read again: ${said}`);
    }
    const isLoaded = path !== undefined || (wasInterrupted && !mayLoad);
    if (isLoaded) loading.onFilled();
    return (await enter(loading, { by, stage: 'over' })) ? isLoaded : undefined;
  }

  /** Whatever the cluster has is from an earlier start. False: that had come to its end. */
  async #undo(): Promise<boolean> {
    const { files, home, mayFlush } = this.#loading;
    // It waits until the cluster answers.
    await this.#client.hasData();
    if (await this.#client.withContext(tidyReplay)) return false;
    if (!(await this.#client.hasData())) return true;
    if (files.path === undefined)
      throw new Error(
        `only a part of a dump was loaded, and its file is gone: put it back, or remove ${home} on every machine to begin empty`,
      );
    // It may be another dump by now.
    if (mayFlush) await this.#client.flush();
    return true;
  }

  async #restore(dump: string): Promise<string> {
    const { isDone, said } = await this.#client.restore(dump);
    this.#loading.signal.throwIfAborted();
    if (isDone) return said;
    throw new Error(
      `the dump cannot be loaded: ${said}. The file is unchanged. Start again when that is mended; or move it out of its directory, ` +
        'start again, and store what can be stored with "piazza-client restore --partly FILE"',
    );
  }

  async #replay(checked: CheckedAof): Promise<string> {
    const { log } = this.#loading;
    if (checked.warning !== undefined) log.warn(checked.warning);
    const commands = await this.#client.withContext((context) => replayAppendOnly(context, checked, log));
    return `${counted(checked.parts.length, 'file', 'files')}, with ${counted(commands, 'command', 'commands')}`;
  }
}
