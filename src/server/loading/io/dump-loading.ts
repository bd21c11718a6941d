/**
 * Loads Redis data files into a new cluster, before clients are served. A server with files first makes a "claim",
 * which locks clients out of the whole cluster. Each server then describes its files in an "offer", to which it adds
 * their digest. The server with the newest files restores its RDB or replays its AOF. The cluster records the stage as
 * `claimed`, `loading` or `over` (`common/dump-load.ts`).
 *
 *     the cluster has data, or has decided ─► the files are left alone
 *     else ─► offer ─► digest ─► the newest? ─► still no data? ─► loading ─► restore or replay ─► over
 *                                                                    ▲ a restart resumes here after a kill or failure
 */
import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';

import { type Age, type DumpLoad, isLoadingAt, loadAfter, loadedOfferOf } from '../../../common/dump-load.ts';
import { now } from '../../../common/io/clock.ts';
import type { Log } from '../../../common/io/log.ts';
import { counted } from '../../../common/text/amounts.ts';
import type { OwnClient } from '../../io/own-client.ts';
import { choiceOf, mayJoin, offersText, START_MS } from '../choice.ts';
import { ageOf, digestOf, type FilesAge } from './age.ts';
import type { CheckedAof } from './append-only.ts';
import type { RedisFiles } from './redis-files.ts';
import { replayAppendOnly, tidyReplay } from './replayer.ts';

const AGAIN_MS = 200;
const LOOK_MS = 20;

export interface Loading {
  /** `id` is the id of this server's slave, and `home` is the server's data folder. */
  readonly id: string;
  readonly home: string;
  readonly machines: number;
  readonly files: RedisFiles;
  readonly mayFlush: boolean;
  /** The load state that the cluster last announced. */
  readonly known: () => DumpLoad | undefined;
  /** Calls back whenever the cluster announces the load state. */
  readonly watch: (then: () => void) => void;
  /** Requests a load state. Resolves once it is in force on all machines, or with the reason why it may not be. */
  readonly order: (load: DumpLoad) => Promise<string | undefined>;
  /** Called once all loaded data is stored, before clients are let in. */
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
  const { files } = loading;
  const found = await ageOfPending(files);
  const isDue = isConcerned(loading);
  // Claim before computing the digest, which is slow. Until the claim, a client could write through another server, and
  // the cluster would then load nothing because it has data.
  const takesPart = isDue && (await claim(loading, found?.age));
  const own = found && (await withDigest(found, files));
  const isLoaded = takesPart && (await new DumpLoader(loading, own?.age).run());
  if (!isLoaded && own !== undefined) {
    await refuseChanged(files, own.age);
    refuseNewer(loading, own);
  }
  if (!isLoaded) sayWhyNot(loading);
  warnOfIgnored(loading);
  if (!isDue) offerNothing(loading);
  files.settle();
  return isLoaded;
}

/**
 * Whether this server takes part in the load. A server without files never makes the first claim, since that would lock
 * clients out of a cluster that just happens to be empty.
 */
const isConcerned = ({ id, files, known }: Loading): boolean =>
  files.arePending || (files.areExpected && known()?.stage === 'claimed') || isLoadingAt(known(), id);

function warnOfIgnored(loading: Loading): void {
  const { files, log } = loading;
  const overruled = overruledChoiceOf(loading);
  if (overruled !== undefined) log.warn(overruled);
  if (files.isNew && files.ignored !== undefined)
    log.warn(`${files.ignored} is not loaded, as in Redis without "appendonly yes"`);
}

/** A message for the case that `--load-from` names a different host than the one whose files the cluster has chosen. */
function overruledChoiceOf({ files: { loadFrom }, home, known }: Loading): string | undefined {
  const load = known();
  if (loadFrom === undefined || load?.stage === 'claimed') return undefined;
  const taken = loadedOfferOf(load)?.by;
  if (taken === undefined || taken === loadFrom) return undefined;
  return (
    `--load-from ${loadFrom} comes too late, since the cluster has taken the files of ${taken}. ` +
    `To keep those, leave the option out. ${anewText(home, loadFrom)}`
  );
}

const anewText = (home: string, chosen: string): string =>
  'To begin anew, which deletes all that clients have written to the cluster, make a backup, stop all machines, remove ' +
  `the folder of each (here ${home}), and start them with --load-from ${chosen}`;

const pathsOf = ({ path, appendOnly }: RedisFiles): readonly string[] =>
  appendOnly?.parts.map((part) => part.path) ?? (path === undefined ? [] : [path]);

const ageOfPending = async (files: RedisFiles): Promise<FilesAge | undefined> =>
  files.arePending ? ageOf(pathsOf(files), files.appendOnly !== undefined) : undefined;

/** The path of the files that this machine will offer, if a Redis 8 has written them. */
export const redis8PathOf = (files: RedisFiles): Promise<string | undefined> =>
  ageOfPending(files).then(
    (found) => (found?.age.isOfRedis8 === true ? files.path : undefined),
    // The load itself reports a file that cannot be read.
    () => undefined,
  );

async function withDigest(found: FilesAge, files: RedisFiles): Promise<FilesAge> {
  return { ...found, age: { ...found.age, digest: await digestOf(pathsOf(files)) } };
}

/**
 * Blocks clients on all machines. Returns false instead if the cluster has data, since its clients must never see
 * LOADING.
 */
async function claim(loading: Loading, age: Age | undefined): Promise<boolean> {
  if (loading.known() === undefined && (await loading.client().hasData())) return false;
  await enter(loading, claimOf(loading, age));
  return true;
}

const claimOf = ({ id: by, files: { loadFrom } }: Loading, age: Age | undefined): DumpLoad => ({
  by,
  stage: 'claimed',
  offers: [{ by, ...(age && { age }), ...(loadFrom !== undefined && { loadFrom }) }],
});

/** Answers a current or later claim with an empty offer, which the other machines may be waiting for. */
function offerNothing(loading: Loading): void {
  const { known, watch, signal } = loading;
  let isOffering = false;
  const look = (): void => {
    if (isOffering || known()?.stage !== 'claimed') return;
    isOffering = true;
    awaitChoice(loading).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  };
  watch(look);
  look();
}

/** Makes an empty offer, and logs why the choice is still pending. */
async function awaitChoice(loading: Loading): Promise<void> {
  const { id, known, machines, signal, log } = loading;
  const explain = newExplainer(log);
  await enter(loading, claimOf(loading, undefined));
  const since = now();
  for (let load = known(); load?.stage === 'claimed'; load = known()) {
    const choice = choiceOf(load, { id, machines, waitedMs: now() - since });
    if (choice.kind === 'wait') explain(choice.why);
    await pause(AGAIN_MS, undefined, { signal });
  }
}

/** Logs the reason for a wait whenever it changes. */
function newExplainer(log: Log): (why: string | undefined) => void {
  let explained: string | undefined;
  return (why) => {
    if (why !== undefined && why !== explained) log.warn(`nothing is loaded yet: ${why}`);
    explained = why;
  };
}

/** Throws if the files have changed since the offer. A Redis that is still running may save during the long wait. */
async function refuseChanged(files: RedisFiles, offered: Age | undefined): Promise<void> {
  const present = pathsOf(files).every(existsSync) ? (await ageOfPending(files))?.age : undefined;
  if (present?.print === offered?.print && present?.changedAt === offered?.changedAt) return;
  throw new Error(
    `${files.path} has changed or gone since this start: stop any Redis that writes it, and start again`,
  );
}

/** Throws if this server's files were not loaded, but may hold writes that the cluster lacks, as after a late start. */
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
  throw new Error(`${files.path} ${why}. To join without its data, ${toJoin}. ${anewText(home, id)}`);
}

function sayWhyNot({ id, files, known, log }: Loading): void {
  const { path } = files;
  if (path === undefined) {
    if (files.areExpected && loadedOfferOf(known()) === undefined)
      log.warn('--load-from has no effect so far, since the cluster has started without Redis data files');
    return;
  }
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

/** Requests the state `next` until it is in force everywhere. Returns false if the cluster's state rules it out. */
async function enter({ order, known, signal, log }: Loading, next: DumpLoad): Promise<boolean> {
  const explain = newExplainer(log);
  for (const since = now(); ;) {
    if (known() !== undefined && loadAfter(known(), next) === undefined) return false;
    const refusal = await order(next);
    if (refusal === undefined) return true;
    log.debug(`the dump waits for the cluster: ${refusal}`);
    if (known()?.stage === 'claimed' && now() - since >= START_MS)
      explain(`the step to "${next.stage}" is refused: ${refusal}`);
    await pause(AGAIN_MS, undefined, { signal });
  }
}

class DumpLoader {
  readonly #loading: Loading;
  readonly #age: Age | undefined;
  readonly #client: OwnClient;

  constructor(loading: Loading, age: Age | undefined) {
    this.#loading = loading;
    this.#age = age;
    this.#client = loading.client();
  }

  /** Resolves with whether this machine's files were loaded. */
  async run(): Promise<boolean> {
    const loading = this.#loading;
    const { id, known, machines, signal } = loading;
    const explain = newExplainer(loading.log);
    await enter(loading, claimOf(loading, this.#age));
    for (const since = now(); ; await pause(LOOK_MS, undefined, { signal })) {
      const load = known();
      if (load === undefined) continue;
      const choice = choiceOf(load, { id, machines, waitedMs: now() - since });
      if (choice.kind === 'leave') return false;
      if (choice.kind === 'wait') explain(choice.why);
      const isLoaded = choice.kind === 'load' ? await this.#load(load.stage === 'loading') : undefined;
      if (isLoaded !== undefined) return isLoaded;
    }
  }

  /** Resolves with whether the files were loaded, or with undefined if a newer offer has arrived meanwhile. */
  async #load(wasInterrupted: boolean): Promise<boolean | undefined> {
    const loading = this.#loading;
    const { id: by, files } = loading;
    const mayLoad = await (wasInterrupted
      ? this.#undo()
      : this.#client.hasData().then((hasData) => !hasData));
    const path = mayLoad && files.arePending ? files.path : undefined;
    if (path !== undefined) {
      files.appendOnly?.checkUnchanged();
      await refuseChanged(files, this.#age);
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

  /**
   * Undoes an interrupted load. Flushing is safe, because all data in the cluster comes from that load. Returns false
   * if the load had in fact finished.
   */
  async #undo(): Promise<boolean> {
    const { files, home, mayFlush } = this.#loading;
    const overruled = overruledChoiceOf(this.#loading);
    if (overruled !== undefined) throw new Error(overruled);
    // Called only to wait until the cluster answers.
    await this.#client.hasData();
    if (await this.#client.withContext(tidyReplay)) return false;
    if (!(await this.#client.hasData())) return true;
    if (files.path === undefined)
      throw new Error(
        `only a part of a dump was loaded, and its file is gone: put it back, or remove ${home} on every machine to begin empty`,
      );
    // Flush instead of just loading again, since the dump may have been replaced after the interruption.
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
