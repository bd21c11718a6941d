/**
 * Keeps writers from the masters of a source: with `min-replicas-to-write` too high they get `NOREPLICAS`, and readers go on.
 * `CLIENT PAUSE` would end by itself, and release writes that nobody copies.
 *
 * Invariant: a master's own settings are in the spool before they are changed, and until they are put back.
 */
import { formatAddress } from '../../../../common/address.ts';
import { isList } from '../../../../common/reply.ts';
import type { World } from '../../../cli/world.ts';
import { PiazzaError } from '../../../errors.ts';
import { moveError } from '../../move-error.ts';
import type { CutOverWish } from '../../run/io/orders.ts';
import type { Fence } from '../../run/io/plan.ts';
import { unlessAborted } from '../../run/io/tasks.ts';
import { type Endpoint, Server } from '../../source/io/server.ts';
import type { Spool } from '../../spool/io/spool.ts';
import type { FenceRecord } from '../../spool/records.ts';
import type { Witness } from './witnesses.ts';

const MIN_REPLICAS = 'min-replicas-to-write';
/** With 0, the setting above has no effect. */
const MAX_LAG = 'min-replicas-max-lag';
const FENCED = { minReplicas: 1_000, maxLag: 10 };

/** Without a fence, the source must have taken no write for so long. */
const STILL_MS = 1_000;

/** The connection may have broken with the cut-over, or the source may be busy with a script. */
const LIFT_TRIES_MAX = 4;
const LIFT_PAUSE_MS = 500;

export interface FenceMeans {
  /** For the log-in. */
  readonly endpoint: Endpoint;
  readonly spool: Pick<Spool, 'record' | 'update'>;
  readonly world: Pick<World, 'sleep'>;
  readonly say: (line: string) => void;
}

export class SourceFence implements Fence {
  readonly #means: FenceMeans;
  readonly #find: () => Promise<readonly Server[]>;
  readonly #witness: Witness;
  #masters: readonly Server[] = [];
  #areWritersStopped = false;
  #isFenced = false;
  /** Resolves when a source without a fence was watched long enough. The rest is copied meanwhile. */
  #watched = Promise.resolve();

  /** `find` gives the masters, and rejects if the move does not fit them any more. */
  constructor(means: FenceMeans, find: () => Promise<readonly Server[]>, witness: Witness) {
    this.#means = means;
    this.#find = find;
    this.#witness = witness;
  }

  /** Those that the last cut-over has found. */
  get masters(): readonly Server[] {
    return this.#masters;
  }

  async prepare({ areWritersStopped }: CutOverWish, signal: AbortSignal): Promise<void> {
    const { spool, say } = this.#means;
    this.#areWritersStopped = areWritersStopped;
    this.#masters = await unlessAborted(this.#find(), signal);
    const unknown = this.#masters.filter((server) => this.#recordOf(server) === undefined);
    const found = await unlessAborted(Promise.all(unknown.map(settingsOf)), signal);
    if (found.includes(undefined) && !areWritersStopped) throw cannotFence(unknown[found.indexOf(undefined)]);
    if (!areWritersStopped)
      say('fencing the writers of the source; if this process dies now, run it again at once');
    await spool.update({
      fences: [...spool.record.fences, ...found.filter((record) => record !== undefined)],
    });
  }

  async raise(signal: AbortSignal): Promise<void> {
    const held = await Promise.all(this.#masters.map((server) => this.#raiseAt(server)));
    this.#isFenced = !held.includes(false);
    if (!this.#isFenced && !this.#areWritersStopped) throw cannotFence(this.#masters[held.indexOf(false)]);
    if (signal.aborted) return;
    await this.#witness.begin(this.#masters, this.#isFenced);
    if (!this.#isFenced) this.#watched = this.#means.world.sleep(STILL_MS, signal);
  }

  async verify(signal: AbortSignal): Promise<void> {
    await this.#watched;
    const now = await this.#find();
    const isSame = now.map(({ name }) => name).join() === this.#masters.map(({ name }) => name).join();
    if (!isSame || (this.#isFenced && (await Promise.all(now.map(refusesWrites))).includes(false)))
      throw moveError('the source has had a failover meanwhile, or its fence was lifted');
    await this.#expectNoWrites(signal);
  }

  async lift(): Promise<void> {
    this.#witness.end();
    await liftFences(this.#means, this.#masters);
  }

  /** It sends before it waits, so that a `lift` on the same connection comes later. */
  async #raiseAt(server: Server): Promise<boolean> {
    const own = this.#recordOf(server);
    if (own === undefined) return false;
    await change(server, own, FENCED);
    return refusesWrites(server);
  }

  async #expectNoWrites(signal: AbortSignal): Promise<void> {
    const [write] = await this.#witness.writes(signal);
    if (write === undefined) return;
    const advice = this.#isFenced ? '; scripts pass the fence before Redis 7: stop the writers yourself' : '';
    throw moveError(`the writers do not stand still: ${write}${advice}`);
  }

  #recordOf({ name }: Server): FenceRecord | undefined {
    return this.#means.spool.record.fences.find((record) => formatAddress(record) === name);
  }
}

/** Puts back all settings that are kept, over these connections if they are open. What it cannot put back stays kept, and is said. */
export async function liftFences(means: FenceMeans, open: readonly Server[] = []): Promise<void> {
  const { spool, say } = means;
  const lift = async (own: FenceRecord): Promise<readonly FenceRecord[]> => {
    const known = open.find(({ name }) => name === formatAddress(own));
    try {
      await putBack(own, known, means);
      return [];
    } catch (error) {
      if (!(error instanceof PiazzaError)) throw error;
      say(
        `${formatAddress(own)} may still refuse writes (${error.message}); to lift that: ${liftingOf(own)}`,
      );
      return [own];
    }
  };
  const { fences } = spool.record;
  if (fences.length === 0) return;
  const left = (await Promise.all(fences.map(lift))).flat();
  await spool.update({ fences: left }).catch((error: unknown) => {
    if (!(error instanceof PiazzaError)) throw error;
    say(error.message);
  });
}

async function putBack(
  own: FenceRecord,
  known: Server | undefined,
  { endpoint, world }: FenceMeans,
): Promise<void> {
  // No interrupt ends this.
  const { signal } = new AbortController();
  for (let tries = 1, server = known; ; tries += 1, server = undefined) {
    try {
      server ??= await Server.open({ ...endpoint, host: own.host, port: own.port }, { signal });
      await change(server, own, own);
      if ((await settingsOf(server))?.minReplicas === own.minReplicas) return;
      throw moveError('it refuses CONFIG');
    } catch (error) {
      if (tries >= LIFT_TRIES_MAX || !(error instanceof PiazzaError)) throw error;
      await world.sleep((tries - 1) * LIFT_PAUSE_MS, signal);
    } finally {
      if (server !== known) server?.close();
    }
  }
}

/** Whether all these masters still refuse writes. `endpoint` is for the log-in. */
export async function areFenced(
  fences: readonly FenceRecord[],
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<boolean> {
  const isFenced = async ({ host, port }: FenceRecord): Promise<boolean> => {
    const server = await Server.open({ ...endpoint, host, port }, { signal });
    return refusesWrites(server).finally(() => server.close());
  };
  return !(await Promise.all(fences.map(isFenced))).includes(false);
}

/** The command that lifts it by hand. */
export const liftingOf = ({ host, port, minReplicas }: FenceRecord): string =>
  `redis-cli -h ${host} -p ${port} CONFIG SET ${MIN_REPLICAS} ${minReplicas}`;

/** Whether it has worked is seen afterwards. Redis 6.2 takes one setting at a time. */
async function change(server: Server, own: FenceRecord, to: typeof FENCED): Promise<void> {
  const set = (name: string, value: number) => server.ask(['CONFIG', 'SET', name, `${value}`]);
  await Promise.all([own.maxLag === 0 && set(MAX_LAG, to.maxLag), set(MIN_REPLICAS, to.minReplicas)]);
}

/** Undefined if it does not tell them. */
async function settingsOf(server: Server): Promise<FenceRecord | undefined> {
  const get = async (name: string): Promise<number> => {
    const reply = await server.ask(['CONFIG', 'GET', name]);
    const [, value] = isList(reply) ? reply : [];
    return value instanceof Buffer ? Number.parseInt(value.toString(), 10) : NaN;
  };
  const [minReplicas, maxLag] = await Promise.all([get(MIN_REPLICAS), get(MAX_LAG)]);
  const { host, port } = server.endpoint;
  return minReplicas >= 0 && maxLag >= 0 ? { host, port, minReplicas, maxLag } : undefined;
}

async function refusesWrites(server: Server): Promise<boolean> {
  const [info, settings] = await Promise.all([server.info('replication'), settingsOf(server)]);
  return (
    info.get('role') === 'master' &&
    info.has('min_slaves_good_slaves') &&
    settings?.minReplicas === FENCED.minReplicas
  );
}

const cannotFence = (server: Server | undefined): PiazzaError =>
  moveError(
    `${server?.name ?? 'the source'} does not allow CONFIG SET ${MIN_REPLICAS}: stop the writers, and run this again with --writers-stopped`,
  );
