/**
 * Decides which Piazza versions may run together in one cluster.
 *
 * During an upgrade, two consecutive versions run side by side and understand each other. A third version could split
 * the cluster into groups that consider each other dead, so its slaves are refused when they register. A refused slave
 * keeps its data, serves clients while its leases last, and keeps retrying. Once the upgrade is finished, the older
 * version is refused too.
 */
import { featureVersionOf } from '../../common/feature-version.ts';
import type { Registration } from '../../common/message/control.ts';
import { haveCommon, PROTOCOL } from '../../common/wire/protocol.ts';
import type { State } from '../state.ts';

/** The refusal for a server that does not know the cluster's feature version (`upgrade.ts`). */
export const TOO_OLD =
  'is too old for this cluster, whose upgrade is finished: start it with the version of the other servers';

/** Why a slave's version is incompatible with this cluster, or undefined if it is compatible. */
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
