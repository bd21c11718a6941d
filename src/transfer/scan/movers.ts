/**
 * Builds a `ScanMover`, which migrates live data by scanning and copying keys, with its source and target. Used by
 * `move-in` and `move-out`.
 */
import type { Context } from '../context.ts';
import { MoveApi } from '../cluster/move-api.ts';
import { withSignal } from '../tasks.ts';
import { skipping, skippingIndexes } from '../skipped-keys.ts';
import type { Endpoint } from '../remote/server.ts';
import { ownEndpoints, RemoteStore } from '../remote/store.ts';
import type { OpenEnds } from './endpoints.ts';
import { Markers } from './markers.ts';
import { ScanMover } from './mover.ts';
import { PiazzaWriter } from './piazza-writer.ts';
import { RedisWriter } from './redis-writer.ts';
import { StoreDestination } from './store-destination.ts';
import { StoreSource } from './store-source.ts';

interface MoversOptions {
  /**
   * The id of the migration. If the target is a Piazza cluster, the caller must first register the migration there
   * under this id.
   */
  readonly moveId: string;
  /** Patterns of keys to leave out, as in KEYS. */
  readonly skip: readonly string[];
  /** Prints a line for the operator. */
  readonly say: (line: string) => void;
}

export interface MoveInOptions extends MoversOptions {
  /** Any node of the source. */
  readonly from: Endpoint;
}

export interface MoveOutOptions extends MoversOptions {
  /** Any node of the target. */
  readonly to: Endpoint;
  /** The target's context, if the target is a Piazza. */
  readonly piazza: Context | undefined;
  /** Returns the id of the fence that blocks the source's writes while `ScanMover.finish` runs. */
  readonly fenceId: () => string | undefined;
}

export function scanMoverIn(context: Context, options: MoveInOptions): ScanMover {
  const openSource = reopening(options.from);
  return moverOf(context, options, async (listener, signal) => {
    const own = await RemoteStore.open(ownEndpoints(context), signal);
    const writer = await PiazzaWriter.open(await targetOf(context, signal), options.moveId);
    const store = await openSource(signal);
    const wallMs = () => context.world.wallMs();
    const source = await StoreSource.open({
      store,
      listener,
      wallMs,
      signal,
      skip: options.skip,
      isForRedis: false,
    });
    return { source, target: new StoreDestination(own, writer, skippingIndexes(options.skip)) };
  });
}

export function scanMoverOut(context: Context, options: MoveOutOptions): ScanMover {
  const { moveId, piazza, fenceId } = options;
  const openTarget = reopening(options.to);
  return moverOf(context, options, async (listener, signal) => {
    const other = await openTarget(signal);
    const writer = await (piazza === undefined
      ? RedisWriter.open(other, moveId)
      : PiazzaWriter.open(await targetOf(piazza, signal), moveId));
    const markers = new Markers(listener, await targetOf(context, signal));
    const source = await StoreSource.open({
      store: await RemoteStore.open(ownEndpoints(context), signal),
      listener: markers,
      skip: options.skip,
      isForRedis: !other.isPiazza,
      misreadsStreams: other.misreadsStreams,
      wallMs: () => context.world.wallMs(),
      signal,
      awaitLastReports: () => markers.awaitReports(fenceId),
    });
    return { source, target: new StoreDestination(other, writer, skippingIndexes(options.skip)) };
  });
}

const moverOf = ({ world }: Context, { skip, say }: MoversOptions, open: OpenEnds): ScanMover =>
  new ScanMover({ open, world, say, isSkipped: skipping(skip) });

/**
 * Opens the API through which a migration writes to a Piazza cluster. The API retries failed writes until `signal`
 * aborts, which happens before the `ScanMover` reconnects after an error. Otherwise a retry of an old write could
 * overwrite newer data sent over the new connections.
 */
const targetOf = (context: Context, signal: AbortSignal): Promise<MoveApi> =>
  MoveApi.open(withSignal(context, signal));

/**
 * Returns a function that opens the store. If the node `named` is down, it tries the cluster nodes seen on the previous
 * call.
 */
function reopening(named: Endpoint): (signal: AbortSignal) => Promise<RemoteStore> {
  let known: readonly Endpoint[] = [];
  return async (signal) => {
    const store = await RemoteStore.open([named, ...known], signal);
    known = store.masters
      .filter(({ slots }) => slots !== undefined)
      .flatMap(({ endpoint, replicas }) => [
        endpoint,
        ...replicas.map((replica) => ({ ...named, ...replica })),
      ]);
    return store;
  };
}
