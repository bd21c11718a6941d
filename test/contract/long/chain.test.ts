/** The cases of the replication contract that `../chain.test.ts` leaves out. */
import { replicationProtocolContract } from '../replication-protocol.ts';

replicationProtocolContract('chain', [1], 'rest');
