/** The cases of the replication contract that `test/contract/../contract/chain.test.ts` leaves out. */
import { replicationProtocolContract } from '../../contract/replication-protocol.ts';

replicationProtocolContract('chain', [1], 'rest');
