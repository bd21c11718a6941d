/**
 * Heartbeat worker: a thread of its own for heartbeats, so that a slave with a busy main loop is not taken for dead.
 *
 * At each interval the worker reads the shared counters, and sends one datagram. It must never import storage code: a
 * native library that hangs in another thread would block this thread, too. The main loop's liveness is shown by a
 * counter, which rises when the loop iterates or makes progress on long work (`control/watchdog.ts`).
 *
 * Nothing is sent until the worker has both an identity and a target.
 */
import type { Socket } from 'node:dgram';
import { lookup } from 'node:dns';
import { parentPort, workerData } from 'node:worker_threads';

import type { Address } from '../../common/address.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { SlaveId, StoreId } from '../../common/ids.ts';
import { invariant, unreachable } from '../../common/invariant.ts';
import { processorMs } from '../../common/io/clock.ts';
import { residentBytes } from '../../common/io/resources.ts';
import { contentOf, isSignedWith, signed } from '../../common/io/signed-datagram.ts';
import { openUdp } from '../../common/io/udp.ts';
import { noteBusyIn, progressIn } from '../../common/progress.ts';
import { decodeHeartbeatReply, encodeHeartbeat } from '../../common/wire/datagram.ts';
import { LATE_MS, type Usage, Watchdog } from '../control/watchdog.ts';
import { isDocument, NO_WORK, type Work } from '../quarantine/crash-record.ts';
import { CrashMonitor, type WitnessStart } from '../quarantine/io/crash-monitor.ts';
import { noteNow, progressCellsIn, readCounters, timerLateMs } from './heartbeat-counters.ts';

/** The identity under which the slave is registered. */
export interface HeartbeatIdentity {
  readonly clusterId: string;
  readonly slave: SlaveId;
  readonly store: StoreId;
  readonly bootNonce: string;
  /** The key that signs heartbeats and their replies, in hex. */
  readonly key: string;
}

/** The heartbeat timing, derived from the cluster's settings. */
export interface HeartbeatPace {
  readonly heartbeatMs: number;
  /** How often the watchdog looks at the main loop between two heartbeats. */
  readonly looksPerBeat: number;
  /** The most processor time that one turn of the main loop may take. */
  readonly turnMsMax: number;
}

export interface WorkerStart {
  readonly memory: SharedArrayBuffer;
}

export type ToWorker =
  | { readonly kind: 'identity'; readonly identity: HeartbeatIdentity }
  | { readonly kind: 'target'; readonly target: Address }
  | { readonly kind: 'witness'; readonly start: WitnessStart }
  | { readonly kind: 'pace'; readonly pace: HeartbeatPace }
  | { readonly kind: 'unheard'; readonly unheard: readonly SlaveId[] };

/**
 * `unknown`: the coordination server has answered that it does not know this slave. For other heartbeat replies, the
 * worker only writes their arrival time to the shared memory.
 */
export type FromWorker = 'started' | 'unknown';

/** The socket and resolved address for reaching a coordination server. */
interface Destination {
  readonly socket: Socket;
  readonly address: string;
  readonly port: number;
}

/** The maximum number of heartbeats in the socket's send queue. It is small, since old heartbeats are useless. */
const BEATS_WAITING_MAX = 8;

/** How often memory is measured during long work. Between two heartbeats, work can fill a small machine. */
const GLANCE_MS = 20;

const main = parentPort;
invariant(main !== null, 'the heartbeat worker runs beside a main thread');
const { memory } = workerData as WorkerStart; // Made by `startWorker` in heartbeat-thread.ts.

let identity: HeartbeatIdentity | undefined;
let key: Buffer = EMPTY;
let target: Address | undefined;
let unheard: readonly SlaveId[] = [];
let destination: Destination | undefined;
let resolving: Address | undefined;
let sequence = 0;
let looks = 0;
let timer: NodeJS.Timeout | undefined;
let crashMonitor: CrashMonitor | undefined;
let glancing: NodeJS.Timeout | undefined;
let toldSuspect = 0;
const watchdog = new Watchdog();
const cells = progressCellsIn(memory);

main.on('message', (message: ToWorker) => {
  switch (message.kind) {
    case 'identity':
      identity = message.identity;
      key = Buffer.from(identity.key, 'hex');
      beat(); // A slave that has just registered should be heard at once.
      break;
    case 'target':
      target = message.target;
      resolving = undefined;
      destination?.socket.close();
      destination = undefined;
      beat();
      break;
    case 'witness':
      crashMonitor = new CrashMonitor(message.start);
      break;
    case 'pace':
      keep(message.pace);
      break;
    case 'unheard':
      unheard = message.unheard;
      break;
    default:
      unreachable(message);
  }
});

main.postMessage('started' satisfies FromWorker);

function keep({ heartbeatMs, looksPerBeat, turnMsMax }: HeartbeatPace): void {
  watchdog.turnMsMax = turnMsMax;
  clearInterval(timer);
  timer = setInterval(look, heartbeatMs / looksPerBeat, looksPerBeat, heartbeatMs / looksPerBeat);
}

/**
 * Runs the watchdog, and sends a heartbeat when due, or at once if the main loop has become busy.
 */
function look(looksPerBeat: number, intervalMs: number): void {
  const before = watchdog.verdict;
  const { command, ...progress } = progressIn(cells);
  const work = crashMonitor?.workDuring(command) ?? command;
  watchdog.look({ atMs: performance.now(), lateMs: timerLateMs(memory), usage, work, ...progress });
  const { isBusy } = watchdog.verdict;
  if (isBusy) noteNow(memory, 'busyAt');
  // The first look after the whole process has stood still may find the loop late and working, too.
  if (isBusy && before.isBusy) noteBusyIn(cells, intervalMs);
  looks += 1;
  clearTimeout(glancing);
  glance(undefined, looks % looksPerBeat === 0 || (isBusy && !before.isBusy));
}

/** Looks at the memory, again and again while the loop is late, or the same work runs. A new suspect is sent at once. */
function glance(last: Work | undefined, isBeatDue = false): void {
  const { command } = progressIn(cells);
  const work = crashMonitor?.workDuring(command) ?? command;
  const isLate = timerLateMs(memory) > LATE_MS;
  crashMonitor?.look(work, isLate, watchdog.verdict.suspect);
  if (isBeatDue || suspectCommand() !== toldSuspect) beat();
  if (isLate || (work !== NO_WORK && work === (last ?? work))) glancing = setTimeout(glance, GLANCE_MS, work);
}

/** Other slaves need not hear of a document: each has it, and finds out by itself. */
function suspectCommand(): number {
  const work = crashMonitor?.evidence.work ?? NO_WORK;
  return isDocument(work) ? 0 : work;
}

const usage = (): Usage => ({ processorMs: processorMs(), residentBytes: residentBytes() });

function beat(): void {
  if (identity === undefined || target === undefined) return;
  if (destination === undefined) {
    resolve(target);
    return;
  }
  if (destination.socket.getSendQueueCount() >= BEATS_WAITING_MAX) return;
  sequence += 1;
  const { loopCounter, loopLagMs, commitHung, writingMuch } = readCounters(memory);
  const { steps, isBusy } = watchdog.verdict;
  toldSuspect = suspectCommand();
  const bytes = encodeHeartbeat({
    sequence,
    unheard,
    loopLagMs,
    suspect: toldSuspect,
    isBusy: isBusy || writingMuch,
    loopCounter: loopCounter + steps,
    // A busy loop cannot process commit completions, so commits may only seem hung.
    commitHung: commitHung && !isBusy,
    ...identity,
  });
  // If a datagram cannot be sent, it is lost, and the next one follows soon.
  destination.socket.send(signed(bytes, key), destination.port, destination.address);
}

/** Resolves a name once for each target, not for each heartbeat: the resolver uses the same threads as the disk. */
function resolve(wanted: Address): void {
  if (resolving === wanted) return;
  resolving = wanted;
  lookup(wanted.host, (error, address, family) => {
    if (resolving !== wanted) return; // The target has changed in the meantime.
    resolving = undefined;
    if (error) return; // The next beat asks again.
    destination = { socket: openSocket(address, family), address, port: wanted.port };
    beat();
  });
}

function openSocket(target: string, family: number): Socket {
  const socket = openUdp(family);
  // Bind to loopback, or a loopback-only server would expose this port to other hosts.
  if (target === '::1' || target.startsWith('127.'))
    socket.bind({ address: family === 6 ? target : '127.0.0.1' });
  socket.on('message', (bytes) => {
    const reply = isSignedWith(key, bytes) ? decodeHeartbeatReply(contentOf(bytes)) : undefined;
    // Ignore replies that are invalid, come from another cluster, or are for a heartbeat that was never sent.
    if (reply === undefined || reply.clusterId !== identity?.clusterId || reply.sequence > sequence) return;
    noteNow(memory, 'answeredAt');
    if (reply.verdict === 'register-afresh') main?.postMessage('unknown' satisfies FromWorker);
  });
  socket.on('error', () => {
    if (destination?.socket !== socket) return; // Closed already, because the target has changed.
    destination = undefined;
    socket.close();
  });
  return socket;
}
