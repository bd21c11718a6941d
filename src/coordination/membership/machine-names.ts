/**
 * Gives the slaves of one machine the same machine name, although they advertise different hosts (protocol Z7).
 *
 * Neither sign of a common machine is enough alone: machines behind NAT share a source address, and containers, which
 * have networks of their own, share a kernel.
 */
import { machineOf } from '../../common/failure-domains.ts';
import type { SlaveRecord } from '../../common/view.ts';
import type { State } from '../state.ts';
import type { HeardRegistration } from './newcomers.ts';

export const originOf = ({ source, kernelBoot }: HeardRegistration): string | undefined =>
  source === undefined || kernelBoot === '' ? undefined : `${kernelBoot} ${source}`;

/** The field of a registering slave's record. It is left out if the machine is named by the slave's own host. */
export function machineNameOf(
  { view, sessions }: State,
  message: HeardRegistration,
): Pick<SlaveRecord, 'machine'> {
  const { slave, host, boot, isSameKernelBoot } = message;
  const origin = originOf(message);
  const neighbour = [...sessions.values()].find(
    (one) => one.slave !== slave && origin !== undefined && one.origin === origin,
  );
  const known = view.slaves.get(slave);
  // The first slave of a machine to reach a new leader has no neighbour there yet.
  const hasStayed = known?.host === host && (isSameKernelBoot || known.boot.nonce === boot.nonce);
  const named = (neighbour && view.slaves.get(neighbour.slave)) ?? (hasStayed ? known : undefined);
  const machine = named && machineOf(named);
  return machine === undefined || machine === machineOf({ host }) ? {} : { machine };
}
