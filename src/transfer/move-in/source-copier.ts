/**
 * Copies individual keys from a source to the cluster. A move by PSYNC falls back to this when it cannot apply a
 * replicated command.
 */
import { type Key, key, keyBytes } from '../../common/ids.ts';
import { Failure, isList } from '../../common/reply.ts';
import type { Context } from '../context.ts';
import { AbortedError, RefusedError } from '../../client/errors.ts';
import type { KeyCopier } from '../apply/stale-rounds.ts';
import { isVectorSet, vectorSetRefusal } from '../apply/vector-sets.ts';
import { moveError } from '../move-error.ts';
import { MoveApi } from '../cluster/move-api.ts';
import { controllerWithin, unlessAborted, withSignal } from '../tasks.ts';
import { isPassing } from '../scan/mover.ts';
import { PiazzaWriter } from '../scan/piazza-writer.ts';
import { StoreDestination } from '../scan/store-destination.ts';
import { refusalOf } from '../remote/server.ts';
import { replicationIn, type Source } from '../remote/sources.ts';
import { batchesOf } from '../remote/database.ts';
import { ownEndpoints, RemoteStore } from '../remote/store.ts';
import { copiedValuesOf } from '../remote/copied-values.ts';

const PAUSE_MS = 200;

export interface CopierDeps {
  readonly context: Context;
  readonly source: Source;
  readonly moveId: string;
  /** The index of this source. */
  readonly index: number;
  /** The id of the source's replication stream, as received so far. */
  readonly replicationId: () => string;
  readonly say: (line: string) => void;
}

interface Connections {
  readonly from: RemoteStore;
  readonly to: StoreDestination;
}

export class SourceCopier implements KeyCopier {
  readonly #deps: CopierDeps;
  /** Opened for the first copy, and again after an error. */
  #connections: Connections | undefined;
  #closing: AbortController | undefined;

  constructor(deps: CopierDeps) {
    this.#deps = deps;
  }

  keysOf(args: readonly Buffer[], signal: AbortSignal): Promise<readonly Key[]> {
    return this.#repeat(signal, async () => {
      const server = await this.#deps.source.server();
      const reply = await server.ask(['COMMAND', 'GETKEYS', ...args]);
      if (reply instanceof Failure && !/^(ERR|NOPERM)/.test(reply.text))
        throw refusalOf(server.endpoint, 'COMMAND GETKEYS', reply.text);
      return isList(reply) ? reply.filter((name) => Buffer.isBuffer(name)).map(key) : [];
    });
  }

  copy(keys: readonly Key[], signal: AbortSignal): Promise<number> {
    return this.#repeat(signal, async () => {
      const connections = (this.#connections ??= await this.#open(signal));
      // Check the replication id before reading: a server with a different id may lack part of the stream.
      await this.#offsetAt(connections);
      const counts = await Promise.all([connections.from.counts(), connections.to.counts()]);
      for (const database of new Set(counts.flatMap((side) => [...side.keys()])))
        for (const batch of batchesOf(keys)) await this.#copyIn(database, batch, connections);
      return this.#offsetAt(connections);
    });
  }

  /**
   * Connects to the master: a replica hides an expired key by its own clock, although the master may just have extended
   * its TTL.
   */
  async #open(outer: AbortSignal): Promise<Connections> {
    const { context, source, moveId, index } = this.#deps;
    const { signal } = (this.#closing = controllerWithin(outer));
    const from = await RemoteStore.open([(await source.master()).endpoint], signal);
    const api = await MoveApi.open(withSignal(context, signal));
    const writer = await PiazzaWriter.open(api, moveId, `copies of ${index}`);
    return { from, to: new StoreDestination(await RemoteStore.open(ownEndpoints(context), signal), writer) };
  }

  async #copyIn(number: number, keys: readonly Key[], { from, to }: Connections): Promise<void> {
    const database = await from.database(number);
    if (database === undefined)
      return to.write(
        number,
        keys.map((name) => ({ key: name, value: undefined })),
      );
    for await (const group of copiedValuesOf(database, keys, () => this.#deps.context.world.wallMs())) {
      // A vector set gets here when it is renamed or copied from a key that is skipped.
      const set = group.find(
        ({ value }) => value !== undefined && 'payload' in value && isVectorSet(value.payload),
      );
      if (set !== undefined) throw moveError(vectorSetRefusal(keyBytes(set.key)));
      await to.write(number, group);
    }
  }

  async #offsetAt({ from }: Connections): Promise<number> {
    const { source, replicationId } = this.#deps;
    const server = from.main.servers.find(({ name }) => name === source.name) ?? from.main.first;
    const { id, offset } = replicationIn(await server.info('replication'), server.name);
    if (id !== replicationId())
      throw new RefusedError('TRYAGAIN', `the move is not linked to ${server.name}`);
    return offset;
  }

  /** Retries on transient errors. The first failure is not reported, since servers close idle connections. */
  async #repeat<Result>(signal: AbortSignal, attempt: () => Promise<Result>): Promise<Result> {
    const { context, say } = this.#deps;
    for (let failures = 0; !signal.aborted; failures += 1) {
      try {
        return await unlessAborted(attempt(), signal);
      } catch (error) {
        if (!isPassing(error)) throw error;
        if (failures === 1) say(`keys cannot be copied (${error.message}); trying again`);
        this.#closing?.abort();
        this.#connections = undefined;
        await context.world.sleep(PAUSE_MS, signal);
      }
    }
    throw new AbortedError(true);
  }
}
