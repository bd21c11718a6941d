/**
 * Blocks a client in WAIT or WAITAOF until the cluster has enough replicas. Its writes are on all of them already, so
 * only another view can end the wait. The client is a blocked one for CLIENT UNBLOCK, CLIENT LIST and INFO.
 */
import { Failure } from '../../../common/reply.ts';
import type { View } from '../../../common/view.ts';
import { isWait, type ReplicaDemand, replicaDemandOf } from '../../commands/cluster/waiting.ts';
import type { Part } from '../../commands/part.ts';
import type { Finding } from '../../datatypes/blocking-rule.ts';
import type { Ticket } from '../../resp/reply-queue.ts';
import { SuspendedCommand } from '../../resp/suspension/suspended-command.ts';
import type { BlockedClients, WaitingRequest } from './blocked-clients.ts';
import { type BlockingClient, release } from './blocking-command.ts';
import type { Ending } from './request.ts';

/** How often a blocked client looks at the view. */
const LOOK_EVERY_MS = 50;

interface Role {
  readonly view?: View | undefined;
}

/**
 * Blocks the client, and returns true, if the command is a WAIT or WAITAOF that lacks replicas. A command of a
 * transaction, whose reply is captured, never blocks.
 */
export function takesWait(
  client: BlockingClient & { readonly replyCapture?: object | undefined },
  { spec, args }: Part,
  blocked: BlockedClients,
  role: Role,
): boolean {
  const { view } = role;
  if (!isWait(spec) || view === undefined || client.replyCapture !== undefined) return false;
  const demand = replicaDemandOf(spec, args, view);
  if (demand instanceof Failure || demand.isMetBy(view)) return false;
  const request = new ReplicaWait(client, demand, { blocked, view: () => role.view ?? view });
  blocked.begin(request);
  request.suspended.block();
  return true;
}

interface ReplicaWaitDeps {
  readonly blocked: BlockedClients;
  view(): View;
}

class ReplicaWait implements WaitingRequest {
  readonly client: BlockingClient;
  readonly suspended: SuspendedCommand;
  readonly timeoutMs: number;
  readonly keys = [];
  readonly endsWithKey = false;
  readonly hasBlocked = true;
  readonly #demand: ReplicaDemand;
  readonly #deps: ReplicaWaitDeps;
  readonly #ticket: Ticket;
  withdraw = (): void => undefined;

  constructor(client: BlockingClient, demand: ReplicaDemand, deps: ReplicaWaitDeps) {
    this.client = client;
    this.timeoutMs = demand.timeoutMs;
    this.suspended = new SuspendedCommand(client, (why) => deps.blocked.interrupt(client, why));
    this.#demand = demand;
    this.#deps = deps;
    this.#ticket = client.defer(true);
  }

  wait(hear: (finding: Finding) => void): void {
    const look = (): void => hear(this.#demand.isMetBy(this.#deps.view()) ? 'answer' : 'nothing');
    const cancel = this.#deps.blocked.clock.after(LOOK_EVERY_MS, look);
    this.withdraw = () => {
      cancel();
      hear('nothing');
    };
  }

  end(ending: Ending): void {
    this.client.restartClock?.();
    if (ending === 'answered' || ending === 'timeout')
      this.#ticket.answer(this.#demand.replyIn(this.#deps.view()));
    release(this, this.#ticket, ending);
  }
}
