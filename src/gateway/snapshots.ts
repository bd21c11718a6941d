/**
 * Sends the commands of a backup (`PIAZZA SNAPSHOT`), and requests for the parts of long replies, over the link for
 * large commands. A backup command goes to the slave that has its snapshot, so that a backup outlasts a handover.
 * Without such a slave, it goes to the owner of the partition that it names.
 *
 * This way clients do not wait behind backup pages, and a backup does not wait behind writes.
 *
 * The order of these commands does not matter, so they bypass the per-partition queues (`lane.ts`). As a result the
 * gateway does not retry them: a refusal is passed on, and the backup client retries.
 */
import type { Partition, SlaveId } from '../common/ids.ts';
import type { Instant } from '../common/time.ts';
import { ownerOf } from '../common/view.ts';
import { answer, lostPartition, send } from './lane.ts';
import { failure } from './refusal.ts';
import { largeLinkOf, newForward, type State } from './state.ts';

interface Question {
  readonly request: number;
  readonly client: number;
  readonly deadline: Instant;
  readonly bytes: Buffer;
  /** Whether it takes the link of ordinary commands, and so precedes those that are sent later. */
  readonly isInLine?: boolean | undefined;
}

interface Addressee {
  readonly partition: Partition;
  readonly holder?: SlaveId | undefined;
}

const isReachable = ({ view, links }: State, slave: SlaveId): boolean =>
  links.get(largeLinkOf(slave))?.open === true && view?.slaves.get(slave)?.stage !== 'dead';

export function askOwner(state: State, { partition, holder }: Addressee, question: Question): void {
  if (holder !== undefined && isReachable(state, holder)) return askAside(state, holder, question);
  const owner = state.view && ownerOf(state.view, partition);
  const isLost = state.unavailable.has(partition);
  const refusal = isLost
    ? lostPartition(partition)
    : failure('CLUSTERDOWN', `the owner of partition ${partition} cannot be reached`);
  askAside(state, isLost ? undefined : owner?.slave, question, refusal);
}

/** Sends a request to `slave` on the link for large commands. `refusal`: the reply if that link is not open. */
export function askAside(
  state: State,
  slave: SlaveId | undefined,
  question: Question,
  refusal = failure('CLUSTERDOWN', `${slave ?? 'the slave'} cannot be reached`),
): void {
  const forward = newForward({ write: false, ...question }, undefined, undefined);
  state.live += 1;
  const link = slave && state.links.get(question.isInLine === true ? slave : largeLinkOf(slave));
  if (link?.open === true) send(state, link, forward);
  else answer(state, forward, refusal);
}
