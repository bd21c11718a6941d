/** All replication protocols, by the name that a cluster is created with. */
import type { Replication } from '../../common/replication.ts';
import { chain } from './chain/chain.ts';
import { raft } from './raft/raft.ts';
import type { ReplicationProtocol } from '../replication/replica.ts';
import { successor } from './successor.ts';
import { twoPhase } from './two-phase/two-phase.ts';

export const protocols: Readonly<Record<Replication, ReplicationProtocol>> = {
  successor,
  chain,
  'two-phase': twoPhase,
  raft,
};
