/**
 * What a simulated slave says when it registers, with the signatures of its store and of its copy of the metadata log.
 */
import type { SlaveId } from '../../src/common/ids.ts';
import type { Voter } from '../../src/common/metadata-log/voter.ts';
import { voterClaim, registrationClaim } from '../../src/common/message/claims.ts';
import type { Registration } from '../../src/common/message/control.ts';
import { registrationOf } from '../../src/slave/control/registration.ts';
import type { State } from '../../src/slave/state.ts';
import type { Directory } from './disk.ts';
import { signedBy } from './signatures.ts';

interface Registering {
  readonly id: SlaveId;
  readonly host: string;
  readonly isSameKernelBoot: boolean;
  readonly nonce: string;
  readonly state: State;
  readonly directory: Directory;
  readonly voter: Voter;
}

export function signedRegistrationOf(slave: Registering, zone: string | undefined): Registration {
  const { clusterId, boots } = slave.directory;
  const unsigned = registrationOf(slave.state, {
    clusterId,
    boot: { count: boots, nonce: slave.nonce },
    kernelBoot: 'k',
    isSameKernelBoot: slave.isSameKernelBoot,
    durability: 'fsync',
    host: slave.host,
    port: 1,
    peerPort: 2,
    readPort: 4,
    pid: 3,
    zone,
    version: 'simulated',
  });
  const { store, durable: mark } = slave.voter;
  const voter = { store, mark, proof: signedBy(store, voterClaim(store, unsigned)).toString('base64') };
  const registration = { ...unsigned, voter };
  const proof = signedBy(slave.directory.store, registrationClaim(registration)).toString('base64');
  return { ...registration, proof };
}
