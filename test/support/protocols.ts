/** The simulation tries every replication protocol, so long tests of real processes take the default and one other. */
import { type Replication, REPLICATIONS } from '../../src/common/replication.ts';
import { inTurn } from './seeds.ts';

export const DEFAULT_PROTOCOL: Replication = 'successor';

const OTHERS = REPLICATIONS.filter((replication) => replication !== DEFAULT_PROTOCOL);

export const otherProtocolsInTurn = (seed: number): readonly Replication[] =>
  inTurn(seed, OTHERS, OTHERS.length);
