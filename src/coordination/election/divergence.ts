/**
 * Keeps two metadata logs apart that have diverged because an operator ran `force-quorum` on one side, so that neither
 * overwrites the other (J13). `server-admission.ts` checks a server when it connects. The checks here are for slaves,
 * and for servers that were connected before either side had the forced log.
 */
import {
  type EpochHistory,
  historyOf,
  isAheadOfForced,
  isLostEpoch,
} from '../../common/metadata-log/forced-quorum.ts';
import type { Registration } from '../../common/message/control.ts';
import type { ClusterMetadata } from '../metadata-log.ts';
import type { LinkId } from '../state.ts';

/**
 * Which epochs the cluster has used and skipped, as this server knows. `elected`: on the leader, the metadata with
 * which it was elected, which includes a `force-quorum` that is not stored yet.
 */
export function ownHistoryOf(
  stored: EpochHistory,
  elected: ClusterMetadata | undefined,
  configurations: ClusterMetadata['configurations'],
): EpochHistory {
  if (elected === undefined) return historyOf(stored.last, stored.lost, configurations);
  return historyOf(Math.max(stored.last, elected.lastNumber), elected.lostEpochs ?? [], configurations);
}

/**
 * A slave that knows a skipped epoch has newer metadata than the forced quorum had, and will be refused. Its replica of
 * the metadata log is hidden from the election, so that the replica is not overwritten.
 */
export const withoutDivergedVoter = (
  registration: Registration,
  ours: EpochHistory | undefined,
): Registration =>
  isLostEpoch(ours?.lost ?? [], registration.epoch) ? { ...registration, voter: undefined } : registration;

/** The history that each connected server has last reported. */
export class ServerHistories {
  readonly #own: () => EpochHistory | undefined;
  readonly #reported = new Map<LinkId, EpochHistory>();

  constructor(own: () => EpochHistory | undefined) {
    this.#own = own;
  }

  heard(link: LinkId, theirs: EpochHistory | undefined): void {
    if (theirs !== undefined) this.#reported.set(link, theirs);
  }

  closed(link: LinkId): void {
    this.#reported.delete(link);
  }

  /** Whether our metadata log has changes that the other server's metadata log lost in a `force-quorum`. */
  isAheadOf(theirs: EpochHistory | undefined): boolean {
    if (theirs === undefined) return false;
    const ours = this.#own();
    return ours !== undefined && isAheadOfForced(ours, theirs);
  }

  /** The links of the servers whose metadata logs have changes that our metadata log lost in a `force-quorum`. */
  get linksAhead(): readonly LinkId[] {
    const ours = this.#own();
    if (ours === undefined) return [];
    return [...this.#reported].filter(([, theirs]) => isAheadOfForced(theirs, ours)).map(([link]) => link);
  }
}
