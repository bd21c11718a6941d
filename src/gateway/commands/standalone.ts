/** The master and the replicas that a gateway reports when it poses as a standalone Redis. */
import type { View } from '../../common/view.ts';
import type { Standalone } from '../../redis/frontend/session/standalone.ts';

/** The addresses of master and replicas in a `piazza-server` cluster, where clients connect to the slaves' ports. */
export function machinesIn(view: View | undefined): Standalone {
  const [owner, ...followers] = (view?.configurations[0]?.members ?? []).map(({ slave }) =>
    view?.slaves.get(slave),
  );
  const replicas = followers.flatMap((follower) =>
    follower === undefined || follower.stage === 'dead'
      ? []
      : [{ host: follower.host, port: follower.readPort ?? follower.port }],
  );
  return { master: owner, replicas };
}

export const NO_MACHINES: Standalone = { master: undefined, replicas: [] };

export const RING: Standalone = { ...NO_MACHINES, isRing: true };
