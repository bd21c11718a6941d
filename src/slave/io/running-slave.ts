/** The interface between a slave and the program that runs it. */
import type { SlaveConfig } from '../../common/config/schema.ts';
import type { Log } from '../../common/io/log.ts';
import type { Ending, Running } from '../../common/io/process.ts';
import type { Coordination, OwnStats } from '../../gateway/io/port.ts';
import type { RespServer } from '../../redis/frontend/connections/io/server.ts';
import type { Dispatcher } from '../../redis/frontend/session/dispatcher.ts';
import type { Saving } from '../../redis/frontend/session/saving.ts';
import type { Address } from '../../common/address.ts';
import type { Instant } from '../../common/time.ts';
import type { WholeCopy } from '../serving/backup/whole-copy.ts';

export interface SlaveOptions {
  readonly config: SlaveConfig;
  /** The version of Piazza. */
  readonly version: string;
  readonly log: Log;
  readonly ending: Ending;
  /** The coordination server in the same process, in `piazza-server`. */
  readonly coordination?: Coordination;
  /** Answers SAVE and the like, in `piazza-server`. */
  readonly saving?: Saving;
  /** Whether it is known that the cluster has no other slave. */
  readonly isOnlyMachine?: boolean;
  /** Whether Redis data files are to be loaded, so that a new cluster must not serve clients yet. */
  readonly expectsDump?: boolean;
  /** The address of the coordination server in this process, if there is a list of servers. */
  readonly home?: Address | undefined;
}

/** The slave's interface for the code that saves dumps. */
export interface ForDumps {
  readonly storeId: string;
  /** A count that grows with every change of the cluster's data (`change-count.ts`). */
  changes(): number;
  /** Whether this slave knows of another one in its cluster. */
  hasOthers(): boolean;
  /** Pauses client writes. Returns a function that resumes them. */
  pauseWrites(): () => void;
  /** Disconnects the dismissed clients that still wait for a reply. */
  dropUnanswered(): void;
  /** Undefined unless this slave, as far as it knows, stores the writes of every partition. */
  wholeCopy(): WholeCopy | undefined;
  /** Whether this slave is sure to store every write that was acknowledged before `at`, if it has a whole copy. */
  wasCurrent(at: Instant): boolean;
}

export interface RunningSlave extends Running {
  /** The slave's port for clients. */
  readonly port: number;
  /** Resolves when the slave knows who owns the partitions. */
  readonly served: Promise<void>;
  /** Access to the client side, for features that only `piazza-server` offers. */
  readonly clients: Pick<Dispatcher<never>, 'settings' | 'accounts' | 'dataset'> & {
    readonly server: RespServer;
    readonly forDumps: ForDumps;
  };
  readonly stats: OwnStats | undefined;
  /** Tells the leader at once that this slave is stopping, so that health probes no longer count on it. */
  announceStop(): void;
  /** Asks that the partitions continue without this slave, which keeps its data and serves clients meanwhile. */
  stepDown(): void;
  readonly hasSteppedDown: boolean;
  /** Stops accepting client commands. Resolves when the accepted commands are answered. */
  dismissClients(): Promise<void>;
  /**
   * Stops the slave, after `dismissClients`. Unlike `stop`, it never drains the slave (moves its partitions away) first.
   * The cluster is notified only if this slave has stepped down.
   */
  close(): Promise<void>;
}
