/**
 * The main thread's side of the worker thread that sends heartbeats. It tells the worker this slave's identity, the
 * target server, and which peers are silent ("unheard"). The worker reports "unknown" if that server does not know us.
 *
 *     main loop ── timer: turn ──► [shared counters] ◄── reads ── worker ── UDP ──► coordination server
 *         └────── identity, target, unheard ──────────────────────►  │
 *         ◄────── "unknown" ─────────────────────────────────────────┘
 *
 * A timer on the main loop increments a counter once per heartbeat. So an idle loop counts as alive, and a stuck loop
 * is noticed. The timer also measures event-loop lag, and drives the slave's other checks of this frequency, because
 * waking an idle process costs more than those checks do.
 */
import { Worker } from 'node:worker_threads';

import type { Address } from '../../common/address.ts';
import type { SlaveId } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { startPrompt } from '../../common/io/priority.ts';
import { noteProgressIn, noteTurn } from '../../common/progress.ts';
import { isDatagramText } from '../../common/wire/datagram.ts';
import type { WitnessStart } from '../quarantine/io/crash-monitor.ts';
import {
  countersIn,
  type HeartbeatCounters,
  newCounterMemory,
  progressCellsIn,
} from './heartbeat-counters.ts';
import type {
  FromWorker,
  HeartbeatIdentity,
  HeartbeatPace,
  ToWorker,
  WorkerStart,
} from './heartbeat-worker.ts';

export type { HeartbeatCounters } from './heartbeat-counters.ts';
export type { HeartbeatIdentity, HeartbeatPace } from './heartbeat-worker.ts';

export interface HeartbeatThreadOptions {
  readonly pace: HeartbeatPace;
  /** Called once for each heartbeat, by the main loop's timer. */
  readonly onTurn: () => void;
  /** The server that gets our heartbeats does not know this slave, which should register again. */
  readonly onUnknown: () => void;
  /** The worker has ended although nobody stopped it. From now on this slave sends no heartbeats. */
  readonly onFailure: (error: Error) => void;
}

export interface HeartbeatThread {
  /** The values for the next heartbeats. The sender itself updates the loop counter and the lag. */
  readonly counters: HeartbeatCounters;
  /** Resolves when the worker runs, which on a busy machine may take longer than a failure timeout. */
  readonly started: Promise<void>;
  /** Sets the sender's identity. Nothing is sent until both this and `retarget` have been called. */
  identify(identity: HeartbeatIdentity): void;
  setPace(pace: HeartbeatPace): void;
  /** From now on, the worker also looks for the work that is to blame if the process dies. */
  witness(start: WitnessStart): void;
  /** Sets the coordination server that gets the heartbeats. */
  retarget(target: Address): void;
  /** The peers that have not answered for a failure timeout. Heartbeats name as many of them as fit. */
  setUnheard(unheard: readonly SlaveId[]): void;
  stop(): Promise<void>;
}

export function startHeartbeats(options: HeartbeatThreadOptions): HeartbeatThread {
  const { onTurn, onUnknown, onFailure } = options;
  const memory = newCounterMemory();
  const counters = countersIn(memory);
  noteProgressIn(progressCellsIn(memory));
  const worker = startWorker({ memory });
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  let told: readonly SlaveId[] = [];

  const started = new Promise<void>((resolve) => {
    worker.on('message', (message: FromWorker) => {
      if (message === 'started') resolve();
      else if (!isStopped) onUnknown();
    });
  });
  worker.on('error', (error) => {
    if (!isStopped) onFailure(error instanceof Error ? error : new Error(String(error)));
  });

  const tell = (message: ToWorker): void => {
    worker.postMessage(message);
  };
  const setPace = (pace: HeartbeatPace): void => {
    invariant(pace.heartbeatMs > 0, 'heartbeats have an interval');
    clearInterval(timer);
    timer = startTurning(counters, pace, onTurn);
    tell({ kind: 'pace', pace });
  };
  setPace(options.pace);
  return {
    counters,
    started,
    setPace,
    witness: (start) => {
      tell({ kind: 'witness', start });
    },
    identify: (identity) => {
      for (const text of [identity.clusterId, identity.bootNonce]) {
        invariant(isDatagramText(text), () => `no heartbeat can carry this name: "${text}"`);
      }
      tell({ kind: 'identity', identity });
    },
    retarget: (target) => {
      tell({ kind: 'target', target });
    },
    setUnheard: (unheard) => {
      // Usually no peer is unheard, and the worker need not be woken.
      if (unheard.length === 0 && told.length === 0) return;
      told = unheard;
      tell({ kind: 'unheard', unheard });
    },
    stop: async () => {
      isStopped = true;
      clearInterval(timer);
      await worker.terminate();
    },
  };
}

/** Loads the worker from the built file beside this one, because a worker thread reads no TypeScript. */
const startWorker = (workerData: WorkerStart): Worker =>
  startPrompt(
    () => new Worker(new URL('./heartbeat-worker.js', import.meta.url), { name: 'heartbeat', workerData }),
  );

function startTurning(counters: HeartbeatCounters, pace: HeartbeatPace, onTurn: () => void): NodeJS.Timeout {
  const intervalMs = pace.heartbeatMs / pace.looksPerBeat;
  let due = performance.now() + intervalMs;
  let looks = 0;
  let lagMs = 0;
  counters.expectTimer(intervalMs);
  return setInterval(() => {
    const now = performance.now();
    counters.turn();
    noteTurn();
    counters.expectTimer(intervalMs);
    lagMs = Math.max(lagMs, now - due);
    due = now + intervalMs;
    looks += 1;
    if (looks % pace.looksPerBeat > 0) return;
    counters.setLoopLagMs(lagMs);
    lagMs = 0;
    onTurn();
  }, intervalMs);
}
