/** Reads a starting slave's identity from its store, and recovers its replicas. */
import { bytesText } from '../../../common/text/amounts.ts';
import { processMemory } from '../../../common/memory/io/process-memory.ts';
import { scaledToMachine } from '../../../common/disk-space.ts';
import { now, wallNow } from '../../../common/io/clock.ts';
import type { SlaveConfig } from '../../../common/config/schema.ts';
import type { Log } from '../../../common/io/log.ts';
import { RateLimitedLog } from '../../../common/io/rate-limited-log.ts';
import type { DurableStore } from '../../../storage/io/durable-store.ts';
import type { OrderedStore } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { logSpan } from '../../log/store-layout.ts';
import { noteSalvaged } from '../../replication/table-damage.ts';
import { recover } from '../../persistence/recovery.ts';
import { beginGuarded } from '../../serving/guards/evaluation.ts';
import { type Config, init, replicasOf, type State } from '../../state.ts';
import { interpreterFor } from '../interpreter.ts';
import { indexCacheOf } from '../search/index-cache.ts';
import { type Taken, takeIdentity } from '../store-identity.ts';
import { BacklogOnDisk } from './backlog-files.ts';
import { quoted } from '../../../common/text/quoted.ts';

/** An upper bound on the log records that a slave can write per millisecond. */
const RECORDS_A_MS = 1_000;

/** The log that is kept without `--log-keep`. */
const LOG_KEEP_BYTES = 64 << 20;

interface Start {
  /** Identifies this start of the process. */
  readonly nonce: string;
  /** The damage that was found in the store, if any. If set, recovery salvages what is still readable. */
  readonly damage: string | undefined;
}

/** Rejects with `BrokenStore`, or with a message for the operator. */
export async function readStore(
  store: DurableStore,
  { config, log }: { readonly config: SlaveConfig; readonly log: Log },
  { nonce, damage }: Start,
): Promise<{ readonly taken: Taken; readonly state: State }> {
  const taken = await takeIdentity(store, config, damage !== undefined);
  const { slave, store: id } = taken.identity;
  const logKeepBytes = config.logKeepBytes || scaledToMachine(LOG_KEEP_BYTES);
  const { backlogSizeBytes, copyRate, scrubIntervalMs } = config;
  const backlogFiles = config.storage === 'memory' ? undefined : new BacklogOnDisk(config.dir, log);
  const recovered = (from: OrderedStore): State => {
    const state = init(
      {
        self: { slave, store: id },
        nonce,
        logKeepBytes,
        backlogFiles,
        backlogSizeBytes,
        indexMemoryBytes: indexMemoryOf(config.indexMemoryBytes, log),
        indexCache: config.storage === 'memory' ? undefined : indexCacheOf(config, log),
        onIndexLoadChange: indexChangesTo(log),
        copyRate,
        scrubIntervalMs,
        scripts: interpreterFor(log, config.translateScripts === 'yes'),
        onBug: bugsTo(log),
      },
      store.tables,
      { now: now(), wall: wallNow() },
    );
    state.config.scripts.guard = (args, begin) => beginGuarded(state, args, begin);
    recover(state, from);
    if (state.host.damage === undefined) store.confirmSound?.();
    else store.rememberDamage?.();
    return state;
  };
  if (damage === undefined) return { taken, state: recovered(store) };
  const state = salvaged(store, recovered, log);
  const tables = replicasOf(state).map(({ table }) => table);
  noteSalvaged(state.host, tables, damage);
  // Skip ahead, so that the indexes of lost WAL records are never reused.
  state.records.nextIndex = Math.max(state.records.nextIndex, Math.floor(wallNow()) * RECORDS_A_MS);
  return { taken, state };
}

/** Indexes grow outside refusable work, so their share must fit into what the root of the account allows. */
function indexMemoryOf(wanted: number, log: Log): number {
  const { limit, usableBytes } = processMemory();
  if (wanted <= usableBytes) return wanted || limit.bytes / 4;
  log.warn(`--index-memory is more than this server can spare: indexes get ${bytesText(usableBytes)}`);
  return usableBytes;
}

function salvaged(store: OrderedStore, recovered: (from: OrderedStore) => State, log: Log): State {
  try {
    return recovered(store);
  } catch (error) {
    if (!(error instanceof BrokenStore)) throw error;
    log.warn(`${error.message}: the writes since the last checkpoint are left out`);
    return recovered({
      get: (key) => store.get(key),
      range: (from, to, limit) => (from[0] === logSpan.from[0] ? [] : store.range(from, to, limit)),
      commit: (changes, done) => store.commit(changes, done),
    });
  }
}

function bugsTo(log: Log): NonNullable<Config['onBug']> {
  const lines = new RateLimitedLog(log);
  return (command, error) => {
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
    lines.warn(
      `internal error in ${JSON.stringify(command)}, which did nothing; please report this: ${what}`,
    );
  };
}

function indexChangesTo(log: Log): NonNullable<Config['onIndexLoadChange']> {
  return (name, isLoaded) => {
    const title = `search index ${quoted(Buffer.from(name, 'latin1'))}`;
    if (isLoaded) log.info(`${title} is loaded again`);
    else log.warn(`${title} does not fit in --index-memory, and is unloaded`);
  };
}
