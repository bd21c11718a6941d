/** The master and the replicas that a gateway reports when it acts as one Redis. */
import type { View } from '../../common/view.ts';
import type { Standalone } from '../../redis/session/standalone.ts';

/** The machines of `piazza-server`, where the slaves' ports are the client ports. */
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
