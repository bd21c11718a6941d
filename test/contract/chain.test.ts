/** Chain replication, against what every protocol promises. */
import { replicationProtocolContract } from './replication-protocol.ts';

replicationProtocolContract('chain', [1], 'core');
