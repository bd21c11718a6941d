/** The cases of the replication contract that `test/contract/../contract/successor.test.ts` leaves out. */
import { replicationProtocolContract } from '../../contract/replication-protocol.ts';

replicationProtocolContract('successor', [1], 'rest');
