/** Drives the coordinator of cross-partition transactions (`../transactions/coordinator.ts`) for a gateway's clients. */
import { fault } from '../../common/fault.ts';
import type { Partition } from '../../common/ids.ts';
import { hasRoom, MEASURED_BYTES, memoryFailure } from '../../common/memory/drawing.ts';
import type { TransactionCounts } from '../../common/message/transaction-usage.ts';
import type { Usage } from '../../common/message/usage.ts';
import { Failure } from '../../common/reply.ts';
import { type Clock, Runner } from '../../common/runner.ts';
import { partitionOf } from '../../common/slot.ts';
import { after } from '../../common/time.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { SequenceBuffer } from '../../common/util/sequence-buffer.ts';
import { isFounded, type View } from '../../common/view.ts';
import { decoded } from '../../common/wire/layout.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import { ORPHANS } from '../../redis/keyspace/locks/steps.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { encodeUsersError, usersErrorIn } from '../../redis/resp/users-errors.ts';
import { encodeCommand, encodeReply } from '../../redis/resp/writer.ts';
import { isError, TOO_MANY } from '../refusal.ts';
import { STEPS_CLIENT } from '../step-links.ts';
import {
  type Config,
  type Effect,
  init,
  type Input,
  type State,
  step,
  wakeAt,
} from '../transactions/coordinator.ts';
import type { Job } from '../transactions/job.ts';
import { CrossPartitionOrder, type OrderDeps } from './cross-partition-order.ts';
import type { GatewayHost } from './gateway-host.ts';
import type { ForwardedReply, PendingReplies } from './pending-replies.ts';
import { sendSteps, type StepsHost } from './step-sender.ts';
import type { Client, Dispatcher } from '../../redis/frontend/session/dispatcher.ts';
import { StrayingCommands } from './straying-commands.ts';
import { LargeCopies } from './transaction-stats.ts';

interface CrossPartitionDeps extends Config, OrderDeps {
  readonly host: Omit<StepsHost, 'expect'> & Pick<GatewayHost, 'feed'>;
  readonly dispatcher: Pick<Dispatcher<Client>, 'scripts' | 'sessionOf'>;
  readonly clock: Clock;
  readonly replies: PendingReplies;
}

/** How often a job looks for the first view. */
const VIEW_POLL_MS = 20;

/** The heap that a job takes for each of its commands, and for each argument of a single command. */
const PIECE_BYTES = 300;

/** Connections have limits of their own. This one also covers the jobs of those that have closed. */
const TASKS_MAX = 100_000;

export class CrossPartition {
  readonly order: CrossPartitionOrder;
  readonly #straying: StrayingCommands;
  readonly #largeCopies = new LargeCopies();
  readonly #steps = new SequenceBuffer<Ticket>();
  readonly #deps: CrossPartitionDeps;
  readonly #runner: Runner<State, Input, Effect>;
  /** The partitions whose lanes wait for a job (Y15), by its request. */
  readonly #heldLanes = new Map<number, Partition>();

  constructor(deps: CrossPartitionDeps) {
    this.#deps = deps;
    this.#straying = new StrayingCommands(deps.dispatcher.scripts);
    this.order = new CrossPartitionOrder(deps, this.#straying);
    const host: StepsHost = { ...deps.host, expect: (ticket) => this.#steps.add(ticket) };
    this.#runner = new Runner(
      { step, wakeAt },
      {
        state: init(deps),
        clock: deps.clock,
        perform: {
          send: ({ message, job, task }) =>
            sendSteps(host, message, job, (results) => {
              if (task !== undefined) this.#runner.feed({ kind: 'results', task, results });
            }),
          answer: ({ request, job, reply, copies, hasStrayed }) => {
            if (hasStrayed) this.#straying.note(job.commands);
            if (copies.bytes > 0) this.#largeCopies.note(job, copies, deps.clock.now());
            this.#answer(request, job, reply);
          },
        },
      },
    );
  }

  get counts(): Readonly<TransactionCounts> {
    return this.#runner.state.counts;
  }

  get usage(): Pick<Usage, 'transactions' | 'largeCopy'> {
    const { sharding, clock } = this.#deps;
    if (sharding().partitions === 1) return {};
    return { transactions: { ...this.counts }, largeCopy: this.#largeCopies.largestAt(clock.now()) };
  }

  /** Runs a job, and answers the ticket with this number. The job waits for the first view of a founded cluster. */
  run(request: number, job: Job, since = this.#deps.clock.now()): void {
    const { host, clock, requestTimeoutMs } = this.#deps;
    const view = host.view();
    if (view !== undefined && isFounded(view)) this.#begin(request, job, view);
    else if (this.#runner.state.isStopping || clock.now() >= after(since, requestTimeoutMs))
      this.#answer(request, job, fault('CLUSTERDOWN'));
    else clock.after(VIEW_POLL_MS, () => this.run(request, job, since));
  }

  #begin(request: number, job: Job, { settings: sharding }: View): void {
    const heapBytes =
      PIECE_BYTES *
      job.commands.reduce((sum, command) => sum + (command.spec.onlyKey > 0 ? 1 : command.args.length), 0);
    if (heapBytes >= MEASURED_BYTES && !hasRoom(0, heapBytes)) this.#answer(request, job, memoryFailure());
    else if (this.#runner.state.tasks.size >= TASKS_MAX)
      this.#answer(request, job, fault('TRYAGAIN', TOO_MANY));
    else this.#runner.feed({ kind: 'job', request, job, sharding, holdsLane: this.#heldLanes.has(request) });
  }

  /**
   * Takes a reply of the gateway's state machine, and returns true, if it is not for a client yet: it answers steps, or
   * a command that has reached into another partition. That command becomes a job (Y15).
   */
  takes(forwarded: ForwardedReply): boolean {
    const { request, client, raw = EMPTY, lane, job } = forwarded;
    if (client === STEPS_CLIENT) this.#steps.take(request)?.answerRaw(raw);
    if (job === undefined || lane?.heldBy !== forwarded) return client === STEPS_CLIENT;
    this.#takeOver(request, job, lane.partition);
    return true;
  }

  /** The lane serves all clients, so it is held only if it may have later commands of this one. */
  #takeOver(request: number, job: Job, partition: Partition): void {
    const { host, dispatcher } = this.#deps;
    this.#straying.note(job.commands);
    if (host.isConnected(job.client)) this.order.holdAll(job.client);
    if (dispatcher.sessionOf(job.client)?.pending === 1) host.feed({ kind: 'lane-released', partition });
    else this.#heldLanes.set(request, partition);
    this.run(request, job);
  }

  onOrphans(bytes: Buffer): void {
    this.#runner.feed({ kind: 'orphans', orphans: decoded(ORPHANS, bytes) ?? [] });
  }

  /** The client has left, or has ended its side of the connection while it was blocked. */
  closed(client: number, isStillReading = false): void {
    this.order.forget(client);
    this.abandon(client, isStillReading);
  }

  /** Tells the client's tasks that it no longer waits for them. */
  abandon(client: number, isStillReading = false): void {
    if (this.#runner.state.tasks.size > 0)
      this.#runner.feed({ kind: 'client-closed', client, isStillReading });
  }

  stop(): void {
    this.#runner.feed({ kind: 'stop' });
  }

  #answer(request: number, job: Job, reply: Buffer | Failure): void {
    const { host, replies } = this.#deps;
    const { client, watches } = job;
    for (const { slot, number } of watches) {
      const partition = partitionOf(slot, host.view()?.settings.partitions ?? 1);
      host.feed({ kind: 'tell', partition, bytes: encodeCommand(['PIAZZA', 'UNWATCH', `${number}`]) });
    }
    const held = this.#heldLanes.get(request);
    this.#heldLanes.delete(request);
    replies.answer({ request, client, write: false, raw: rawOf(job, reply), reply: undefined });
    if (held !== undefined) host.feed({ kind: 'lane-released', partition: held });
  }
}

/** The wire does not tell the origin of a command's error, so a script's counts as a user's (L3). */
function rawOf({ commands: [first] }: Job, reply: Buffer | Failure): Buffer {
  if (reply instanceof Failure) return encodeReply(reply, 2);
  return isError(reply) && first !== undefined && isScript(first.spec)
    ? encodeUsersError(usersErrorIn(reply))
    : reply;
}
