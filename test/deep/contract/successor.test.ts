/** The cases of the replication contract that `test/contract/successor.test.ts` leaves out. */
import { replicationProtocolContract } from '../../contract/replication-protocol.ts';
import { withSeeds } from '../../support/seeds.ts';

withSeeds('contract of successor', (seed) => replicationProtocolContract('successor', [seed], 'rest'));
