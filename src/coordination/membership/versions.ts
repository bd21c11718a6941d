/**
 * Versions side by side: which programs may be in one cluster.
 *
 * During an upgrade there are two versions, and each server understands all others. A third version would cut the cluster in
 * two halves that take each other for dead. So it is refused at the door. A refused slave keeps its data, serves clients as
 * long as its leases hold, and goes on asking. When an upgrade is finished, the earlier version is refused, too.
 */
import { featureVersionOf } from '../../common/feature-version.ts';
import type { Registration } from '../../common/message/control.ts';
import { haveCommon, PROTOCOL } from '../../common/wire/protocol.ts';
import type { State } from '../state.ts';

/** The refusal for a server that does not know the cluster's feature version (`upgrade.ts`). */
export const TOO_OLD =
  'is too old for this cluster, whose upgrade is finished: start it with the version of the other servers';

/** Why the program of a slave cannot be part of this cluster; undefined if it can. */
export function strangenessOf(state: State, { slave, program }: Registration): string | undefined {
  const age = program === undefined ? 'an earlier version' : `version ${program.version}`;
  const own = `${slave} (${age})`;
  if (featureVersionOf(program) < state.level) return `${own} ${TOO_OLD}`;
  if (program === undefined) return undefined;
  const { protocol } = program;
  const others = [...state.sessions.values()].flatMap((session) =>
    session.slave === slave || session.link === undefined || session.program === undefined
      ? []
      : [{ name: session.slave, protocol: session.program.protocol }],
  );
  const other = [{ name: 'the coordination server', protocol: PROTOCOL }, ...others].find(
    (one) => !haveCommon(one.protocol, protocol),
  );
  if (other === undefined) return undefined;
  const [older, newer] = protocol < other.protocol ? [own, other.name] : [other.name, own];
  return `${older} is too old for ${newer}: upgrade all servers to the version in between first`;
}
