/**
 * Runs a live migration ("move") from this cluster to a Redis or another Piazza, or resumes an interrupted one. The
 * move keeps its state in a local directory. It ends with the *cut-over*: this cluster is *fenced*, so that it refuses
 * writes, the last changes are copied, and the target takes over.
 *
 * Invariant: once the move is cut over, it writes nothing more to the target. A Piazza target enforces this itself.
 * With a Redis target, the flag `isCutOver` in the move's directory enforces it, so saving that flag is the commit.
 */
import { isDeepStrictEqual } from 'node:util';

import { formatAddress } from '../../common/address.ts';
import { resumedPatterns } from '../skipped-keys.ts';
import type { Context } from '../context.ts';
import { PiazzaError, UsageError } from '../../client/errors.ts';
import { findingText, hasObstacle } from '../check/finding.ts';
import { sampleDifferences } from '../compare/sample.ts';
import { newMoveId, MoveApi } from '../cluster/move-api.ts';
import { moveError } from '../move-error.ts';
import { endMove } from '../move/commit.ts';
import type { ControlCommand } from '../move/control-socket.ts';
import { type MoveOutcome, supervise, type SupervisorDeps } from '../move/supervisor.ts';
import { withSignal } from '../tasks.ts';
import { scanMoverOut } from '../scan/movers.ts';
import { type Endpoint, RemoteServer, tlsOf } from '../remote/server.ts';
import type { Access } from '../spool/records.ts';
import { FORMAT, type OutDirectory, type OutRecord } from './record.ts';
import { checkMoveOut } from './check.ts';
import { ClusterFence, liftingOf } from './cluster-fence.ts';

/** The timeout for telling the target to take writes, or asking whether it does. Writers are blocked meanwhile. */
const COMMIT_MS_MAX = 5_000;

const wayBackOf = (record: OutRecord): string =>
  `the source stays fenced; to let it take writes again: ${liftingOf(record)}`;

export interface MoveOutOptions {
  /** Reads the target's address and credentials from the options. */
  target(kept: Access | undefined): Promise<{ readonly endpoint: Endpoint; readonly access: Access }>;
  /** If undefined, taken from the move's directory. */
  readonly skip: readonly string[] | undefined;
  readonly control: ControlCommand | undefined;
}

/** Reports that the move is already cut over. */
export function reportDone(
  record: OutRecord,
  control: ControlCommand | undefined,
  say: (line: string) => void,
): void {
  say(wayBackOf(record));
  if (control?.kind === 'give-up')
    throw moveError('this move is cut over, and cannot be given up: use move-in to go back');
  say('cut over already');
}

/** Lets the cluster accept writes again, when the move's directory is lost or the move is already cut over. */
export async function liftAnyFence(context: Context, say: (line: string) => void): Promise<void> {
  const cluster = await MoveApi.open(context);
  const state = await cluster.state();
  if (state?.stage !== 'out') throw moveError('no move out has fenced this cluster');
  await cluster.end(state.id);
  say('the fence is lifted: this cluster takes writes again');
}

export class MoveOut {
  readonly #deps: SupervisorDeps;
  readonly #directory: OutDirectory;
  readonly #options: MoveOutOptions;

  constructor(deps: SupervisorDeps, directory: OutDirectory, options: MoveOutOptions) {
    this.#deps = deps;
    this.#directory = directory;
    this.#options = options;
  }

  /** Returns false if the move was interrupted. */
  async run(): Promise<boolean> {
    const { context, reporter } = this.#deps;
    const directory = this.#directory;
    const { endpoint, access } = await this.#options.target(
      directory.hasMove ? directory.record.to : undefined,
    );
    await (directory.hasMove ? this.#resume(access) : this.#start(endpoint, access));
    const cluster = await MoveApi.open(withSignal(context, new AbortController().signal));
    const fence = new ClusterFence(cluster, directory, reporter.say);
    const piazza = directory.record.isToPiazza ? await contextAt(endpoint, context) : undefined;
    try {
      if (await this.#recover(fence, piazza))
        reportDone(directory.record, this.#options.control, reporter.say);
      else {
        const isGivenUp = this.#options.control?.kind === 'give-up';
        const outcome = isGivenUp ? 'give-up' : await this.#move(endpoint, fence, piazza);
        if (outcome === 'interrupted') return false;
        if (outcome === 'give-up') await this.#giveUp(endpoint, piazza);
        else reporter.say(wayBackOf(directory.record));
      }
      return true;
    } finally {
      await piazza?.cluster.close();
    }
  }

  async #start(endpoint: Endpoint, to: Access): Promise<void> {
    const { context, reporter } = this.#deps;
    const { skip = [] } = this.#options;
    const findings = await checkMoveOut(context, endpoint, skip);
    for (const finding of findings) reporter.say(findingText(finding));
    if (hasObstacle(findings)) throw moveError('the move has not begun: remove each obstacle first');
    await this.#directory.save({
      format: FORMAT,
      id: newMoveId(),
      from: context.target.addresses,
      to,
      isToPiazza: await isPiazza(endpoint, context.call.signal),
      skip,
      isCutOver: false,
    });
  }

  /**
   * Resumes a move, but only with the same source and target. Every run deletes the target's keys that the source
   * lacks, and only the first run checks that the target is empty. So another address could destroy data.
   */
  async #resume(to: Access): Promise<void> {
    const directory = this.#directory;
    const { addresses } = this.#deps.context.target;
    const { record, dir } = directory;
    const { skip = record.skip } = this.#options;
    const addressOf = ({ url }: Access): string => url.replace(/^.*[/@]/, '');
    if (!record.from.some((address) => addresses.includes(address)))
      throw new UsageError(`the move in ${dir} is from ${record.from.join(',')}: name that with --connect`);
    if (addressOf(to) !== addressOf(record.to))
      throw new UsageError(
        `the move in ${dir} goes to ${addressOf(record.to)}: another target needs another --dir`,
      );
    if (!isDeepStrictEqual(new Set(resumedPatterns(record.skip, skip)), new Set(record.skip)))
      throw new UsageError('--skip cannot change during a move out: end it with --give-up, and begin again');
    if (!isDeepStrictEqual(to, record.to)) await directory.update({ to });
  }

  /**
   * Recovers from a crash during a cut-over. Returns true if the cut-over was committed, and otherwise lifts its fence.
   */
  async #recover(fence: ClusterFence, piazza: Context | undefined): Promise<boolean> {
    const directory = this.#directory;
    const { isCutOver } = directory.record;
    if (isCutOver || !(await fence.stands())) return isCutOver;
    if (piazza !== undefined && (await hasEnded(piazza, directory.record))) {
      await directory.update({ isCutOver: true });
      return true;
    }
    await fence.liftKept();
    this.#deps.reporter.say('a cut-over was not finished: the source takes writes again');
    return false;
  }

  async #move(to: Endpoint, fence: ClusterFence, piazza: Context | undefined): Promise<MoveOutcome> {
    const { context, reporter } = this.#deps;
    const directory = this.#directory;
    const { id, skip } = directory.record;
    if (piazza !== undefined) await (await MoveApi.open(piazza)).begin(id);
    const fenceId = (): string | undefined => fence.raisedId;
    const mover = scanMoverOut(context, { to, piazza, skip, fenceId, moveId: id, say: reporter.say });
    const differences = (signal: AbortSignal): Promise<readonly string[]> =>
      sampleDifferences(withSignal(context, signal), {
        other: to,
        direction: 'out',
        skip,
        // Keys keep expiring during the comparison. A Piazza target keeps an expired key until the source reports its
        // deletion. A Redis target counts an expired key until it gets around to deleting it.
        catchUp: () => (piazza === undefined ? mover.catchUp() : mover.finish()),
        mayKeepExpired: piazza === undefined || mover.mayKeepExpired,
      });
    const commit = (): Promise<void> =>
      piazza === undefined ? directory.update({ isCutOver: true }) : endMove(piazza, id, COMMIT_MS_MAX);
    const outcome = await supervise({ mover, fence, differences, commit }, this.#deps, context.call.signal);
    if (outcome === 'cut-over' && piazza !== undefined) await directory.update({ isCutOver: true });
    return outcome;
  }

  /**
   * Deletes the copied data at a Piazza target. A Redis target is left as it is, since other clients may have written
   * to it.
   */
  async #giveUp(endpoint: Endpoint, piazza: Context | undefined): Promise<void> {
    const { id } = this.#directory.record;
    const api = piazza && (await MoveApi.open(piazza));
    const state = await api?.state();
    // The target had no functions before the move.
    await api?.deleteFunctions(id);
    if (state?.id === id) await api?.giveUp(id);
    await this.#directory.deleteRecord();
    const copy = api === undefined ? `stays at ${formatAddress(endpoint)}` : 'is deleted';
    this.#deps.reporter.say(`given up: what was copied ${copy}, and the source is as it was`);
  }
}

async function hasEnded(piazza: Context, record: OutRecord): Promise<boolean> {
  try {
    const state = await (await MoveApi.open(withSignal(piazza, AbortSignal.timeout(COMMIT_MS_MAX)))).state();
    return state?.id === record.id && state.stage === 'ended';
  } catch (error) {
    if (!(error instanceof PiazzaError)) throw error;
    throw moveError(`the target does not say whether it was cut over; ${wayBackOf(record)}`);
  }
}

async function isPiazza(endpoint: Endpoint, signal: AbortSignal): Promise<boolean> {
  const server = await RemoteServer.open(endpoint, { signal });
  return server
    .info('server')
    .then((about) => about.has('piazza_version'))
    .finally(() => server.close());
}

/** A copy of the context that connects to the Piazza at `endpoint`. */
async function contextAt(endpoint: Endpoint, context: Context): Promise<Context> {
  const { user, password } = endpoint;
  const options = { addresses: [formatAddress(endpoint)], user, password, tls: tlsOf(endpoint), lazy: true };
  return { ...context, cluster: await context.world.connect(options) };
}
