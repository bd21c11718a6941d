/** Batches and jobs as the conductor keeps them. */
import type { Partition } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { joined } from '../../../common/util/slices.ts';
import { decoded } from '../../../common/wire/layout.ts';
import { OWN_CLIENT } from '../../../redis/acl/user.ts';
import type { Part } from '../../../redis/commands/part.ts';
import type { Answering } from '../../../redis/frontend/session/local-slave.ts';
import type { User } from '../../../redis/keyspace/rights.ts';
import type { Ticket } from '../../../redis/resp/reply-queue.ts';
import {
  BATCH,
  commandOfPiece,
  type Job,
  type JobResult,
  malformed,
  type Unit,
} from '../../../redis/rounds/batches.ts';
import type { State } from '../../state.ts';
import type { Client } from '../links/client.ts';
import { spelledOut } from '../commands/transactions.ts';
import type { BatchName, Recalls } from './recalls.ts';

export type UserNamed = (name: string) => Client['user'];

export type BatchLink = Client<Answering & { readonly isClosing: boolean }>;

export interface TakenBatch extends BatchName {
  readonly ticket: Ticket;
  jobs: readonly TakenJob[];
  /** The encoded answer, once it is known. */
  answer: Buffer | undefined;
}

export interface TakenJob {
  readonly job: Job;
  readonly gateway: string;
  readonly start: number;
  readonly user: User | undefined;
  /** The commands of a tangled job, with the texts of their scripts. */
  readonly commands: readonly Part[];
  /** The partitions that the job is known to need. */
  readonly partitions: Set<Partition>;
  /** The units that an earlier round has found to fail, with their errors. */
  readonly voided: Map<Unit, Buffer>;
  /** Why a partition takes no more data from this job. */
  refusalToGrow: Failure | undefined;
  result: JobResult | undefined;
  /** Whether the job may write, and its client has given it up or has lost its gateway. */
  readonly isRecalled: () => boolean;
}

const nobodyKnown = new Failure('NOPERM there is no such user any more');

export function batchOf(
  state: State,
  client: BatchLink,
  parts: readonly Buffer[],
  { userNamed, recalls }: { readonly userNamed: UserNamed; readonly recalls: Recalls },
): TakenBatch | Failure {
  const batch = decoded(BATCH, parts.length > 1 ? joined(parts) : (parts[0] ?? EMPTY));
  const partitions = state.view?.settings.partitions ?? 1;
  const { order, connection } = client;
  const isSound = batch?.jobs.every((job) => isWellFormed(job, partitions)) === true;
  if (!isSound || partitions === 1 || order === undefined || connection.isForReads === true) return malformed;
  const { writer: gateway, start } = order.sender;
  const name = { gateway, start, number: batch.number };
  const jobs = batch.jobs.map((job, place): TakenJob => {
    const user = job.form === 'tangled' ? userOf(client, job.name, userNamed) : undefined;
    const commands = job.form === 'tangled' ? job.pieces.map(commandOfPiece) : [];
    const failure = user instanceof Failure ? user : commands.find((one) => one instanceof Failure);
    return {
      job,
      gateway,
      start,
      user: user instanceof Failure ? undefined : user,
      commands: commands.flatMap((one) => (one instanceof Failure ? [] : spelledOut(client, one))),
      partitions: partitionsOf(job),
      voided: new Map(),
      refusalToGrow: undefined,
      result: failure && { kind: 'refused', error: failure.text },
      isRecalled: () => !job.isRead && (connection.isClosing || recalls.has(name, place)),
    };
  });
  return { ticket: connection.defer(), jobs, answer: undefined, ...name };
}

function partitionsOf({ pieces }: Job): Set<Partition> {
  const partitions = new Set<Partition>();
  for (const { partition } of pieces) if (partition !== undefined) partitions.add(partition);
  return partitions;
}

function userOf(client: Client, name: string | undefined, userNamed: UserNamed): User | undefined | Failure {
  if (name === undefined) return client.user;
  const named = name === OWN_CLIENT.name ? OWN_CLIENT : userNamed(name);
  return named === undefined ? nobodyKnown : client.userAs(named);
}

function isWellFormed({ pieces, units }: Job, partitions: number): boolean {
  const isInOrder = ({ from, to }: Unit, place: number): boolean =>
    Number.isInteger(from) &&
    Number.isInteger(to) &&
    from >= (units[place - 1]?.to ?? 0) &&
    from <= to &&
    to <= pieces.length;
  return (
    pieces.every(({ partition = 0 }) => partition < partitions) &&
    units.every(
      (unit, place) =>
        isInOrder(unit, place) && unit.watches.every(({ partition }) => partition < partitions),
    )
  );
}

/** The batches' jobs by turns, so that a round which is cut short serves all gateways. */
export function interleaved(batches: readonly TakenBatch[]): readonly TakenJob[] {
  const [first] = batches;
  if (batches.length === 1 && first !== undefined) return first.jobs;
  const most = batches.reduce((length, { jobs }) => Math.max(length, jobs.length), 0);
  return Array.from({ length: most }, (_, place) => batches.flatMap(({ jobs }) => jobs[place] ?? [])).flat();
}

/** Each unit, and each piece that stands alone, in order. */
export function* spansOf({
  pieces,
  units,
}: Job): Iterable<readonly [from: number, to: number, unit: Unit | undefined]> {
  let next = 0;
  for (const unit of units) {
    for (; next < unit.from; next += 1) yield [next, next + 1, undefined];
    yield [unit.from, (next = unit.to), unit];
  }
  for (; next < pieces.length; next += 1) yield [next, next + 1, undefined];
}
