/**
 * What INFO reports about any process that serves clients, such as its memory, processor time and clients. It is only
 * computed when asked for.
 */
import { randomBytes } from 'node:crypto';
import { arch, release, totalmem, type } from 'node:os';
import { getHeapStatistics } from 'node:v8';

import type { ProcessFacts, Traffic } from '../info/info.ts';
import { now, wallNow } from '../../../common/io/clock.ts';
import { residentBytes } from '../../../common/io/resources.ts';
import type { RespServer } from '../../protocol/io/server.ts';

/** The shortest time over which rates are computed. Until then the last ones are reported again. */
const RATE_MS_MIN = 1_000;

type Clients = Pick<
  RespServer,
  'port' | 'sockets' | 'connectionsMax' | 'accepted' | 'rejected' | 'traffic' | 'dismissals'
>;

/** Before the server listens. */
const NO_CLIENTS = {
  port: 0,
  sockets: '',
  connectionsMax: 0,
  accepted: 0,
  rejected: 0,
  dismissals: { evicted: 0, overLimit: 0 },
  traffic: { read: 0, written: 0 },
};

/** What is counted since the start, or in each second. */
interface Counts extends Traffic {
  readonly commands: number;
}

const NONE: Counts = { commands: 0, read: 0, written: 0 };

export class ProcessInfo {
  readonly #known: Pick<ProcessFacts, 'version' | 'role' | 'system' | 'runId'>;
  readonly #startedAt = now();
  /** The rates are counted from this moment, and from these counts. */
  #since = { at: now(), counts: NONE };
  #perSecond = NONE;

  constructor(known: Pick<ProcessFacts, 'version' | 'role'>) {
    const system = `${type()} ${release()} ${arch()}`;
    this.#known = { ...known, system, runId: randomBytes(20).toString('hex') };
  }

  facts(server: Clients | undefined, commandsProcessed: number): ProcessFacts {
    const { port, sockets, connectionsMax, accepted, rejected, traffic, dismissals } = server ?? NO_CLIENTS;
    const { used_heap_size: heapUsed, external_memory: external } = getHeapStatistics();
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
      connectionsReceived: accepted,
      connectionsRejected: rejected,
      commandsProcessed,
      commandsPerSecond: Math.round(commands),
      traffic: { ...traffic },
      trafficPerSecond,
      memory: {
        used: heapUsed + external,
        resident: rss,
        peak: process.resourceUsage().maxRSS * 1_024,
        ofMachine: totalmem(),
      },
      processor: { user: user / 1e6, system: system / 1e6 },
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
