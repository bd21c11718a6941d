/** The cases of the replication contract that `test/contract/../contract/two-phase.test.ts` leaves out. */
import { replicationProtocolContract } from '../../contract/replication-protocol.ts';

replicationProtocolContract('two-phase', [1], 'rest');
