/** A slave as the program that runs it sees it. */
import type { SlaveConfig } from '../../common/config/schema.ts';
import type { Log } from '../../common/io/log.ts';
import type { Ending, Running } from '../../common/io/process.ts';
import type { Coordination, OwnFigures } from '../../gateway/io/port.ts';
import type { RespServer } from '../../redis/protocol/io/server.ts';
import type { Dispatcher } from '../../redis/session/dispatcher.ts';
import type { Saving } from '../../redis/session/saving.ts';
import type { Address } from '../../common/address.ts';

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
  /** Whether a new cluster must keep its clients out, since the files of a Redis are to be loaded. */
  readonly expectsDump?: boolean;
  /** The address of the coordination server in this process, if there is a list of servers. */
  readonly home?: Address | undefined;
}

/** What the saving of dumps needs of a slave. */
export interface ForDumps {
  readonly storeId: string;
  /** A count that grows with every change of the cluster's data (`change-count.ts`). */
  changes(): number;
  /** Pauses client writes. Returns a function that resumes them. */
  pauseWrites(): () => void;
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
    /** Redis' `proto-max-bulk-len`, for strings that grow here. */
    readonly limitStrings: (bytesMax: number) => void;
  };
  readonly figures: OwnFigures | undefined;
  /** Tells the leader at once that this slave is stopping, so that health probes no longer count on it. */
  announceStop(): void;
  /** Asks that the partitions continue without this slave, which keeps its data and serves clients meanwhile. */
  stepDown(): void;
  readonly hasSteppedDown: boolean;
  /** Takes no more commands of clients. Resolves when those that it has taken are answered. */
  dismissClients(): Promise<void>;
  /** Like `stop`, but without a drain. The cluster is notified only if this slave has stepped down. */
  close(): Promise<void>;
}
