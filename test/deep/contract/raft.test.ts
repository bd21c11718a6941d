/** The cases of the replication contract that `test/contract/raft.test.ts` leaves out. */
import { replicationProtocolContract } from '../../contract/replication-protocol.ts';
import { withSeeds } from '../../support/seeds.ts';

withSeeds('contract of raft', (seed) => replicationProtocolContract('raft', [seed], 'rest'));
