/**
 * The worker thread in which `piazza-server` runs its coordination server. It needs its own thread because a long
 * command can block the main thread for seconds, and the cluster's leader must keep working meanwhile.
 */
import { parentPort, workerData } from 'node:worker_threads';

import { openMemoryAccount } from '../../common/memory/io/process-memory.ts';
import { Bug, invariant, unreachable } from '../../common/invariant.ts';
import { collectRegularly } from '../../common/io/garbage.ts';
import type { Ending } from '../../common/io/process.ts';
import { messageOf } from '../../common/util/thrown.ts';
import {
  type CoordinationServer,
  startCoordinationServer,
} from '../../coordination/io/coordination-server.ts';
import { inTime } from '../../coordination/io/timeout.ts';
import { argsOf, replyTextOf } from '../../gateway/io/leader-requests.ts';
import type { OwnStats } from '../../gateway/io/port.ts';
import type { Refused } from '../../redis/acl/acl-log.ts';
import { logOf } from './log-file.ts';
import { withQuietStart } from './quiet-start.ts';
import type { Call, FromThread, SharedTuning, ThreadData, ToThread } from './thread-messages.ts';
import { watchLateness } from '../../common/clocks/io/thread-lateness.ts';

/**
 * How often changed `ClusterFacts` are sent to the main thread. A delay affects only INFO, and how long a client waits
 * for an error.
 */
const FACTS_EVERY_MS = 250;

/**
 * How long a metrics scrape waits for the main thread. If that thread is blocked for longer, its metrics are omitted.
 */
const MEASURE_MS_MAX = 2_000;

const { config, beside } = workerData as ThreadData; // Passed in by `coordination-thread.ts`.
const tell = (message: FromThread): void => parentPort?.postMessage(message);

function fail(line: string): never {
  tell({ kind: 'failed', line });
  // In a worker this ends only the thread.
  process.exit(1);
}

const ending: Ending = { end: fail, fail, restart: fail };

/**
 * The pending request for the main thread's metrics. Concurrent scrapes can share it, since the metrics are read only
 * when the main thread replies.
 */
let measuring: Promise<OwnStats | undefined> | undefined;
let onMeasured: (stats: OwnStats | undefined) => void = () => undefined;

function statsBeside(): Promise<OwnStats | undefined> {
  measuring ??= new Promise((resolve) => {
    onMeasured = resolve;
    tell({ kind: 'measure' });
  });
  return inTime(measuring, MEASURE_MS_MAX);
}

/** The machine's port for clients, once it is open. */
let clientPort: number | undefined;
const portBeside = (): number | undefined => clientPort;

/** The maximum number of ACL LOG entries queued for a busy main thread. Further entries are dropped. */
const UNNOTED_MAX = 1_000;
let unnoted = 0;

function note(entry: Refused): void {
  if (unnoted >= UNNOTED_MAX) return;
  unnoted += 1;
  tell({ kind: 'refused', entry });
}

async function replyOf(
  server: CoordinationServer,
  call: Exclude<Call, { kind: 'settings' }>,
): Promise<string | undefined> {
  const { frontEnd, others } = server;
  switch (call.kind) {
    case 'request':
      return replyTextOf(await frontEnd.admin(argsOf(call.words), call.by));
    case 'users':
      return frontEnd.changeUsers(call.request, call.by);
    case 'users-step':
      await frontEnd.noteUsers(call.step);
      return undefined;
    case 'rewrite-step':
      await frontEnd.noteRewrite(call.step);
      return undefined;
    case 'listening':
      clientPort = call.port;
      return undefined;
    case 'others':
      return String(others[call.question]);
    case 'saving':
      others.announceSaving(call.isSaving);
      return undefined;
    case 'measured':
      measuring = undefined;
      onMeasured(call.stats);
      return undefined;
    case 'noted':
      unnoted -= 1;
      return undefined;
    case 'stop':
      await server.stop(call.why, (work) => work);
      return undefined;
    default:
      return unreachable(call);
  }
}

function follow(
  { frontEnd }: CoordinationServer,
  { logLevel, replicasToWrite }: SharedTuning,
  number: number,
): void {
  if (log.threshold !== undefined) log.threshold.level = logLevel;
  frontEnd.noteReplicasToWrite(replicasToWrite);
  tell({ kind: 'answer', number, text: undefined });
}

function serve(server: CoordinationServer): void {
  invariant(parentPort !== null, 'it runs as a worker');
  const { ports, frontEnd } = server;
  parentPort.on('message', ({ number, call }: ToThread) => {
    if (call.kind === 'settings') return follow(server, call.tuning, number);
    void replyOf(server, call).then((text) => tell({ kind: 'answer', number, text }));
  });
  const { facts, users, dump, redisVersion } = frontEnd;
  tell({ kind: 'started', ports, facts, users, dump, redisVersion });
  let told = '';
  setInterval(() => {
    const { facts } = frontEnd;
    const text = JSON.stringify(facts);
    if (text !== told) tell({ kind: 'facts', facts });
    told = text;
  }, FACTS_EVERY_MS);
}

openMemoryAccount(config.memoryLimitBytes);
watchLateness();
collectRegularly();
const log = config.coordination.length <= 1 ? withQuietStart(logOf(config)) : logOf(config);
void startCoordinationServer(config, {
  log,
  ending,
  beside,
  portBeside,
  statsBeside,
  accessLogBeside: { note },
})
  .then(serve)
  .catch((error: unknown) => {
    if (error instanceof Bug) throw error;
    fail(messageOf(error));
  });
