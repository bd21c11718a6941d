/** Builds and signs a slave's registration message, from its state, store identity, ports and version. */
import type { Prove } from '../../common/io/store-key.ts';
import { registrationClaim } from '../../common/message/claims.ts';
import type { Registration } from '../../common/message/control.ts';
import { registrationOf } from '../control/registration.ts';
import type { State } from '../state.ts';
import type { MetadataLogReplica } from './metadata-log-replica.ts';
import type { NodePort } from './node-port.ts';
import type { SlaveOptions } from './running-slave.ts';
import type { Taken } from './store-identity.ts';

interface Registrant {
  readonly taken: Taken;
  readonly ports: Pick<Registration, 'port' | 'peerPort' | 'readPort'> & NodePort['registered'];
  readonly metadataLog: MetadataLogReplica | undefined;
  readonly prove: Prove;
}

export function signedRegistrationOf(
  state: State,
  { config, version, expectsDump }: SlaveOptions,
  { taken, ports, metadataLog, prove }: Registrant,
): Registration {
  const { identity, isSameKernelBoot } = taken;
  const unsigned = registrationOf(state, {
    clusterId: identity.clusterId,
    boot: { count: identity.boots, nonce: state.config.nonce },
    kernelBoot: identity.kernelBoot,
    isSameKernelBoot,
    durability: config.storage === 'memory' ? 'memory' : config.durability,
    host: config.advertise,
    ...ports,
    pid: process.pid,
    version,
    zone: config.zone,
  });
  const registration = { ...unsigned, expectsDump, voter: metadataLog?.claimFor(unsigned) };
  return { ...registration, proof: prove(registrationClaim(registration)).toString('base64') };
}
