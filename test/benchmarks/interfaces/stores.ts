/** The stores whose interfaces are timed. */
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { removeAll, startPiazzaServers, untilHealthy } from '../../support/processes/piazza-servers.ts';
import type { Program } from '../../support/processes/program.ts';
import { redis8, startServer } from '../../support/processes/real-redis.ts';
import { toolOutput } from '../../support/processes/tools.ts';
import type { Servers } from '../commands/side.ts';
import { giveEqualPriority } from '../equal-priority.ts';

export const WORK_MS_MAX = 3_600_000;

export interface Piazza extends Servers {
  readonly httpPort: number;
  readonly ring?: ClusterProcesses;
  kill(): Promise<unknown>;
  /** Resolves when the cluster is healthy. */
  start(): Promise<void>;
}

const pidsOf = (programs: readonly Program[]): readonly number[] =>
  programs.filter(({ isOver }) => !isOver).map(({ pid }) => pid);

async function startMachines(count: number): Promise<Piazza> {
  const servers = await startPiazzaServers(count);
  const [{ host, port, httpPort }] = servers;
  return {
    host,
    port,
    httpPort,
    get pids() {
      return pidsOf(servers.map(({ program }) => program));
    },
    kill: () => Promise.all(servers.map((server) => server.kill())),
    start: () => Promise.all(servers.map((server) => server.start())).then(() => untilHealthy(servers)),
    end: () => removeAll(servers),
  };
}

async function startRing(): Promise<Piazza> {
  const ring = await ClusterProcesses.start({ slaves: 3 });
  return {
    ...ring.ports,
    host: HOST,
    ring,
    get pids() {
      return pidsOf([ring.coordination, ...ring.ids.map((id) => ring.slave(id))]);
    },
    kill: () => ring.killAll(),
    start: () => ring.startAll(),
    end: () => ring.end(),
  };
}

export const SHAPES: Record<string, () => Promise<Piazza>> = {
  server: () => startMachines(1),
  machines: () => startMachines(3),
  ring: startRing,
};

/** An empty Redis 8, which keeps nothing on disk. */
export async function startPeer(): Promise<Servers> {
  const { program } = redis8();
  if (program === undefined) throw new Error('this needs Redis 8, on the PATH or in REDIS_8_SERVER');
  const redis = await startServer(
    program,
    '--repl-diskless-sync-delay',
    '0',
    '--enable-debug-command',
    'yes',
  );
  giveEqualPriority(redis.pid);
  return { host: HOST, port: redis.port, pids: [redis.pid], end: () => redis.stop() };
}

export const addressOf = ({ host, port }: Servers): string => `${host}:${port}`;

export const redisCli = ({ host, port }: Servers, args: readonly string[], input?: Buffer): Promise<string> =>
  toolOutput('redis-cli', ['-e', '-h', host, '-p', `${port}`, ...args], { input, withinMs: WORK_MS_MAX });

export const keysAt = async (store: Servers): Promise<number> => Number(await redisCli(store, ['DBSIZE']));
