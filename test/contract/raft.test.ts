/** Raft, against what every protocol promises. */
import { replicationProtocolContract } from './replication-protocol.ts';

replicationProtocolContract('raft', [1], 'core');
