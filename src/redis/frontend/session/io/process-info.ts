/**
 * What INFO reports about any process that serves clients, such as its memory, processor time and clients. It is only
 * computed when asked for.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { arch, release, totalmem, type } from 'node:os';
import { getHeapStatistics } from 'node:v8';

import type { ProcessFacts, ProcessorTimes, Traffic } from '../../info/info.ts';
import { now, wallNow } from '../../../../common/io/clock.ts';
import { residentBytes } from '../../../../common/io/resources.ts';
import type { RespServer } from '../../connections/io/server.ts';

/** The minimum interval over which rates are computed. Within it, the previous rates are reported again. */
const RATE_MS_MIN = 1_000;

type Clients = Pick<
  RespServer,
  'port' | 'sockets' | 'connectionsMax' | 'accepted' | 'rejected' | 'traffic' | 'dismissals'
>;

/** The values to report before the server listens. */
const NO_CLIENTS = {
  port: 0,
  sockets: '',
  connectionsMax: 0,
  accepted: 0,
  rejected: 0,
  dismissals: { evicted: 0, overLimit: 0, overInputLimit: 0 },
  traffic: { read: 0, reads: 0, written: 0 },
};

/** The part of the connection and traffic counts that is due to other servers rather than clients. */
export type ServersShare = Record<'accepted' | 'reads' | keyof Traffic, number>;

const NO_SHARE: ServersShare = { accepted: 0, read: 0, reads: 0, written: 0 };

/** Commands and traffic, either as totals since startup or as rates per second. */
interface Counts extends Traffic {
  readonly commands: number;
}

const NONE: Counts = { commands: 0, read: 0, written: 0 };

export class ProcessInfo {
  readonly #known: Pick<ProcessFacts, 'version' | 'role' | 'system' | 'runId'>;
  readonly #startedAt = now();
  readonly #usedAtStart = heapStats().used;
  /** The rates are counted from this moment, and from these counts. */
  #since = { at: now(), counts: NONE };
  #perSecond = NONE;

  constructor(known: Pick<ProcessFacts, 'version' | 'role'>) {
    const system = `${type()} ${release()} ${arch()}`;
    this.#known = { ...known, system, runId: randomBytes(20).toString('hex') };
  }

  /** `leftOut` is the share of other servers, which is subtracted from connections and traffic. */
  facts(server: Clients | undefined, commandsProcessed: number, leftOut = NO_SHARE): ProcessFacts {
    const {
      port,
      sockets,
      connectionsMax,
      accepted,
      rejected,
      traffic: all,
      dismissals,
    } = server ?? NO_CLIENTS;
    const traffic = { read: all.read - leftOut.read, written: all.written - leftOut.written };
    const rss = residentBytes();
    const { user, system } = process.cpuUsage();
    const { commands, ...trafficPerSecond } = this.#ratesOf({ commands: commandsProcessed, ...traffic });
    return {
      ...this.#known,
      pid: process.pid,
      executable: process.argv[1] ?? process.execPath,
      dismissals,
      port,
      wallMs: wallNow(),
      uptimeMs: now() - this.#startedAt,
      sockets,
      clientsMax: connectionsMax,
      connectionsReceived: accepted - leftOut.accepted,
      connectionsRejected: rejected,
      commandsProcessed,
      commandsPerSecond: Math.round(commands),
      traffic,
      trafficPerSecond,
      reads: all.reads - leftOut.reads,
      memory: {
        ...heapStats(),
        atStart: this.#usedAtStart,
        resident: rss,
        peak: process.resourceUsage().maxRSS * 1_024,
        ofMachine: totalmem(),
      },
      processor: { user: user / 1e6, system: system / 1e6 },
      mainThread: timesIn('/proc/thread-self/stat', OWN_TIMES),
      children: timesIn('/proc/self/stat', CHILDREN_TIMES),
      activeMs: performance.eventLoopUtilization().active,
    };
  }

  /** The mean rates since they were last computed. */
  #ratesOf(counts: Counts): Counts {
    const { at, counts: before } = this.#since;
    const seconds = (now() - at) / 1_000;
    if (seconds * 1_000 < RATE_MS_MIN) return this.#perSecond;
    this.#perSecond = {
      commands: (counts.commands - before.commands) / seconds,
      read: (counts.read - before.read) / seconds,
      written: (counts.written - before.written) / seconds,
    };
    this.#since = { at: now(), counts };
    return this.#perSecond;
  }
}

function heapStats(): Pick<ProcessFacts['memory'], 'used' | 'taken' | 'takenResident'> {
  const heap = getHeapStatistics();
  const buffers = heap.external_memory;
  return {
    used: heap.used_heap_size + buffers,
    taken: heap.total_heap_size + buffers,
    takenResident: heap.total_physical_size + buffers,
  };
}

/**
 * The indexes of `utime` and `cutime` among the fields after the process name (proc_pid_stat(5)). Each is followed by
 * the matching system time.
 */
const OWN_TIMES = 11;
const CHILDREN_TIMES = 13;

const TICKS_A_SECOND = 100;

function timesIn(file: string, at: number): ProcessorTimes | undefined {
  try {
    const line = readFileSync(file, 'latin1');
    const [user, system] = line
      .slice(line.lastIndexOf(')') + 2)
      .split(' ')
      .slice(at);
    return { user: Number(user) / TICKS_A_SECOND, system: Number(system) / TICKS_A_SECOND };
  } catch {
    // Only Linux has this file. Elsewhere INFO omits the fields.
    return undefined;
  }
}
