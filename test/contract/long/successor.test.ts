/** The cases of the replication contract that `../successor.test.ts` leaves out. */
import { replicationProtocolContract } from '../replication-protocol.ts';

replicationProtocolContract('successor', [1], 'rest');
