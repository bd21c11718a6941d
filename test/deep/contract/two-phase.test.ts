/** The cases of the replication contract that `test/contract/two-phase.test.ts` leaves out. */
import { replicationProtocolContract } from '../../contract/replication-protocol.ts';
import { withSeeds } from '../../support/seeds.ts';

withSeeds('contract of two-phase', (seed) => replicationProtocolContract('two-phase', [seed], 'rest'));
