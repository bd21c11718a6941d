/**
 * Fences a source server (makes it refuse writes) by raising `min-replicas-to-write`. Also verifies and restores that
 * setting.
 */
import { formatAddress } from '../../common/address.ts';
import { isList } from '../../common/reply.ts';
import type { World } from '../context.ts';
import { PiazzaError } from '../../client/errors.ts';
import { moveError } from '../move-error.ts';
import { type Endpoint, RemoteServer } from '../remote/server.ts';
import type { Spool } from '../spool/spool.ts';
import type { FenceRecord } from '../spool/records.ts';

export const MIN_REPLICAS = 'min-replicas-to-write';
/** If this setting is 0, `min-replicas-to-write` has no effect. */
const MAX_LAG = 'min-replicas-max-lag';
export const FENCED = { minReplicas: 1_000, maxLag: 10 };

/**
 * Lifting a fence is retried: the connection may have broken during the cut-over, or the source may be busy with a
 * script.
 */
const LIFT_TRIES_MAX = 4;
const LIFT_PAUSE_MS = 500;

export interface FenceDeps {
  /** Supplies the credentials. */
  readonly endpoint: Endpoint;
  readonly spool: Pick<Spool, 'record' | 'update'>;
  readonly world: Pick<World, 'sleep'>;
  readonly say: (line: string) => void;
}

/**
 * Restores the sources' original settings, which are recorded in the migration's directory (the spool). Reuses the
 * `open` connections. A setting that cannot be restored stays recorded, and is reported.
 */
export async function liftFences(deps: FenceDeps, open: readonly RemoteServer[] = []): Promise<void> {
  const { spool, say } = deps;
  const lift = async (own: FenceRecord): Promise<readonly FenceRecord[]> => {
    const known = open.find(({ name }) => name === formatAddress(own));
    try {
      await putBack(own, known, deps);
      return [];
    } catch (error) {
      if (!(error instanceof PiazzaError)) throw error;
      say(
        `${formatAddress(own)} may still refuse writes (${error.message}); to lift that: ${liftingOf(own)}`,
      );
      return [own];
    }
  };
  const { fences } = spool.record;
  if (fences.length === 0) return;
  const left = (await Promise.all(fences.map(lift))).flat();
  await spool.update({ fences: left }).catch((error: unknown) => {
    if (!(error instanceof PiazzaError)) throw error;
    say(error.message);
  });
}

async function putBack(
  own: FenceRecord,
  known: RemoteServer | undefined,
  { endpoint, world }: FenceDeps,
): Promise<void> {
  // A signal that never aborts: an interrupt must not stop this.
  const { signal } = new AbortController();
  for (let tries = 1, server = known; ; tries += 1, server = undefined) {
    try {
      server ??= await RemoteServer.open({ ...endpoint, host: own.host, port: own.port }, { signal });
      await change(server, own, own);
      if ((await settingsOf(server))?.minReplicas === own.minReplicas) return;
      throw moveError('it refuses CONFIG');
    } catch (error) {
      if (tries >= LIFT_TRIES_MAX || !(error instanceof PiazzaError)) throw error;
      await world.sleep((tries - 1) * LIFT_PAUSE_MS, signal);
    } finally {
      if (server !== known) server?.close();
    }
  }
}

/** Whether all fenced masters still refuse writes. `endpoint` supplies the credentials. */
export async function areFenced(
  fences: readonly FenceRecord[],
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<boolean> {
  const isFenced = async ({ host, port }: FenceRecord): Promise<boolean> => {
    const server = await RemoteServer.open({ ...endpoint, host, port }, { signal });
    return refusesWrites(server).finally(() => server.close());
  };
  const ofMasters = fences.filter(({ isReplica }) => isReplica !== true);
  return !(await Promise.all(ofMasters.map(isFenced))).includes(false);
}

/** The command with which an operator can lift the fence. */
export const liftingOf = ({ host, port, minReplicas }: FenceRecord): string =>
  `redis-cli -h ${host} -p ${port} CONFIG SET ${MIN_REPLICAS} ${minReplicas}`;

/** Ignores error replies: the caller checks the result. Redis 6.2 takes only one setting per CONFIG SET. */
export async function change(server: RemoteServer, own: FenceRecord, to: typeof FENCED): Promise<void> {
  const set = (name: string, value: number) => server.ask(['CONFIG', 'SET', name, `${value}`]);
  await Promise.all([own.maxLag === 0 && set(MAX_LAG, to.maxLag), set(MIN_REPLICAS, to.minReplicas)]);
}

/** The server's `min-replicas` settings, or undefined if it does not reveal them. */
export async function settingsOf(server: RemoteServer): Promise<FenceRecord | undefined> {
  const get = async (name: string): Promise<number> => {
    const reply = await server.ask(['CONFIG', 'GET', name]);
    const [, value] = isList(reply) ? reply : [];
    return value instanceof Buffer ? Number.parseInt(value.toString(), 10) : NaN;
  };
  const [minReplicas, maxLag] = await Promise.all([get(MIN_REPLICAS), get(MAX_LAG)]);
  const { host, port } = server.endpoint;
  return minReplicas >= 0 && maxLag >= 0 ? { host, port, minReplicas, maxLag } : undefined;
}

export async function refusesWrites(server: RemoteServer): Promise<boolean> {
  const [info, settings] = await Promise.all([server.info('replication'), settingsOf(server)]);
  return (
    info.get('role') === 'master' &&
    info.has('min_slaves_good_slaves') &&
    settings?.minReplicas === FENCED.minReplicas
  );
}
