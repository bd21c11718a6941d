/**
 * One attempt at a live migration from Redis (`move-in`), under one move id. It either replicates the source (PSYNC) or
 * scans its keys. The attempt ends at the cut-over, when this cluster takes over from the source, or when the move is
 * given up, is interrupted, or must start over.
 */
import { counted } from '../../common/text/amounts.ts';
import { AbortedError, PiazzaError } from '../../client/errors.ts';
import { sampleDifferences, type SampleOptions } from '../compare/sample.ts';
import { moveError } from '../move-error.ts';
import { endMove, UnknownCommitError } from '../move/commit.ts';
import type { Mover, MovePlan } from '../move/plan.ts';
import { type MoveOutcome, supervise, type SupervisorDeps } from '../move/supervisor.ts';
import { firstOf, unlessAborted, withSignal } from '../tasks.ts';
import { scanMoverIn } from '../scan/movers.ts';
import type { Endpoint, RemoteServer } from '../remote/server.ts';
import { Sources } from '../remote/sources.ts';
import { RestartError } from '../psync/restart.ts';
import { deleteSources, type Spool } from '../spool/spool.ts';
import { wayBackOf } from './endings.ts';
import { PsyncReplica } from './replica.ts';
import { SourceFence } from './source-fence.ts';
import { CountWriteDetector, StreamWriteDetector, type WriteDetector } from './write-detectors.ts';

/**
 * The timeout for committing the cut-over in the cluster. A failed cut-over makes the source writable again. So the
 * timeout must outlast a failover, or the cluster might still commit afterwards, and both sides would accept writes.
 */
const COMMIT_MS_MAX = 10_000;
const LISTEN_STEP_MS = 1_000;

export interface AttemptDeps extends SupervisorDeps {
  readonly spool: Spool;
  readonly endpoint: Endpoint;
  readonly sources: Sources;
  /** How long to look for writes at the source after the cut-over. */
  readonly listenMs: number;
}

interface Strategy {
  readonly mover: Mover & Pick<SampleOptions, 'mayKeepExpired'>;
  readonly writeDetector: WriteDetector;
  masters(): Promise<readonly RemoteServer[]>;
  /** Messages to print after the cut-over. */
  notes(): readonly string[];
}

export class MoveAttempt {
  /** Whether the attempt has finished the initial copy, and gone on to follow the source's writes. */
  hasFollowed = false;
  readonly #deps: AttemptDeps;
  #isCutOver = false;
  #unknownCommit: UnknownCommitError | undefined;
  #lateWrites = 0;

  constructor(deps: AttemptDeps) {
    this.#deps = deps;
  }

  /**
   * `isNew` means that nothing was copied under this move id yet.
   * @throws RestartError if the move must start over, or a PiazzaError if it cannot continue.
   */
  async run(isNew: boolean): Promise<MoveOutcome> {
    const { spool, reporter } = this.#deps;
    let outcome: MoveOutcome = 'cut-over';
    try {
      outcome = await (spool.record.by === 'scan' ? this.#byScan() : this.#byPsync(isNew));
    } catch (error) {
      // The link to the source may fail first. Its error must not hide that the cluster may be taking writes.
      if (this.#unknownCommit !== undefined) throw this.#unknownCommit;
      if (!this.#isCutOver || !(error instanceof PiazzaError || error instanceof RestartError)) throw error;
      if (!(error instanceof AbortedError))
        reporter.say(`no longer listening to the source: ${error.message}`);
    }
    if (this.#unknownCommit !== undefined) throw this.#unknownCommit;
    if (!this.#isCutOver) return outcome;
    await deleteSources(spool);
    if (this.#lateWrites > 0)
      throw moveError('cut over, but the source has taken writes since then, which are not in this cluster');
    return 'cut-over';
  }

  async #byPsync(isNew: boolean): Promise<MoveOutcome> {
    const { context, sources, spool, reporter } = this.#deps;
    const { signal } = context.call;
    sources.expectSlots(spool.record.slots);
    const replica = await unlessAborted(
      PsyncReplica.open({ context, sources, spool, say: reporter.say }, spool.record, isNew),
      signal,
    );
    const strategy: Strategy = {
      mover: replica,
      writeDetector: new StreamWriteDetector(replica.feeds),
      masters: () =>
        Promise.all(sources.all.map((source) => sources.locate(source).then(() => source.master()))),
      notes: () => notesAbout(replica),
    };
    try {
      return await firstOf<MoveOutcome>(signal, [
        (stop) => replica.receive(stop).then(() => 'interrupted'),
        (stop) => this.#supervise(strategy, stop),
      ]);
    } finally {
      if (!replica.isResumable) await deleteSources(spool);
    }
  }

  async #byScan(): Promise<MoveOutcome> {
    const { context, endpoint, spool, reporter } = this.#deps;
    const { id: moveId, skip } = spool.record;
    const mover = scanMoverIn(context, { from: endpoint, moveId, skip, say: reporter.say });
    // Slots may migrate during a scan, so the masters are rediscovered on each call.
    let { sources } = this.#deps;
    const masters = async (): Promise<readonly RemoteServer[]> => {
      const now = await Sources.open(endpoint, context.call);
      if (namesOf(now) !== namesOf(sources)) {
        sources.close();
        sources = now;
      }
      return Promise.all(sources.all.map((source) => source.ownMaster()));
    };
    try {
      return await this.#supervise(
        { mover, writeDetector: new CountWriteDetector(), masters, notes: () => [] },
        context.call.signal,
      );
    } finally {
      if (sources !== this.#deps.sources) sources.close();
    }
  }

  async #supervise(strategy: Strategy, signal: AbortSignal): Promise<MoveOutcome> {
    const { context, endpoint, spool, reporter, socket } = this.#deps;
    const fence = new SourceFence(
      { endpoint, spool, world: context.world, say: reporter.say },
      () => strategy.masters(),
      strategy.writeDetector,
    );
    const outcome = await supervise(this.#planOf(strategy, fence), this.#deps, signal).finally(() => {
      this.hasFollowed = strategy.mover.progress.phase === 'following';
    });
    if (outcome !== 'cut-over') return outcome;
    this.#isCutOver = true;
    for (const line of [...strategy.notes(), ...wayBackOf(spool.record)]) reporter.say(line);
    await spool.update({ stage: 'done' }).finally(() => socket.end());
    await this.#listen(fence, signal);
    return outcome;
  }

  #planOf({ mover }: Strategy, fence: SourceFence): MovePlan {
    const { context, endpoint, spool } = this.#deps;
    const { id, skip } = spool.record;
    return {
      mover,
      fence,
      differences: (signal) => {
        const other = fence.masters[0]?.endpoint ?? endpoint;
        const catchUp = () => mover.catchUp();
        const mayKeepExpired = mover.mayKeepExpired === true;
        return sampleDifferences(withSignal(context, signal), {
          other,
          direction: 'in',
          skip,
          catchUp,
          mayKeepExpired,
        });
      },
      commit: async () => {
        await fence.recordOutcome();
        await endMove(context, id, COMMIT_MS_MAX).catch((error: unknown) => {
          if (error instanceof UnknownCommitError) this.#unknownCommit = error;
          throw error;
        });
      },
    };
  }

  async #listen(fence: SourceFence, signal: AbortSignal): Promise<void> {
    const { context, reporter, listenMs } = this.#deps;
    const { world } = context;
    const doubts = new Set<string>();
    if (listenMs > 0)
      reporter.say(`listening for ${listenMs / 1_000} s whether the source takes more writes`);
    for (const endMs = world.monotonicMs() + listenMs; world.monotonicMs() < endMs;) {
      await world.sleep(LISTEN_STEP_MS, signal);
      for (const { line, isWrite } of await unlessAborted(fence.lateWrites(signal), signal)) {
        if (!doubts.has(line)) reporter.say(`after the cut-over, ${line}`);
        if (isWrite) this.#lateWrites += 1;
        else doubts.add(line);
      }
    }
  }
}

const namesOf = ({ all }: Sources): string => all.map(({ name }) => name).join();

function notesAbout({ divided, refusals }: PsyncReplica): readonly string[] {
  const warnings = refusals.map((why) => `warning: ${why}`);
  if (divided === 0) return warnings;
  return [
    ...warnings,
    `${counted(divided, 'command or transaction', 'commands or transactions')} had keys in several partitions`,
  ];
}
