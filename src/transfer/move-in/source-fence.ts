/**
 * Fences (blocks writes at) the masters of a source by setting `min-replicas-to-write` too high: writers get
 * `NOREPLICAS`, and reads continue. `CLIENT PAUSE` is unsuitable, because it times out, and the released writes would
 * never be copied. Replicas get the same setting, in case of a later failover.
 *
 * Invariants
 *   1. A server's original settings are saved in the move's directory (the spool) before they are changed, and kept
 *      until they are restored.
 *   2. Once the cut-over commits, the spool lists every server whose fence could not be confirmed.
 */
import { formatAddress } from '../../common/address.ts';
import type { PiazzaError } from '../../client/errors.ts';
import { moveError } from '../move-error.ts';
import type { CutOverOptions } from '../move/control-socket.ts';
import type { Fence } from '../move/plan.ts';
import { unlessAborted } from '../tasks.ts';
import type { RemoteServer } from '../remote/server.ts';
import { withoutReply } from '../remote/sources.ts';
import type { FenceRecord } from '../spool/records.ts';
import {
  change,
  FENCED,
  type FenceDeps,
  liftFences,
  MIN_REPLICAS,
  refusesWrites,
  settingsOf,
} from './fence-settings.ts';
import { replicasOf, type SourceReplica } from './source-replicas.ts';
import type { Observation, WriteDetector } from './write-detectors.ts';

/** How long an unfenced source must show no writes before the cut-over commits. */
const STILL_MS = 1_000;

/** The result of fencing a server. `unknown`: the setting may have changed, but its effect could not be confirmed. */
type Raising = 'fenced' | 'unchanged' | 'unknown';

export class SourceFence implements Fence {
  readonly #deps: FenceDeps;
  readonly #find: () => Promise<readonly RemoteServer[]>;
  readonly #writeDetector: WriteDetector;
  #masters: readonly RemoteServer[] = [];
  #replicas: readonly SourceReplica[] = [];
  #options: CutOverOptions | undefined;
  /** The result of raising the fence at each master and replica, by name. */
  #raisings = new Map<string, Raising>();
  #isFenced = false;
  /** Resolves when an unfenced source has been watched for `STILL_MS`. The remaining data is copied meanwhile. */
  #watched = Promise.resolve();

  /** `find` returns the source's masters, and rejects if its topology no longer matches the move's. */
  constructor(deps: FenceDeps, find: () => Promise<readonly RemoteServer[]>, writeDetector: WriteDetector) {
    this.#deps = deps;
    this.#find = find;
    this.#writeDetector = writeDetector;
  }

  /** The masters that the last cut-over found. */
  get masters(): readonly RemoteServer[] {
    return this.#masters;
  }

  async prepare(options: CutOverOptions, signal: AbortSignal): Promise<void> {
    const { spool, say } = this.#deps;
    this.#options = options;
    this.#masters = await unlessAborted(this.#find(), signal);
    const unknown = this.#masters.filter((server) => this.#recordOf(server) === undefined);
    const found = await unlessAborted(Promise.all(unknown.map(settingsOf)), signal);
    if (found.includes(undefined) && !options.areWritersStopped)
      throw cannotFence(unknown[found.indexOf(undefined)]);
    const finding = Promise.all(this.#masters.map((master) => replicasOf(master, signal)));
    this.#replicas = (await unlessAborted(finding, signal)).flat();
    const ofReplicas = this.#replicas
      .filter((one) => this.#recordOf(one) === undefined)
      .map(({ own }) => own);
    if (!options.areWritersStopped)
      say('fencing the writers of the source; if this process dies now, run it again at once');
    await spool.update({
      fences: [...spool.record.fences, ...found, ...ofReplicas].filter((record) => record !== undefined),
    });
  }

  async raise(signal: AbortSignal): Promise<void> {
    const raisings = await Promise.all([
      ...this.#masters.map(async (server) => [server.name, await this.#raiseAt(server, true)] as const),
      ...this.#replicas.map(async (replica) => [replica.name, await this.#raiseAtReplica(replica)] as const),
    ]);
    this.#raisings = new Map(raisings);
    const open = this.#masters.find(({ name }) => this.#raisings.get(name) !== 'fenced');
    this.#isFenced = open === undefined;
    if (open !== undefined && this.#options?.areWritersStopped !== true) throw cannotFence(open);
    if (signal.aborted) return;
    await this.#writeDetector.begin(this.#masters);
    if (!this.#isFenced) this.#watched = this.#deps.world.sleep(STILL_MS, signal);
  }

  async verify(signal: AbortSignal): Promise<void> {
    await this.#watched;
    const now = await this.#find();
    const isSame = now.map(({ name }) => name).join() === this.#masters.map(({ name }) => name).join();
    if (!isSame || (this.#isFenced && !(await refuseWrites(now))))
      throw moveError('the source has had a failover meanwhile, or its fence was lifted');
    this.#expectNoWrites(await this.#writeDetector.observe(this.#isFenced, signal));
  }

  /** Saves which servers were fenced, and which were not. Call between `verify` and the commit. */
  async recordOutcome(): Promise<void> {
    const { spool } = this.#deps;
    const fences = spool.record.fences.filter(
      (own) => this.#raisings.get(formatAddress(own)) !== 'unchanged',
    );
    const unfenced = [...this.#raisings].filter(([, raising]) => raising !== 'fenced').map(([name]) => name);
    if (unfenced.length + (spool.record.unfenced?.length ?? 0) > 0) await spool.update({ fences, unfenced });
  }

  /** The writes that the source has accepted since the last call. Used after the cut-over. */
  async lateWrites(signal: AbortSignal): Promise<readonly Observation[]> {
    this.#isFenced &&= await refuseWrites(await this.#find());
    return this.#writeDetector.observe(this.#isFenced, signal);
  }

  async lift(): Promise<void> {
    this.#writeDetector.end();
    await liftFences(this.#deps, [...this.#masters, ...this.#replicas.flatMap(({ server }) => server ?? [])]);
  }

  /** Sends CONFIG SET before its first await, so that a `lift` on the same connection is ordered after it. */
  async #raiseAt(server: RemoteServer, isMaster: boolean): Promise<Raising> {
    const own = this.#recordOf(server);
    if (own === undefined) return 'unchanged';
    await change(server, own, FENCED);
    if (isMaster && (await refusesWrites(server))) return 'fenced';
    const now = await settingsOf(server);
    if (!isMaster && now?.minReplicas === FENCED.minReplicas && now.maxLag > 0) return 'fenced';
    return now?.minReplicas === own.minReplicas && now.maxLag === own.maxLag ? 'unchanged' : 'unknown';
  }

  /** A replica takes no writes now, so failing to fence it does not stop the cut-over. */
  async #raiseAtReplica({ server }: SourceReplica): Promise<Raising> {
    return (server && (await this.#raiseAt(server, false).catch(withoutReply))) ?? 'unknown';
  }

  #expectNoWrites(observations: readonly Observation[]): void {
    const write = observations.find(({ isWrite }) => isWrite);
    const advice = this.#isFenced ? '; scripts pass the fence before Redis 7: stop the writers yourself' : '';
    if (write !== undefined) throw moveError(`the source is still receiving writes: ${write.line}${advice}`);
    const [doubt] = observations;
    if (doubt === undefined) return;
    const unwatched = `the writers cannot be watched: ${doubt.line}`;
    if (this.#options?.isUnverified !== true)
      throw moveError(
        `${unwatched}; if you are sure that they are stopped, pass --writers-stopped --unverified`,
      );
    this.#deps.say(unwatched);
  }

  #recordOf({ name }: { readonly name: string }): FenceRecord | undefined {
    return this.#deps.spool.record.fences.find((record) => formatAddress(record) === name);
  }
}

const refuseWrites = async (masters: readonly RemoteServer[]): Promise<boolean> =>
  !(await Promise.all(masters.map(refusesWrites))).includes(false);

const cannotFence = (server: RemoteServer | undefined): PiazzaError =>
  moveError(
    `${server?.name ?? 'the source'} does not allow CONFIG SET ${MIN_REPLICAS}, or INFO does not show its effect: stop the writers, and run this again with --writers-stopped`,
  );
