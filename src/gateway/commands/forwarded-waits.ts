/** Forwards blocking commands to the owners at which they wait. `owner-waits.ts` follows the waits from there on. */
import { keysIn, type Partition } from '../../common/ids.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { invariant } from '../../common/invariant.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { addTo } from '../../common/util/add-to.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { SequenceBuffer } from '../../common/util/sequence-buffer.ts';
import { keysOf, slotOfKeys } from '../../redis/commands/check.ts';
import { commandOf } from '../../redis/commands/registry.ts';
import type { Command, Wait } from '../../redis/frontend/blocking/wait.ts';
import { decodeReply } from '../../redis/resp/decoder.ts';
import { crossSlot } from '../../redis/resp/errors.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import type { Asker } from '../direct/direct.ts';
import type { Route } from '../direct/route.ts';
import { routedIn } from '../routing.ts';
import { type Args, type Forwarder, stopping } from './forwarder.ts';
import type { HeldWrites } from './held-writes.ts';
import type { NotificationOrder } from './notification-order.ts';
import { OwnerWaits } from './owner-waits.ts';

interface ForwardedWaitsDeps extends Omit<ConstructorParameters<typeof OwnerWaits>[0], 'write'> {
  readonly forwarder: Forwarder;
  readonly machine: HeldWrites;
  readonly tickets: SequenceBuffer<Ticket>;
  readonly notificationOrder: NotificationOrder;
}

/** The client id of the gateway's own commands, which outlast any connection. */
export const NO_CLIENT = -2;

function commandWith(args: readonly Buffer[]): Command {
  const spec = commandOf(args[0] ?? EMPTY);
  invariant(spec !== undefined, 'a part of a blocking command is a command');
  return { spec, args };
}

export class ForwardedWaits {
  readonly waits: OwnerWaits;
  readonly #deps: ForwardedWaitsDeps;

  constructor(deps: ForwardedWaitsDeps) {
    this.#deps = deps;
    this.waits = new OwnerWaits({ ...deps, write: (...call) => this.#writeForWaits(...call) });
  }

  partsOf({ context: { database } }: Asker, { spec, args }: Command): readonly Command[] | undefined {
    const { maySpan, sharding } = this.#deps.forwarder;
    const { blocks } = spec;
    if (!maySpan || blocks === undefined) return undefined;
    const keys = keysIn(database, keysOf(spec, args));
    if (slotOfKeys(keys, sharding) !== crossSlot) return undefined;
    const places = new Map<Partition, number[]>();
    for (const [place, key] of (blocks.keys?.(keys) ?? keys).entries())
      addTo(places, partitionOfKey(key, sharding), place);
    return Array.from(places.values(), (some) => commandWith(blocks.part(args, some)));
  }

  wait(
    { connection, route }: { readonly connection: Asker; readonly route: Route | undefined },
    { spec, args }: Command,
    wait: Wait,
  ): () => void {
    const placed = this.#deps.forwarder.isStopping
      ? stopping
      : this.#deps.forwarder.planFor(connection, spec, { args, raw: EMPTY });
    if (placed instanceof Failure || placed.kind !== 'single') {
      wait.outcome.answer(placed instanceof Failure ? placed : crossSlot);
      return () => undefined;
    }
    if (wait.isPart === true) return this.#waitAsPart(connection, placed.partition, args, wait);
    const outcome = this.#deps.notificationOrder.reported(
      { mark: connection.context.mark, reports: 1, isBlocking: true },
      true,
      wait.outcome,
    );
    return this.waits.begin(placed.partition, { ...wait, outcome }, (id, ticket) => {
      const argv = ['PIAZZA', 'BLOCK', `${id}`, `${wait.since}`, ...args];
      const bytes = spec.shaped ? this.#deps.forwarder.shaped(connection, argv) : encodeCommand(argv);
      const routed = { ...placed, request: this.#deps.tickets.next, write: true, isWait: true, bytes };
      this.#deps.tickets.add(route?.forwarded(routed, ticket) ?? ticket);
      this.#deps.machine.feed({
        kind: 'commands',
        client: connection.id,
        commands: [routedIn(connection.context, routed)],
      });
    });
  }

  /** A part takes nothing, so it needs no place among its client's commands, and no report for its cache. */
  #waitAsPart({ context }: Asker, partition: Partition, args: Args, wait: Wait): () => void {
    return this.waits.begin(partition, wait, (id, ticket) => {
      const request = this.#deps.tickets.add(ticket);
      const bytes = encodeCommand(['PIAZZA', 'AWAIT', `${id}`, `${wait.since}`, ...args]);
      const routed = { kind: 'single', request, write: true, isWait: true, partition, bytes } as const;
      const commands = [routedIn({ ...context, isNoTouch: true, mark: undefined }, routed)];
      this.#deps.machine.feed({ kind: 'commands', client: NO_CLIENT, commands });
    });
  }

  #writeForWaits(partition: Partition, args: Args, hear: (reply: Reply) => void): void {
    const request = this.#deps.tickets.add({ answer: hear, answerRaw: (raw) => hear(decodeReply(raw)) });
    const bytes = encodeCommand(['PIAZZA', ...args]);
    const commands = [{ kind: 'single', request, write: true, isWait: true, partition, bytes } as const];
    this.#deps.machine.feed({ kind: 'commands', client: NO_CLIENT, commands });
  }
}
