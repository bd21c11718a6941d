/** The cases of the replication contract that `../raft.test.ts` leaves out. */
import { replicationProtocolContract } from '../replication-protocol.ts';

replicationProtocolContract('raft', [1], 'rest');
