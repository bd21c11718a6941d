/** An owner counts a member's vote only in a step that brings that member's vote on the same ballot (V2). */
import type { Partition, SlaveId } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import type { Ballot } from '../../src/slave/replication/role.ts';
import type { Arrival, Input, State } from '../../src/slave/state.ts';

interface ReceivedVote extends Pick<Ballot, 'epoch' | 'number'> {
  readonly from: SlaveId;
  readonly partition: Partition;
}

/** A vote on another request than `ballot`, which still lacks the vote of that member. */
interface StaleVote extends ReceivedVote {
  readonly ballot: Ballot;
}

/** Call this before the step, which may complete a ballot and begin the next. */
export function staleVotesIn({ host, replicas }: State, input: Input): readonly StaleVote[] {
  if (host.protocol.voting === undefined) return [];
  const votes = input.kind === 'turn' ? input.inputs.flatMap(votesIn) : votesIn(input);
  return votes.flatMap((vote) => {
    const role = replicas[vote.partition]?.role;
    const ballot = role?.kind === 'owner' ? role.ballot : undefined;
    if (ballot === undefined || ballot.votes.has(vote.from)) return [];
    const hasVoted = votes
      .filter(({ from, partition }) => from === vote.from && partition === vote.partition)
      .some(({ epoch, number }) => epoch === ballot.epoch && number === ballot.number);
    return hasVoted ? [] : [{ ballot, ...vote }];
  });
}

export function checkUncounted({ host }: State, votes: readonly StaleVote[]): void {
  for (const { from, partition, epoch, number, ballot } of votes)
    invariant(
      !ballot.votes.has(from),
      () =>
        `V2: ${host.self.slave} counts vote ${epoch}.${number} of ${from} for ballot ${ballot.epoch}.${ballot.number} of partition ${partition}`,
    );
}

function votesIn(input: Input | Arrival): readonly ReceivedVote[] {
  if (input.kind !== 'peer') return [];
  const items = input.messages.flatMap((message) => (message.kind === 'vote' ? message.items : []));
  return items.map((item) => ({ from: input.from, ...item }));
}
