/**
 * Decides when a server founds a new cluster (J12).
 *
 * If this server has lost its data directory, slaves of the existing cluster may not have connected yet. So a new
 * cluster is founded only when a slave or an operator needs it, and never while a slave of an existing cluster is
 * connected.
 */
import { after, type Instant } from '../../common/time.ts';
import { type ElectionContext, obstacleOf } from './election-context.ts';

/**
 * The wait before a new cluster is founded. Any running slave of an existing cluster connects within this time
 * (`slave/io/control-link.ts`).
 */
const FOUNDING_MS = 1_000;

/** No new cluster is founded for this long after a member of an existing one was seen. */
const BOOTSTRAP_DELAY_MS = 60_000;

export class Founding {
  readonly #context: ElectionContext;
  /** The earliest time at which a new cluster may be founded. */
  #foundsAt: Instant;

  constructor(context: ElectionContext) {
    this.#context = context;
    this.#foundsAt = after(context.options.startedAt, FOUNDING_MS);
  }

  /** Founds a cluster if one is needed, and none is known. */
  tick(now: Instant): void {
    const { options, election, callers } = this.#context;
    this.postponeIfClusterExists(now);
    const isNeeded = callers.registrations.length > 0 || options.isWanted();
    if (isNeeded && this.#mayFound && !election.isKnown && now >= this.#foundsAt) election.found();
  }

  /**
   * Postpones founding a new cluster while there are signs of an existing cluster. The delay is long if members of that
   * cluster are connected here: the other members may be slow to arrive, and waiting members disconnect now and then.
   * The delay is short if there is only a report of a leader, or of slaves at another server, since they will connect
   * here soon.
   */
  postponeIfClusterExists(now: Instant): void {
    const { callers, timer } = this.#context;
    const { members, servers } = callers;
    const isHere = members.length > 0 || servers.some(([, { clusterId }]) => clusterId !== undefined);
    const isElsewhere = servers.some(([, { isLed }]) => isLed) || timer.whom(now) !== undefined;
    const ms = isHere ? BOOTSTRAP_DELAY_MS : isElsewhere ? FOUNDING_MS : 0;
    if (ms > 0 && after(now, ms) > this.#foundsAt) this.#foundsAt = after(now, ms);
  }

  /**
   * Whether slaves of an existing cluster are connected while this server has no metadata log. The server that may
   * found a cluster (see `#mayFound`) cannot see these slaves. So this server claims to have a leader, which keeps that
   * server from founding a second cluster.
   */
  get mustBlockOthers(): boolean {
    const { options, callers } = this.#context;
    return !options.own.mark.isWhole && callers.members.length > 0;
  }

  /**
   * Whether this server may found a cluster: it is first in the configured list of coordination servers, and a majority
   * of those servers belong to no cluster (J12).
   */
  get #mayFound(): boolean {
    const { options, callers } = this.#context;
    const { place, servers } = options.serverPosition();
    const withoutCluster = callers.servers.filter(([, { clusterId }]) => clusterId === undefined);
    const isFree = options.hasLostMetadataLog !== true && obstacleOf(this.#context) === undefined;
    return isFree && place === 0 && (1 + withoutCluster.length) * 2 > servers;
  }
}
