/** The cases of the replication contract that `test/contract/chain.test.ts` leaves out. */
import { replicationProtocolContract } from '../../contract/replication-protocol.ts';
import { withSeeds } from '../../support/seeds.ts';

withSeeds('contract of chain', (seed) => replicationProtocolContract('chain', [seed], 'rest'));
