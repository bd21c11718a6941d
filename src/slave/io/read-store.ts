/** What a starting slave finds in its directory: its name, and its part of the data. */
import { now, wallNow } from '../../common/io/clock.ts';
import type { SlaveConfig } from '../../common/config/schema.ts';
import type { Log } from '../../common/io/log.ts';
import { SeldomLine } from '../../common/io/seldom-line.ts';
import type { DurableStore } from '../../common/store/io/durable-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { recover } from '../replication/recovery.ts';
import { type Config, init, type State } from '../state.ts';
import { interpreterFor } from './interpreter.ts';
import { failureLine, markFailed, type Taken, takeIdentity } from './store-identity.ts';

/** `nonce` names this start. Rejects with a message for a person. */
export async function readStore(
  store: DurableStore,
  { config, log }: { readonly config: SlaveConfig; readonly log: Log },
  nonce: string,
): Promise<{ readonly taken: Taken; readonly state: State }> {
  try {
    const taken = await takeIdentity(store, config);
    const { slave, store: id } = taken.identity;
    const { logKeepBytes, copyRate, scrubIntervalMs } = config;
    const state = init(
      {
        self: { slave, store: id },
        nonce,
        logKeepBytes,
        copyRate,
        scrubIntervalMs,
        scripts: interpreterFor(log),
        onBug: bugsTo(log),
      },
      store.tables,
      { now: now(), wall: wallNow() },
    );
    recover(state, store);
    return { taken, state };
  } catch (error) {
    if (!(error instanceof BrokenStore)) throw error;
    markFailed(config.dir, error.message);
    throw new Error(failureLine(config, error), { cause: error });
  }
}

function bugsTo(log: Log): NonNullable<Config['onBug']> {
  const lines = new SeldomLine(log);
  return (command, error) => {
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
    lines.warn(
      `internal error in ${JSON.stringify(command)}, which did nothing; please report this: ${what}`,
    );
  };
}
