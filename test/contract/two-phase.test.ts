/** Two-phase replication, against what every protocol promises. */
import { replicationProtocolContract } from './replication-protocol.ts';

replicationProtocolContract('two-phase', [1], 'core');
