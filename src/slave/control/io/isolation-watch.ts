/** Closes client connections once this slave is isolated for a failure timeout (P6), as detected by `isolation.ts`. */
import { now } from '../../../common/io/clock.ts';
import type { Log } from '../../../common/io/log.ts';
import type { Instant } from '../../../common/time.ts';
import type { State } from '../../state.ts';
import { type Connectivity, look } from '../isolation.ts';
import { hasOthers, holdsAnyLease } from '../registration.ts';

interface Watched {
  readonly state: State;
  readonly log: Log;
  readonly heartbeatSender: { readonly answeredAt: Instant };
  readonly peers: { readonly heardAt: Instant; ask(): void };
  readonly clients: { sendAway(): void };
}

export class IsolationWatch {
  readonly #watched: Watched;
  readonly #connectivity: Connectivity = { lookedAt: now(), askedAt: undefined };
  #isSentAway = false;
  /** Whether the cluster has other slaves, but neither they nor the coordination server answer. */
  isAlone = false;

  constructor(watched: Watched) {
    this.#watched = watched;
  }

  /** To be called with each heartbeat. */
  look(failureTimeoutMs: number): void {
    const { state, log, heartbeatSender, peers, clients } = this.#watched;
    const signs = {
      now: now(),
      answeredAt: heartbeatSender.answeredAt,
      heardAt: peers.heardAt,
      failureTimeoutMs,
    };
    const found = look(this.#connectivity, signs);
    if (found === 'ask') peers.ask();
    this.isAlone = found === 'alone' && hasOthers(state);
    const isOfNoUse = this.isAlone && !holdsAnyLease(state, now());
    if (isOfNoUse === this.#isSentAway) return;
    this.#isSentAway = isOfNoUse;
    if (!isOfNoUse) return log.info('the rest of the cluster can be reached again');
    log.warn('neither other slaves nor a coordination server can be reached: closing all client connections');
    clients.sendAway();
  }
}
