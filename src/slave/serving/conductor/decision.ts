/** The records that a decision writes in partition 0: the ledger, and the answers to batches (protocol, Y2 and Y6). */
import { fault } from '../../../common/fault.ts';
import type { Key, Partition } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { addTo } from '../../../common/util/add-to.ts';
import { encoded } from '../../../common/wire/layout.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { ANSWER, type JobResult } from '../../../redis/rounds/batches.ts';
import {
  ANSWER_RECORD,
  answerKeyOf,
  CONDUCTING,
  LEDGER,
  LEDGER_KEY,
  recordIn,
} from '../../../redis/rounds/records.ts';
import { timeNow } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { unlessDamaged } from '../guards/damage-replies.ts';
import { PartitionReadView } from '../reads/read-view.ts';
import type { Attempt } from './attempt.ts';
import type { TakenBatch } from './jobs.ts';
import type { Ledger, Round } from './owners.ts';

const POSTPONED: JobResult = { kind: 'postponed' };

const outdated = fault('TRYAGAIN', 'a later batch of this gateway has run');

/** A batch whose jobs only read may run any number of times. */
export const isLogged = ({ jobs }: TakenBatch): boolean =>
  jobs.length === 0 || jobs.some(({ job }) => !job.isRead);

export const answerOf = (batch: TakenBatch): Buffer =>
  (batch.answer ??= encoded(
    ANSWER,
    batch.jobs.map(({ result = POSTPONED }) => result),
  ));

/** Takes the jobs from a batch that has run before. Answers it, and returns false, if it must not go into a round. */
export function admit(state: State, batch: TakenBatch): boolean {
  const found = isLogged(batch) ? latestAt(state, answerKeyOf(batch.gateway)) : undefined;
  if (found === undefined) return true;
  const known = found instanceof Failure ? undefined : recordIn(ANSWER_RECORD, found);
  const lead = known === undefined ? 1 : known.start - batch.start || known.number - batch.number;
  if (lead > 0) batch.ticket.answer(found instanceof Failure ? found : outdated);
  else if (lead === 0) Object.assign(batch, { jobs: [], answer: known?.answer });
  return lead <= 0;
}

function latestAt(state: State, key: Key): Buffer | Failure | undefined {
  const replica = state.replicas[CONDUCTING];
  if (replica === undefined) return outdated;
  const view = new PartitionReadView(state, replica, timeNow(replica, state.host), 'everything');
  return unlessDamaged(state, replica, () => view.find(key)?.value);
}

interface Decision {
  readonly round: Round;
  readonly done: Attempt;
  readonly batches: readonly TakenBatch[];
}

/** Returns the ledger as it is once the write is committed. */
export function writeDecision(base: WriteSet, { round, done, batches }: Decision): Ledger {
  const stored = base.find(LEDGER_KEY);
  const decided = new Map<Partition, string>();
  for (const line of stored === undefined ? [] : recordIn(LEDGER, stored.value))
    for (const partition of line.partitions) decided.set(partition, line.round);
  for (const partition of done.sealed) decided.set(partition, round.name);
  const lines = new Map<string, Partition[]>();
  for (const [partition, name] of decided) addTo(lines, name, partition);
  base.writeWhole();
  // The ledger is written even if it is unchanged. Only an entry of this epoch rules out an earlier conductor's decision.
  base.set(
    LEDGER_KEY,
    encoded(
      LEDGER,
      Array.from(lines, ([name, partitions]) => ({ round: name, partitions })),
    ),
  );
  for (const batch of batches.filter(isLogged)) {
    const { gateway, start, number } = batch;
    base.set(answerKeyOf(gateway), encoded(ANSWER_RECORD, { start, number, answer: loggedAnswerOf(batch) }));
  }
  for (const message of done.messages) base.publish(message);
  return { epoch: round.epoch, decided };
}

/** Jobs that only read are simply run again, if the answer is lost. */
const loggedAnswerOf = (batch: TakenBatch): Buffer =>
  batch.jobs.some(({ job }) => job.isRead)
    ? encoded(
        ANSWER,
        batch.jobs.map(({ job, result = POSTPONED }) => (job.isRead ? POSTPONED : result)),
      )
    : answerOf(batch);
