/**
 * Runs a live migration (a "move") from Redis into this cluster, or resumes one from the state that an earlier process
 * saved in the move's directory (the spool).
 *
 * Invariant: a move's id is saved in the spool before it is sent to the cluster, so every move that has begun can be
 * resumed.
 */
import { isDeepStrictEqual } from 'node:util';

import { resumedPatterns } from '../skipped-keys.ts';
import type { Move } from '../../common/move.ts';
import { findingText, hasObstacle } from '../check/finding.ts';
import { newMoveId, MoveApi } from '../cluster/move-api.ts';
import { moveError } from '../move-error.ts';
import type { ControlCommand } from '../move/control-socket.ts';
import type { MoveOutcome, SupervisorDeps } from '../move/supervisor.ts';
import { withSignal } from '../tasks.ts';
import type { Endpoint } from '../remote/server.ts';
import { Sources, withoutReply } from '../remote/sources.ts';
import { RestartError } from '../psync/restart.ts';
import { deleteSources, type Spool } from '../spool/spool.ts';
import { type Access, FORMAT, type MoveRecord } from '../spool/records.ts';
import { MoveAttempt } from './attempt.ts';
import { findingsAbout } from './check.ts';
import { giveUp, notInMove, wayBackOf } from './endings.ts';
import { areFenced, liftFences } from './fence-settings.ts';

/**
 * The maximum number of consecutive restarts that never get as far as the replication stream. Each restart makes the
 * source produce a dump, and further tries are unlikely to succeed.
 */
const RESTARTS_MAX = 3;

/** The timeout for asking the cluster whether the move has ended. Short, since writers may be blocked meanwhile. */
const STATE_MS_MAX = 2_000;

const BOTH_OPEN =
  'the cluster has ended this move, but the source is not fenced, so writes may be missing: if compare finds any, empty the cluster, and begin again with another --dir';

export interface MoveInOptions {
  /** Reads the source's address and credentials from the options. Called only if the source is needed. */
  source(kept: Access | undefined): Promise<{ readonly endpoint: Endpoint; readonly access: Access }>;
  /** If undefined, `by` and `skip` are taken from the spool. */
  readonly by: MoveRecord['by'];
  readonly skip: readonly string[] | undefined;
  readonly control: ControlCommand | undefined;
  readonly listenMs: number;
}

/** Reports that the move is already cut over. */
export function reportDone(
  record: MoveRecord,
  control: ControlCommand | undefined,
  say: (line: string) => void,
): void {
  for (const line of wayBackOf(record)) say(line);
  if (control?.kind === 'give-up')
    throw moveError('this move is cut over, and cannot be given up: use move-out to go back');
  say('cut over already; another move needs another --dir');
}

export class MoveIn {
  readonly #deps: SupervisorDeps;
  readonly #spool: Spool;
  readonly #options: MoveInOptions;

  constructor(deps: SupervisorDeps, spool: Spool, options: MoveInOptions) {
    this.#deps = deps;
    this.#spool = spool;
    this.#options = options;
  }

  /** Returns false if the move was interrupted. */
  async run(): Promise<boolean> {
    const { context, reporter } = this.#deps;
    const spool = this.#spool;
    const { control } = this.#options;
    if (spool.hasMove && (await this.#recover())) {
      await deleteSources(spool);
      await spool.update({ stage: 'done' });
      reportDone(spool.record, control, reporter.say);
      return true;
    }
    const outcome = control?.kind === 'give-up' ? 'give-up' : await this.#move();
    if (outcome === 'give-up') await giveUp(spool, context, reporter.say);
    return outcome !== 'interrupted';
  }

  /**
   * Recovers from a crash during a cut-over. Returns true if the cut-over was committed. Otherwise lifts the cut-over's
   * block on writes at the source (the fence).
   */
  async #recover(): Promise<boolean> {
    const { context, reporter } = this.#deps;
    const spool = this.#spool;
    const { id, fences, from } = spool.record;
    const stateAt = async (signal: AbortSignal): Promise<Move | undefined> =>
      (await MoveApi.open(withSignal(context, signal))).state();
    const state = await (fences.length === 0
      ? stateAt(context.call.signal)
      : stateAt(AbortSignal.timeout(STATE_MS_MAX)).catch(withoutReply));
    const hasEnded = state?.id === id && state.stage === 'ended';
    if (fences.length === 0 && hasEnded) throw moveError(BOTH_OPEN);
    if (fences.length === 0) return false;
    const { endpoint } = await this.#options.source(from);
    if (hasEnded && (await areFenced(fences, endpoint, context.call.signal))) return true;
    await liftFences({ endpoint, spool, world: context.world, say: reporter.say });
    if (hasEnded) throw moveError(BOTH_OPEN);
    if (spool.record.fences.length === 0)
      reporter.say('a cut-over was not finished: the source takes writes again');
    return false;
  }

  async #move(): Promise<MoveOutcome> {
    const { context } = this.#deps;
    const spool = this.#spool;
    const { endpoint, access } = await this.#options.source(spool.hasMove ? spool.record.from : undefined);
    const sources = await Sources.open(endpoint, context.call);
    try {
      const api = await MoveApi.open(context);
      await (spool.hasMove ? this.#resume(api, access) : this.#start(api, sources, access));
      return await this.#attempts(api, sources, endpoint);
    } finally {
      sources.close();
    }
  }

  async #start(api: MoveApi, sources: Sources, from: Access): Promise<void> {
    const { context, reporter } = this.#deps;
    const spool = this.#spool;
    const { by, skip = [] } = this.#options;
    const findings = await findingsAbout(
      sources,
      { skip, dir: by === 'scan' ? undefined : spool.dir, isByScan: by === 'scan' },
      context,
    );
    for (const finding of findings) reporter.say(findingText(finding));
    if (hasObstacle(findings)) throw moveError('the move has not begun: remove each obstacle first');
    await spool.save({
      format: FORMAT,
      id: newMoveId(),
      stage: 'beginning',
      from,
      by,
      skip,
      slots: sources.slots,
      hadFunctions: await api.hasFunctions(),
      fences: [],
    });
  }

  async #resume(api: MoveApi, from: Access): Promise<void> {
    const spool = this.#spool;
    const { record } = spool;
    if (record.stage !== 'beginning' && (await api.state())?.id !== record.id) throw notInMove(spool);
    if (!isDeepStrictEqual(from, record.from)) await spool.update({ from });
  }

  async #attempts(api: MoveApi, sources: Sources, endpoint: Endpoint): Promise<MoveOutcome> {
    const spool = this.#spool;
    const { listenMs } = this.#options;
    for (let restarts = 0; ; restarts += 1) {
      const isNew = spool.record.stage === 'beginning';
      await this.#enter(api);
      const attempt = new MoveAttempt({ ...this.#deps, spool, endpoint, sources, listenMs });
      try {
        this.#expectSameOptions();
        return await attempt.run(isNew);
      } catch (error) {
        if (!(error instanceof RestartError)) throw error;
        if (attempt.hasFollowed) restarts = 0;
        await this.#restart(error, restarts, sources);
      }
    }
  }

  /** Begins the spool's move at the cluster, unless it has already begun there. */
  async #enter(api: MoveApi): Promise<void> {
    const spool = this.#spool;
    const { id, previousId, stage, hadFunctions } = spool.record;
    await deleteSources(spool, id);
    if (previousId !== undefined && !hadFunctions) await api.deleteFunctions(previousId);
    if (previousId !== undefined && (await api.state())?.id === previousId)
      await api.beginAnew(previousId, id);
    else await api.begin(id);
    if (stage === 'beginning') await spool.update({ stage: 'moving', previousId: undefined });
  }

  #expectSameOptions(): void {
    const { record } = this.#spool;
    const { by } = this.#options;
    const skip = resumedPatterns(record.skip, this.#options.skip);
    if (by !== undefined && by !== (record.by ?? 'psync')) throw new RestartError('--by has changed');
    if (!isDeepStrictEqual(new Set(skip), new Set(record.skip))) throw new RestartError('--skip has changed');
  }

  async #restart({ message, needsScan }: RestartError, restarts: number, { slots }: Sources): Promise<void> {
    const { say } = this.#deps.reporter;
    const spool = this.#spool;
    const { record } = spool;
    const { by = record.by } = this.#options;
    const skip = resumedPatterns(record.skip, this.#options.skip);
    if (needsScan && by === 'psync') throw moveError(`${message}; --by scan does without it`);
    if (restarts >= RESTARTS_MAX)
      throw moveError(
        `${message}, again and again: see the log of the source, and its client-output-buffer-limit for replicas`,
      );
    say(needsScan ? `${message}; moving by scan instead` : `beginning anew: ${message}`);
    await spool.update({
      id: newMoveId(),
      previousId: record.id,
      stage: 'beginning',
      by: needsScan ? 'scan' : by,
      skip,
      slots,
    });
  }
}
