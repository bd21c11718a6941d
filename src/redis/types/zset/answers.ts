/** How the commands on sorted sets find their set, and how they show members. */
import { key } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Double, type Reply, Rows } from '../../../common/reply.ts';
import { argument, type Data } from '../../keyspace/draft.ts';
import { type Scored, SortedSet } from './sorted-set.ts';

/** That whose key is the first argument. */
export const setOf = (args: readonly Buffer[], data: Data): SortedSet =>
  data.open(key(argument(args, 1)), SortedSet);

export function rowOf({ member, score }: Scored): readonly [Buffer, Double] {
  noteProgress();
  return [member, new Double(score)];
}

export const answerOf = (members: readonly Scored[], hasScores: boolean): Reply =>
  hasScores ? new Rows(members.map(rowOf)) : members.map(({ member }) => member);

export const scoreAnswer = (score: number | undefined): Reply =>
  score === undefined ? undefined : new Double(score);
