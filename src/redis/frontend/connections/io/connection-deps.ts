/** What a connection (`connection.ts`) gets from its server. */
import type { PortThrottle } from '../../../../common/io/throttle/throttle.ts';
import type { Latencies } from '../../../../common/latencies.ts';
import type { Limited } from '../../../resp/client-limits.ts';
import type { Holder, ClientMemory } from '../client-memory.ts';
import type { Departures } from '../departures.ts';
import type { InputClock } from '../input-end.ts';
import type { SegmentPool } from '../../../resp/writer.ts';
import type { ClientGuard } from './client-guard.ts';
import type { Handler } from './handler.ts';
import type { LargeCommands } from './large-commands.ts';
import type { InFlight, ConnectionLimits, Traffic, TickEnd } from './shared.ts';

export interface ConnectionDeps<Connection extends Holder & Limited> {
  readonly limits: ConnectionLimits;
  readonly handler: Handler<Connection>;
  readonly pool: SegmentPool;
  readonly turn: TickEnd;
  readonly clock: InputClock;
  readonly departures: Departures;
  /** Called before input is handled. It may close the connection. */
  beforeInput(): void;
  /** Throttles the commands of clients that have not logged in. */
  readonly throttle: PortThrottle;
  readonly inFlight: InFlight;
  readonly large: LargeCommands;
  /** Notes how long commands took that were not answered at once. */
  readonly latencies: Latencies | undefined;
  readonly traffic: Traffic;
  readonly clientMemory: ClientMemory<Connection>;
  readonly guard: ClientGuard<Connection>;
  /** Disconnects a misbehaving client. `why` is a human-readable reason. */
  readonly cut: (connection: Connection, why: string) => void;
  readonly closed: (connection: Connection) => void;
}
