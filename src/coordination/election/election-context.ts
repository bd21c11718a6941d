/** What the parts of one server's election share (`leadership.ts`). */
import type { SlaveId } from '../../common/ids.ts';
import type { Question, Voter } from '../../common/metadata-log/voter.ts';
import type { Instant } from '../../common/time.ts';
import type { LinkId } from '../state.ts';
import type { Callers } from './callers.ts';
import type { ElectionTimer, ElectionTiming } from './election-timer.ts';
import type { Election, LeadingCallbacks } from './election.ts';
import { isAlone, type ServerPosition } from './server-position.ts';

export interface LeadershipOptions extends ElectionTiming {
  readonly own: Voter;
  /** The cluster id in this server's own copy of the metadata log. */
  readonly clusterId: string | undefined;
  /** A unique id for this run of the server. */
  readonly leader: string;
  /** The target number of voters (replicas of the metadata log). */
  readonly votersMax: number;
  readonly startedAt: Instant;
  /**
   * Whether our directory has held a metadata log that was damaged. If so, this server never founds a cluster (I15).
   */
  readonly hasLostMetadataLog?: boolean;
  readonly serverPosition: () => ServerPosition;
  /** The slave that runs in the same process, if there is one. */
  readonly beside?: SlaveId | undefined;
  readonly zone?: string | undefined;
  /** The address at which other servers reach this server. */
  readonly address: string;
  /** A random number below 1, which separates servers that would otherwise campaign at the same time. */
  readonly chance: number;
  /** Whether an admin command is waiting, which justifies founding a cluster before any slave has registered. */
  readonly isWanted: () => boolean;
  /** Why this server must not begin to lead at present, if that is so (`migration-wait.ts`). */
  readonly obstacle?: () => string | undefined;
  readonly ask: (link: LinkId, question: Question) => void;
  readonly callbacks: Omit<LeadingCallbacks, 'isLed' | 'slackMs'> & {
    /** Tells all other servers whether this server is the leader or is in contact with the leader. */
    hears(isLed: boolean): void;
  };
}

export interface ElectionContext {
  readonly options: LeadershipOptions;
  readonly election: Election;
  readonly callers: Callers;
  readonly timer: ElectionTimer;
}

/** Whether other coordination servers are configured, or connected. */
export const hasOtherServers = ({ options, callers }: ElectionContext): boolean =>
  !isAlone(options.serverPosition()) || callers.servers.length > 0;

export const obstacleOf = ({ options, election }: ElectionContext): string | undefined =>
  election.isLeading ? undefined : options.obstacle?.();
