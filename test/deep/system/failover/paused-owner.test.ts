/** A paused owner serves no stale data when it wakes. The gate has the default protocol. */
import { keepDefaultTimings } from '../../../support/processes/patient.ts';
import { otherProtocolsInTurn } from '../../../support/protocols.ts';
import { withSeeds } from '../../../support/seeds.ts';
import { describePausedOwner } from '../../../system/failover/paused-owner-scene.ts';

keepDefaultTimings();

withSeeds('paused owner', (seed) => {
  for (const replication of otherProtocolsInTurn(seed)) describePausedOwner(replication);
});
