/** The cases of the replication contract that `../two-phase.test.ts` leaves out. */
import { replicationProtocolContract } from '../replication-protocol.ts';

replicationProtocolContract('two-phase', [1], 'rest');
