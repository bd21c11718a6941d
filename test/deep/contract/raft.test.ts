/** The cases of the replication contract that `test/contract/../contract/raft.test.ts` leaves out. */
import { replicationProtocolContract } from '../../contract/replication-protocol.ts';

replicationProtocolContract('raft', [1], 'rest');
