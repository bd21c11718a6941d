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
  /** Its entry in the list of coordination servers, if there is a list. */
  readonly home?: Address | undefined;
}

/** What the saving of dumps needs of a slave. */
export interface ForDumps {
  readonly storeId: string;
  /** A count that grows with every change of the cluster's data (`change-count.ts`). */
  changes(): number;
  /** Holds back the writes of clients. Returns how to let them go on. */
  pauseWrites(): () => void;
}

export interface RunningSlave extends Running {
  /** Its port for clients. */
  readonly port: number;
  /** Resolves when it knows who owns the partitions. */
  readonly served: Promise<void>;
  /** For what only `piazza-server` offers them. */
  readonly clients: Pick<Dispatcher<never>, 'settings' | 'accounts' | 'dataset'> & {
    readonly server: RespServer;
    readonly forDumps: ForDumps;
    /** Redis' `proto-max-bulk-len`, for strings that grow here. */
    readonly limitStrings: (bytesMax: number) => void;
  };
  readonly figures: OwnFigures | undefined;
  /** Tells the leader at once that no probe may count on this slave any more. */
  announceStop(): void;
  /** Asks that its partitions go on without it. It keeps its data, and serves clients meanwhile. */
  stepDown(): void;
  readonly hasSteppedDown: boolean;
  /** Takes no more commands of clients. Resolves when those that it has taken are answered. */
  dismissClients(): Promise<void>;
  /** Stops like `stop`, but hands nothing over. The cluster is told only if it has stepped down. */
  close(): Promise<void>;
}
